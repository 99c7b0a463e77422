package io.raftlog.internal.machine;

import io.raftlog.Answer;
import io.raftlog.BackpressureException;
import io.raftlog.LogRecord;
import io.raftlog.SequenceReusedException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps request ids and their answers, as a part of the replicated state. Owned like {@link
 * MachineState}.
 *
 * <p>In a snapshot: u32 requests, and for each, oldest first: the id as by {@code writeUTF}, u64
 * offset, u64 digest, u64 log time of expiry, i32 length of the answer (-1 for a skipped command),
 * and the answer.
 */
final class RequestTable {
  /** A known request. The digest is the first 64 bits of its command's SHA-256. */
  private record Known(long offset, long digest, long expiresNanos, @Nullable Answer answer) {}

  private final Map<String, Known> requests = new LinkedHashMap<>();
  private final MessageDigest sha256;
  private long bytes;

  RequestTable() {
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** Forgets expired requests, oldest first. */
  void advanceTo(long logTimeNanos) {
    while (!requests.isEmpty()) {
      Map.Entry<String, Known> oldest = requests.entrySet().iterator().next();
      if (oldest.getValue().expiresNanos() >= logTimeNanos) {
        return;
      }
      bytes -= bytesOf(oldest.getKey(), oldest.getValue());
      requests.remove(oldest.getKey());
    }
  }

  /** Applies a command unless its request is known or has no room. */
  Outcome applyOnce(
      Request request, LogRecord command, long logTimeNanos, Supplier<@Nullable Answer> apply) {
    sha256.update(command.payload());
    long digest = ByteBuffer.wrap(sha256.digest()).getLong();
    Known known = requests.get(request.id());
    if (known != null) {
      return known.digest() == digest
          ? Outcome.of(known.offset(), known.answer())
          : Outcome.refused(() -> new SequenceReusedException(request.id(), known.offset()));
    }
    if (requests.size() >= request.maxRequests() || bytes >= request.maxBytes()) {
      return Outcome.refused(() -> noRoom(request));
    }
    Answer answer = apply.get();
    add(
        request.id(),
        new Known(command.offset(), digest, logTimeNanos + request.expiryNanos(), answer));
    return Outcome.of(command.offset(), answer);
  }

  private static BackpressureException noRoom(Request request) {
    return new BackpressureException(
        "no room for another request id (maxRequests "
            + request.maxRequests()
            + ", maxRequestBytes "
            + request.maxBytes()
            + "); the command was not applied. Retry when ids have expired, or raise the limits");
  }

  private void add(String id, Known known) {
    requests.put(id, known);
    bytes += bytesOf(id, known);
  }

  private static long bytesOf(String id, Known known) {
    return (long) id.getBytes(StandardCharsets.UTF_8).length
        + (known.answer() == null ? 0 : known.answer().value().length);
  }

  void save(DataOutputStream out) throws IOException {
    out.writeInt(requests.size());
    for (Map.Entry<String, Known> request : requests.entrySet()) {
      Known known = request.getValue();
      out.writeUTF(request.getKey());
      out.writeLong(known.offset());
      out.writeLong(known.digest());
      out.writeLong(known.expiresNanos());
      if (known.answer() == null) {
        out.writeInt(-1);
      } else {
        byte[] value = known.answer().value();
        out.writeInt(value.length);
        out.write(value);
      }
    }
  }

  void load(DataInputStream in) throws IOException {
    for (int left = in.readInt(); left > 0; left--) {
      String id = in.readUTF();
      long offset = in.readLong();
      long digest = in.readLong();
      long expiresNanos = in.readLong();
      int length = in.readInt();
      Answer answer = length < 0 ? null : new Answer(offset, in.readNBytes(length));
      add(id, new Known(offset, digest, expiresNanos, answer));
    }
  }
}
