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
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps request ids and their answers, as a part of the replicated state. Owned like {@link
 * MachineState}, but any thread may call {@link #knows} and {@link #usage}.
 *
 * <p>At first requests expire oldest first, so one with a long expiry holds back those after it.
 * Earlier versions know only that rule, and all nodes must decide alike. So the table changes to
 * each request's own expiry only at a signal in the log.
 *
 * <p>In a snapshot: u32 requests, and for each, oldest first: the id as by {@code writeUTF}, u64
 * offset, u64 digest, u64 log time of expiry, i32 length of the answer (-1 for a skipped command),
 * and the answer.
 */
final class RequestTable {
  /** A number of requests, and the bytes of their ids and answers. */
  record Amount(int requests, long bytes) {
    static final Amount NONE = new Amount(0, 0);
  }

  /** What the table holds, and the part of it that this node has charged to one principal. */
  record Usage(Amount all, Amount own) {}

  /**
   * A known request. The digest is the first 64 bits of its command's SHA-256. The principal is not
   * replicated: only the node that served the client knows it.
   */
  private record Known(
      String id,
      long offset,
      long digest,
      long expiresNanos,
      @Nullable Answer answer,
      @Nullable String principal) {}

  /** Held to change the requests and their counts, and by other threads to read them. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Map<String, Amount> charged = new HashMap<>();
  private final Map<String, Known> requests = new LinkedHashMap<>();
  private final MessageDigest sha256;
  private long bytes;

  /** All requests, once each expires at its own time. */
  private @Nullable PriorityQueue<Known> byExpiry;

  private long latestExpiryNanos = Long.MIN_VALUE;
  private boolean isOutOfOrder;

  RequestTable() {
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** Forgets expired requests. */
  void advanceTo(long logTimeNanos) {
    while (!requests.isEmpty()) {
      Known next = byExpiry == null ? requests.values().iterator().next() : byExpiry.element();
      if (next.expiresNanos() >= logTimeNanos) {
        return;
      }
      remove(next.id());
      if (byExpiry != null) {
        byExpiry.remove();
      }
    }
    isOutOfOrder = false;
    latestExpiryNanos = Long.MIN_VALUE;
  }

  private void remove(String id) {
    lock.lock();
    try {
      Known known = Objects.requireNonNull(requests.remove(id));
      bytes -= bytesOf(known);
      if (known.principal() != null) {
        count(known.principal(), -1, -bytesOf(known));
      }
    } finally {
      lock.unlock();
    }
  }

  /** Counts a request for a principal until it expires, if the command at an offset added it. */
  void charge(String id, long offset, String principal) {
    Known known = requests.get(id);
    if (known == null || known.offset() != offset) {
      return;
    }
    lock.lock();
    try {
      requests.put(
          known.id(),
          new Known(
              known.id(), offset, known.digest(), known.expiresNanos(), known.answer(), principal));
      count(principal, 1, bytesOf(known));
    } finally {
      lock.unlock();
    }
  }

  private void count(String principal, int moreRequests, long moreBytes) {
    Amount last = charged.getOrDefault(principal, Amount.NONE);
    if (last.requests() + moreRequests == 0) {
      charged.remove(principal);
    } else {
      charged.put(principal, new Amount(last.requests() + moreRequests, last.bytes() + moreBytes));
    }
  }

  boolean knows(String id) {
    lock.lock();
    try {
      return requests.containsKey(id);
    } finally {
      lock.unlock();
    }
  }

  Usage usage(String principal) {
    lock.lock();
    try {
      return new Usage(
          new Amount(requests.size(), bytes), charged.getOrDefault(principal, Amount.NONE));
    } finally {
      lock.unlock();
    }
  }

  int size() {
    return requests.size();
  }

  /** The bytes of the ids and answers. */
  long bytes() {
    return bytes;
  }

  /** Whether requests may have to wait for the expiry of older ones. */
  boolean isHeldBack() {
    return isOutOfOrder && byExpiry == null;
  }

  boolean hasOwnExpiries() {
    return byExpiry != null;
  }

  void useOwnExpiries() {
    if (byExpiry == null) {
      byExpiry = new PriorityQueue<>(Comparator.comparingLong(Known::expiresNanos));
      byExpiry.addAll(requests.values());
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
        new Known(
            request.id(),
            command.offset(),
            digest,
            logTimeNanos + request.expiryNanos(),
            answer,
            null));
    return Outcome.of(command.offset(), answer);
  }

  private static BackpressureException noRoom(Request request) {
    return new BackpressureException(
        "no room for another request id (maxRequests "
            + request.maxRequests()
            + ", maxRequestBytes "
            + request.maxBytes()
            + "); the command was not applied. Retry when ids have expired, or raise these"
            + " limits in StateOptions. By default they follow the heap");
  }

  private void add(Known known) {
    lock.lock();
    try {
      requests.put(known.id(), known);
      bytes += bytesOf(known);
    } finally {
      lock.unlock();
    }
    isOutOfOrder |= known.expiresNanos() < latestExpiryNanos;
    latestExpiryNanos = Math.max(latestExpiryNanos, known.expiresNanos());
    if (byExpiry != null) {
      byExpiry.add(known);
    }
  }

  private static long bytesOf(Known known) {
    return (long) known.id().getBytes(StandardCharsets.UTF_8).length
        + (known.answer() == null ? 0 : known.answer().value().length);
  }

  void save(DataOutputStream out) throws IOException {
    out.writeInt(requests.size());
    for (Known known : requests.values()) {
      out.writeUTF(known.id());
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
      add(new Known(id, offset, digest, expiresNanos, answer, null));
    }
  }
}
