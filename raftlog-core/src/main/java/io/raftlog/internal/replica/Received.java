package io.raftlog.internal.replica;

import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.Extent;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.format.message.RepairResponse;
import io.raftlog.internal.replica.log.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A validated message, with its parsed entries, or with its raw body if it carries no entries. */
record Received(Envelope envelope, List<LogEntry> entries, ByteBuffer body) {
  private static final ByteBuffer NO_BODY = ByteBuffer.allocate(0);

  static Received parse(Envelope envelope, List<ByteBuffer> body) {
    RaftMessage message = envelope.message();
    return switch (message.kind()) {
      case APPEND_REQUEST -> {
        AppendRequest request = (AppendRequest) message;
        List<LogEntry> entries =
            parseEntries(request.prevIndex(), request.prevTerm(), request.term(), joined(body));
        yield new Received(withEntries(envelope, entries), entries, NO_BODY);
      }
      case FORWARD_REQUEST -> {
        // Copy the body, because it becomes an entry and the frame's buffers may belong to the
        // sender.
        ByteBuffer joined = joined(body);
        ByteBuffer draft = ByteBuffer.allocate(joined.remaining()).put(joined).flip();
        for (RunCursor run = new RunCursor(draft); run.nextRun(); ) {
          // Verify the records' checksums now. The new entry gets a fresh checksum, which would
          // hide any corruption that happened before.
          run.checkBodies();
          if (run.isPacked()) {
            throw new MalformedEntryException("a forwarded batch must not contain packed commits");
          }
        }
        yield new Received(envelope, List.of(), draft);
      }
      case REPAIR_RESPONSE -> {
        long prevIndex = ((RepairResponse) message).index() - 1;
        List<LogEntry> copies = parseEntries(prevIndex, 0, message.term(), joined(body));
        // Validate the copy as a reader would. Storing an unreadable copy would cause endless
        // repairs.
        copies.forEach(copy -> copy.decompressed().checkBody());
        yield new Received(envelope, copies, NO_BODY);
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

  private static List<LogEntry> parseEntries(
      long prevIndex, long prevTerm, long maxTerm, ByteBuffer body) {
    List<LogEntry> entries = new ArrayList<>();
    long index = prevIndex;
    long term = prevTerm;
    while (body.hasRemaining()) {
      LogEntry entry = LogEntry.parse(body).requireIndex(++index).checkBody();
      EntryHeader header = entry.header();
      if (header.term() < term || header.term() > maxTerm) {
        throw new MalformedEntryException(
            "entry %s has term %s after %s".formatted(index, header.term(), term));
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
