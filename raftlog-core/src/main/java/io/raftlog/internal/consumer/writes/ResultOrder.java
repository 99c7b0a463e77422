package io.raftlog.internal.consumer.writes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.LogRecord;
import io.raftlog.internal.shared.writes.WriteOrder;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the results of one key in order while many of a handler's writes are in flight. Without
 * these rules, the retry of a failed write would be stored behind a later result. Guarded by the
 * lock of its {@link HandlerWrites}, whose numbers it uses.
 *
 * <ol>
 *   <li>A record waits for the writes of the earlier records with its key. In a group with one
 *       slice, all records count as one key.
 *   <li>It need not wait for writes that a producer or the queue of requests keeps in order. If it
 *       then writes to the same log in another way, that write waits instead.
 *   <li>Within one call, a write waits for the previous write to the same log and key. If the
 *       call's batch repeats a key, all writes with other keys than the batch's count as one key,
 *       because any two of them may be results of that key. A request need not wait if the log has
 *       received only requests.
 * </ol>
 */
final class ResultOrder {
  /** The writes from one number up to another, exclusive. */
  record Range(long from, long to) {}

  /** Tells whether a write in a range is pending. */
  interface Pending {
    boolean test(long from, long to);
  }

  /** The writes of a key's latest record, and whether the key's next record must wait for them. */
  private record Hold(long end, boolean holdsNextRecord) {}

  private record Lane(String logId, WriteOrder order) {}

  /** How many lanes may accumulate before those without a pending write are removed. */
  private static final int MIN_LANES_TO_PRUNE = 1_024;

  private static final Object ALL_KEYS = new Object();

  /** The order that all requests to a log share while they are in flight. */
  private static final WriteOrder ALL_REQUESTS = WriteOrder.ofRequest(null);

  private final boolean hasTotalOrder;
  private final Pending pending;
  private final Map<Object, Hold> holds = new HashMap<>();

  /** For each log, the order that all writes so far share, or {@link WriteOrder#NONE}. */
  private final Map<String, WriteOrder> sharedOrders = new HashMap<>();

  /** The latest write of each lane, among the writes of the current records. */
  private final Map<Lane, Long> latest = new HashMap<>();

  private int lanesToPrune = MIN_LANES_TO_PRUNE;
  private List<LogRecord> records = List.of();
  private long firstOfRecord;

  /** Whether the current records have a write that no producer keeps in order. */
  private boolean holdsNextRecord;

  /** Whether an earlier record with a key of the current records had writes. */
  private boolean followsWrites;

  /** The keys of the current records; null until a write needs them. */
  private @Nullable Set<Object> keys;

  private boolean repeatsKey;

  ResultOrder(boolean hasTotalOrder, Pending pending) {
    this.hasTotalOrder = hasTotalOrder;
    this.pending = pending;
  }

  /**
   * Ends the current records, and returns whether the next records must wait.
   *
   * @param end the number of the next write
   */
  boolean mustWait(List<LogRecord> next, long end) {
    if (!pending.test(0, end)) {
      holds.clear();
      sharedOrders.clear();
    } else if (pending.test(firstOfRecord, end)) {
      Hold hold = new Hold(end, holdsNextRecord);
      for (LogRecord record : records) {
        Object key = keyOf(record);
        if (key != null) {
          holds.put(key, hold);
        }
      }
    }
    followsWrites = false;
    for (int i = 0; i < next.size() && !holds.isEmpty(); i++) {
      Hold hold = holds.get(keyOf(next.get(i)));
      if (hold != null && pending.test(0, hold.end)) {
        followsWrites = true;
        if (hold.holdsNextRecord) {
          return true;
        }
      }
    }
    return false;
  }

  private @Nullable Object keyOf(LogRecord record) {
    return hasTotalOrder ? ALL_KEYS : record.key();
  }

  /** Begins the next records, whose first write gets the given number. */
  void begin(List<LogRecord> next, long firstWrite) {
    records = next;
    firstOfRecord = firstWrite;
    holdsNextRecord = false;
    keys = null;
    if (!latest.isEmpty()) {
      latest.clear();
    }
  }

  /** Returns the number of the current records' first write. */
  long firstOfRecord() {
    return firstOfRecord;
  }

  /** Returns the order that applies to a write of the current records. */
  WriteOrder orderOf(WriteOrder order) {
    if (order.kind() != WriteOrder.Kind.KEY && order.kind() != WriteOrder.Kind.REQUEST) {
      return order;
    }
    Object key = order.name() instanceof String text ? UTF_8.encode(text) : order.name();
    if (records.size() > 1 && !batchKeys().contains(key) && repeatsKey) {
      return WriteOrder.UNKNOWN_KEY;
    }
    return key == null ? WriteOrder.NONE : WriteOrder.ofKey(order.name());
  }

  /** Returns the order of a chained write, which never waits, but stays behind a failure. */
  static WriteOrder orderOfChained(WriteOrder order) {
    if (order.kind() != WriteOrder.Kind.KEY && order.kind() != WriteOrder.Kind.REQUEST) {
      return order;
    }
    return order.name() == null ? WriteOrder.NONE : WriteOrder.ofKey(order.name());
  }

  private Set<Object> batchKeys() {
    if (keys == null) {
      List<ByteBuffer> all = records.stream().map(LogRecord::key).filter(Objects::nonNull).toList();
      keys = new HashSet<>(all);
      repeatsKey = keys.size() < all.size();
    }
    return keys;
  }

  /** Adds a write of the current records. Returns the writes that it must wait for, or null. */
  @Nullable Range add(long number, String logId, WriteOrder order, boolean isRequest) {
    WriteOrder inFlight = isRequest ? ALL_REQUESTS : order;
    holdsNextRecord |= !inFlight.isKeptInFlight();
    WriteOrder before = sharedOrders.putIfAbsent(logId, inFlight);
    boolean changesOrder =
        before != null && !(before.equals(inFlight) && inFlight.isKeptInFlight());
    if (changesOrder) {
      sharedOrders.put(logId, WriteOrder.NONE);
    }
    Long previous = null;
    if (order.kind() == WriteOrder.Kind.KEY) {
      if (latest.size() >= lanesToPrune) {
        latest.values().removeIf(last -> !pending.test(last, last + 1));
        lanesToPrune = Math.max(MIN_LANES_TO_PRUNE, 2 * latest.size());
      }
      previous = latest.put(new Lane(logId, order), number);
    }
    if (previous != null && (changesOrder || !isRequest)) {
      // The previous write has already waited for the earlier records.
      return new Range(previous, previous + 1);
    }
    return changesOrder && followsWrites ? new Range(0, firstOfRecord) : null;
  }
}
