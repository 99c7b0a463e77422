package io.raftlog.simulation.operations;

import io.raftlog.Events;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.operations.EventHistory.Append;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a log's committed records, including the trimmed records. It comes from ordinary reads,
 * so it does not depend on a key index.
 */
final class EventLog {
  static final String REPLAY_PRODUCER = "raftlog-replay-";

  private static final String EVENTS_PRODUCER = "raftlog-events";

  /**
   * The events of one conditional append, as they are in the log.
   *
   * @param offset the offset of the first event
   * @param keys the key of each event
   */
  record Stored(String id, long offset, List<Message> events, List<String> keys) {
    boolean hasEventsOf(Append append) {
      return events.equals(append.events());
    }

    /** Returns the offset of the event that holds the id for a key, or -1. */
    long idOffset(String key) {
      return keys.contains(key) ? offset + keys.indexOf(key) : -1;
    }

    /** Whether a result has the versions that directly follow these events. */
    boolean gives(Events.Result result) {
      try {
        return keys.stream()
            .allMatch(key -> result.version(key) == offset + keys.lastIndexOf(key) + 1);
      } catch (IllegalArgumentException otherKeys) {
        return false;
      }
    }

    @Override
    public String toString() {
      return events.stream().map(EventLog::describe).toList() + " at offset " + offset;
    }
  }

  private final List<LogRecord> records = new ArrayList<>();
  private final Map<String, NavigableSet<Long>> offsetsByKey = new HashMap<>();
  private final Map<String, List<Stored>> storedById = new HashMap<>();

  /** The highest requested trim, by the committed end offset at the time of the request. */
  private final NavigableMap<Long, Long> trims = new TreeMap<>(Map.of(0L, 0L));

  /** Creates an event whose payload is the id of its append, a slash and a number. */
  static Message event(String id, int number, String key) {
    return Message.of((id + "/" + number).getBytes(StandardCharsets.UTF_8)).withTextKey(key);
  }

  static String describe(Message event) {
    return text(event.key()) + "=" + text(event.payload());
  }

  private static String describe(LogRecord record) {
    return text(record.key()) + "=" + text(record.payload());
  }

  String describe(String key) {
    return "; the key has " + offsets(key, 0, Long.MAX_VALUE);
  }

  private static String text(@Nullable ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(Objects.requireNonNull(bytes).duplicate()).toString();
  }

  List<LogRecord> records() {
    return List.copyOf(records);
  }

  long endOffset() {
    return records.size();
  }

  /** Adds the records that the copy lacks. */
  void addAll(List<LogRecord> page) {
    for (LogRecord record : page) {
      if (record.offset() == records.size()) {
        records.add(record);
        if (!record.producerId().startsWith(REPLAY_PRODUCER)) {
          offsetsByKey
              .computeIfAbsent(text(record.key()), key -> new TreeSet<>())
              .add(record.offset());
        }
      }
    }
  }

  void onTrimRequested(long offset, long committedEnd) {
    trims.put(committedEnd, Math.max(offset, trimLimit()));
  }

  /** Returns the highest start offset that the log can have now. */
  long trimLimit() {
    return trimLimitAt(Long.MAX_VALUE);
  }

  /** Returns the highest start offset that the log could have before it committed an offset. */
  long trimLimitAt(long offset) {
    return trims.floorEntry(offset).getValue();
  }

  boolean contains(LogRecord record) {
    return record.offset() < records.size()
        && describe(records.get((int) record.offset())).equals(describe(record));
  }

  /** Returns the offsets of a key's events from one offset up to another, exclusive. */
  SortedSet<Long> offsets(String key, long from, long to) {
    return offsetsByKey.getOrDefault(key, new TreeSet<>()).subSet(from, Math.max(from, to));
  }

  /** Whether a key had a version. After a trim, so is any offset up to its first retained event. */
  boolean isVersion(String key, long version, long trimLimit) {
    return version == 0
        || !offsets(key, version - 1, version).isEmpty()
        || (trimLimit > 0 && offsets(key, trimLimit, version).isEmpty());
  }

  /** Whether a version is between two events that one atomic append has stored for a key. */
  boolean splitsAppend(String key, long version) {
    return !offsets(key, version - 1, version).isEmpty()
        && storedById.values().stream()
            .flatMap(List::stream)
            .anyMatch(
                stored ->
                    stored.offset < version
                        && !offsets(key, version, stored.offset + stored.events.size()).isEmpty());
  }

  /** Whether each key had the given version when some events were stored. */
  boolean follows(Stored stored, Map<String, Long> versions) {
    return versions.entrySet().stream()
        .allMatch(
            each ->
                each.getValue() <= stored.offset
                    && isVersion(each.getKey(), each.getValue(), trimLimitAt(stored.offset))
                    && offsets(each.getKey(), each.getValue(), stored.offset).isEmpty());
  }

  /** Returns what {@link #split} has found under an id. */
  List<Stored> stored(String id) {
    return storedById.getOrDefault(id, List.of());
  }

  /** Divides the events before an offset into appends, which must be whole. Call this once. */
  List<Stored> split(long endOffset, Function<String, List<Append>> appendsById) {
    List<Stored> all = new ArrayList<>();
    int offset = 0;
    while (offset < endOffset) {
      if (records.get(offset).producerId().equals(EVENTS_PRODUCER)) {
        Stored stored = storedAt(offset, appendsById);
        all.add(stored);
        storedById.computeIfAbsent(stored.id, id -> new ArrayList<>()).add(stored);
        offset += stored.events.size();
      } else {
        offset++;
      }
    }
    return all;
  }

  private Stored storedAt(int offset, Function<String, List<Append>> appendsById) {
    String payload = text(records.get(offset).payload());
    String id = payload.substring(0, payload.indexOf('/'));
    for (Append append : appendsById.apply(id)) {
      List<LogRecord> list =
          records.subList(offset, Math.min(records.size(), offset + append.events().size()));
      if (list.stream()
          .map(EventLog::describe)
          .toList()
          .equals(append.events().stream().map(EventLog::describe).toList())) {
        return new Stored(
            id, offset, append.events(), list.stream().map(one -> text(one.key())).toList());
      }
    }
    throw new Violation(
        "EventsAreStoredOnce", "offset " + offset + " does not begin a whole append of " + id);
  }
}
