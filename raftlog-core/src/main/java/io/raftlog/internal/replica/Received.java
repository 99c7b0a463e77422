package io.raftlog.internal.replica;

import io.raftlog.internal.entry.EntryHeader;
import io.raftlog.internal.entry.Extent;
import io.raftlog.internal.entry.MalformedEntryException;
import io.raftlog.internal.entry.RunCursor;
import io.raftlog.internal.log.LogEntry;
import io.raftlog.internal.message.AppendRequest;
import io.raftlog.internal.message.Envelope;
import io.raftlog.internal.message.RaftMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A checked message, with an append request's entries, or the body of another request. */
record Received(Envelope envelope, List<LogEntry> entries, ByteBuffer body) {
  private static final ByteBuffer NO_BODY = ByteBuffer.allocate(0);

  static Received parse(Envelope envelope, List<ByteBuffer> body) {
    RaftMessage message = envelope.message();
    return switch (message.kind()) {
      case APPEND_REQUEST -> {
        List<LogEntry> entries = parseEntries((AppendRequest) message, joined(body));
        yield new Received(withEntries(envelope, entries), entries, NO_BODY);
      }
      case FORWARD_REQUEST -> {
        // A copy: this becomes an entry, and the frame's buffers may be the sender's own.
        ByteBuffer joined = joined(body);
        ByteBuffer draft = ByteBuffer.allocate(joined.remaining()).put(joined).flip();
        for (RunCursor run = new RunCursor(draft); run.nextRun(); ) {
          // Checked here, since the checksum of the new entry would hide earlier damage.
          run.checkBodies();
        }
        yield new Received(envelope, List.of(), draft);
      }
      case SNAPSHOT_REQUEST -> new Received(envelope, List.of(), joined(body));
      default -> new Received(envelope, List.of(), NO_BODY);
    };
  }

  private static ByteBuffer joined(List<ByteBuffer> body) {
    if (body.size() == 1) {
      return body.get(0).slice();
    }
    int length = 0;
    for (ByteBuffer part : body) {
      length += part.remaining();
    }
    ByteBuffer joined = ByteBuffer.allocate(length);
    body.forEach(part -> joined.put(part.duplicate()));
    return joined.flip();
  }

  private static List<LogEntry> parseEntries(AppendRequest request, ByteBuffer body) {
    List<LogEntry> entries = new ArrayList<>();
    long index = request.prevIndex();
    long term = request.prevTerm();
    while (body.hasRemaining()) {
      LogEntry entry = LogEntry.parse(body).mustBe(++index).checkBody();
      EntryHeader header = entry.header();
      if (header.term() < term || header.term() > request.term()) {
        throw new MalformedEntryException(
            "entry " + index + " has term " + header.term() + " after " + term);
      }
      term = header.term();
      entries.add(entry);
      body.position(body.position() + header.length());
    }
    return entries;
  }

  private static Envelope withEntries(Envelope envelope, List<LogEntry> entries) {
    AppendRequest request = (AppendRequest) envelope.message();
    List<Extent> extents = new ArrayList<>(entries.size());
    for (LogEntry entry : entries) {
      extents.add(entry.extent());
    }
    return envelope.with(request.with(extents), envelope.featureLevel());
  }
}
