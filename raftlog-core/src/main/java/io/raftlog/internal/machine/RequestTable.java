package io.raftlog.internal.machine;

import io.raftlog.Answer;
import io.raftlog.BackpressureException;
import io.raftlog.LogRecord;
import io.raftlog.SequenceReusedException;
import io.raftlog.internal.support.Sha256;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores request ids and their results as part of the replicated state, so that a retried command
 * is applied only once. The apply thread changes the table, the snapshot thread saves and loads it,
 * and any thread may call {@link #knows}, {@link #storedOutcome} and {@link #usage}.
 *
 * <p>Initially, requests expire in insertion order, so a request with a long expiry delays the
 * expiry of later requests. Stored commands were applied under that rule, and a replay must make
 * the same decisions. The table therefore switches to individual expiry only at a {@link Signal} in
 * the log.
 *
 * <p>An id is either scoped to one principal or shared by all callers. A scoped id matches only the
 * same principal's id, or a shared id with the same text. A shared id matches that text in every
 * scope. A retry is therefore deduplicated even if only one of its attempts was scoped, as happens
 * while new access rules reach the members one by one.
 *
 * <p>The layout in a snapshot is a u32 count of requests, and then for each request, oldest first:
 * the id as by {@code writeUTF}, in version 3 its scope in the same way, u64 offset, u64 digest,
 * u64 log time of expiry, i32 length of the result (-1 for a skipped command), and the result.
 */
final class RequestTable {
  /**
   * The heap bytes counted for a scoped id in addition to its text. All nodes must use the same
   * value, because it affects which commands the table rejects.
   */
  private static final int SCOPE_HEAP_BYTES = 128;

  /** A number of requests, and the bytes of their ids and results. */
  record Amount(int requests, long bytes) {
    static final Amount NONE = new Amount(0, 0);
  }

  /**
   * The usage of the whole table, and the part of that usage which this node has charged to one
   * principal.
   */
  record Usage(Amount all, Amount own) {}

  /**
   * A request that the table remembers. The digest is the first 64 bits of its command's SHA-256.
   * The principal, whose quota the request counts against, is not replicated: it is set only on the
   * node that served the client.
   */
  private record StoredRequest(
      RequestId id,
      long offset,
      long digest,
      long expiresNanos,
      @Nullable Answer answer,
      @Nullable String principal) {}

  /**
   * Guards the requests and their counts. The apply thread holds this lock to change them, and
   * other threads hold it to read them.
   */
  private final ReentrantLock lock = new ReentrantLock();

  private final Map<String, Amount> charged = new HashMap<>();
  private final Map<RequestId, StoredRequest> requests = new LinkedHashMap<>();

  /** Maps an id's text to the scoped ids with that text, oldest first. */
  private final Map<String, List<RequestId>> scopedByText = new HashMap<>();

  private final MessageDigest sha256 = Sha256.newDigest();
  private boolean hasScopes;
  private long bytes;

  /** All requests ordered by expiry; null until the table has switched to individual expiry. */
  private @Nullable PriorityQueue<StoredRequest> byExpiry;

  private long latestExpiryNanos = Long.MIN_VALUE;
  private boolean isOutOfOrder;

  /** Forgets expired requests. */
  void advanceTo(long logTimeNanos) {
    while (!requests.isEmpty()) {
      StoredRequest next =
          byExpiry == null ? requests.values().iterator().next() : byExpiry.element();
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

  private void remove(RequestId id) {
    lock.lock();
    try {
      StoredRequest known = Objects.requireNonNull(requests.remove(id));
      bytes -= bytesOf(known);
      if (id.isScoped()) {
        List<RequestId> sameText = Objects.requireNonNull(scopedByText.get(id.text()));
        sameText.remove(id);
        if (sameText.isEmpty()) {
          scopedByText.remove(id.text());
        }
      }
      if (known.principal() != null) {
        count(known.principal(), -1, -bytesOf(known));
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Counts a request against a principal's quota until the request expires. Does nothing unless the
   * command at {@code offset} added the request to the table, so retries are not counted.
   */
  void charge(RequestId id, long offset, String principal) {
    StoredRequest known = requests.get(id);
    if (known == null || known.offset() != offset) {
      return;
    }
    lock.lock();
    try {
      requests.put(
          known.id(),
          new StoredRequest(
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

  boolean knows(RequestId id) {
    lock.lock();
    try {
      return !matches(id).isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the known requests that an id matches, oldest first. */
  private List<StoredRequest> matches(RequestId id) {
    StoredRequest known = requests.get(id);
    if (known == null && id.isScoped()) {
      known = requests.get(RequestId.shared(id.text()));
    }
    if (known != null) {
      return List.of(known);
    }
    List<RequestId> scoped = id.isScoped() ? null : scopedByText.get(id.text());
    return scoped == null ? List.of() : scoped.stream().map(requests::get).toList();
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

  /** The bytes of the ids and results. */
  long bytes() {
    return bytes;
  }

  /**
   * Whether expired requests may be stuck in the table behind an older request that expires later.
   * This can happen only while requests expire in insertion order.
   */
  boolean mayRetainExpired() {
    return isOutOfOrder && byExpiry == null;
  }

  boolean hasIndividualExpiry() {
    return byExpiry != null;
  }

  void useIndividualExpiry() {
    if (byExpiry == null) {
      byExpiry = new PriorityQueue<>(Comparator.comparingLong(StoredRequest::expiresNanos));
      byExpiry.addAll(requests.values());
    }
  }

  boolean hasScopes() {
    return hasScopes;
  }

  void useScopes() {
    hasScopes = true;
    useIndividualExpiry();
  }

  /** Applies a command, unless its request id is already known or the table is full. */
  Outcome applyOnce(
      Request request, LogRecord command, long logTimeNanos, Supplier<@Nullable Answer> apply) {
    long digest = digest(sha256, command.payload());
    List<StoredRequest> matches = matches(request.id());
    Outcome stored = outcomeAmong(matches, digest);
    if (stored != null) {
      return stored;
    }
    if (!matches.isEmpty()) {
      return Outcome.rejected(
          () -> new SequenceReusedException(request.id().text(), matches.get(0).offset()));
    }
    if (requests.size() >= request.maxRequests() || bytes >= request.maxBytes()) {
      return Outcome.rejected(() -> tableFull(request));
    }
    Answer answer = apply.get();
    add(
        new StoredRequest(
            request.id(),
            command.offset(),
            digest,
            logTimeNanos + request.expiryNanos(),
            answer,
            null));
    return Outcome.of(command.offset(), answer);
  }

  /**
   * Returns the outcome of an applied command with this id and payload, or null if there is none.
   */
  @Nullable Outcome storedOutcome(RequestId id, ByteBuffer payload) {
    List<StoredRequest> matches;
    lock.lock();
    try {
      matches = matches(id);
    } finally {
      lock.unlock();
    }
    return matches.isEmpty() ? null : outcomeAmong(matches, digest(Sha256.newDigest(), payload));
  }

  private static @Nullable Outcome outcomeAmong(List<StoredRequest> matches, long digest) {
    for (StoredRequest known : matches) {
      if (known.digest() == digest) {
        return Outcome.of(known.offset(), known.answer());
      }
    }
    return null;
  }

  private static long digest(MessageDigest sha256, ByteBuffer payload) {
    sha256.update(payload);
    return ByteBuffer.wrap(sha256.digest()).getLong();
  }

  private static BackpressureException tableFull(Request request) {
    return new BackpressureException(
        "the request id table is full (maxRequests %s, maxRequestBytes %s); the command was not applied. Retry when ids have expired, or raise these limits in StateOptions. Their defaults depend on the heap size"
            .formatted(request.maxRequests(), request.maxBytes()));
  }

  private void add(StoredRequest known) {
    lock.lock();
    try {
      if (known.id().isScoped()) {
        useScopes();
        scopedByText.computeIfAbsent(known.id().text(), text -> new ArrayList<>(1)).add(known.id());
      }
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

  private static long bytesOf(StoredRequest known) {
    RequestId id = known.id();
    return (long) id.text().getBytes(StandardCharsets.UTF_8).length
        + (id.isScoped()
            ? SCOPE_HEAP_BYTES + id.scope().getBytes(StandardCharsets.UTF_8).length
            : 0)
        + (known.answer() == null ? 0 : known.answer().value().length);
  }

  void save(DataOutputStream out) throws IOException {
    out.writeInt(requests.size());
    for (StoredRequest known : requests.values()) {
      out.writeUTF(known.id().text());
      if (hasScopes) {
        out.writeUTF(known.id().scope());
      }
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

  /** Skips what {@link #save} wrote, without the heap that the requests would need. */
  static void skip(DataInputStream in, boolean hasScopes) throws IOException {
    for (int left = in.readInt(); left > 0; left--) {
      in.skipNBytes(in.readUnsignedShort());
      in.skipNBytes(hasScopes ? in.readUnsignedShort() : 0);
      in.skipNBytes(3 * Long.BYTES);
      in.skipNBytes(in.readInt());
    }
  }

  void load(DataInputStream in) throws IOException {
    for (int left = in.readInt(); left > 0; left--) {
      RequestId id = new RequestId(in.readUTF(), hasScopes ? in.readUTF() : "");
      long offset = in.readLong();
      long digest = in.readLong();
      long expiresNanos = in.readLong();
      int length = in.readInt();
      Answer answer = length < 0 ? null : new Answer(offset, in.readNBytes(length));
      add(new StoredRequest(id, offset, digest, expiresNanos, answer, null));
    }
  }
}
