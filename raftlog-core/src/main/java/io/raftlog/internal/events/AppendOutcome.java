package io.raftlog.internal.events;

import io.raftlog.Events;
import io.raftlog.LogRecord;
import io.raftlog.internal.shared.Buffers;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Implements {@link Events.Result}.
 *
 * @param versions each key's version after the appended events; empty after a conflict
 */
public record AppendOutcome(Optional<String> changedKey, Map<String, Long> versions)
    implements Events.Result {
  public static AppendOutcome conflict(String changedKey) {
    return new AppendOutcome(Optional.of(changedKey), Map.of());
  }

  /** Returns the success of the append that has stored these records. */
  static AppendOutcome of(List<LogRecord> stored) {
    Map<String, Long> versions = new TreeMap<>();
    for (LogRecord record : stored) {
      String key = Buffers.textOf(Objects.requireNonNull(record.key()));
      versions.put(key, record.offset() + 1);
    }
    return new AppendOutcome(Optional.empty(), Collections.unmodifiableMap(versions));
  }

  @Override
  public boolean isAppended() {
    return changedKey.isEmpty();
  }

  @Override
  public long version(String key) {
    if (changedKey.isPresent()) {
      throw new IllegalStateException(
          "nothing was appended, because a key has changed; read changedKey() again to get its version");
    }
    Long version = versions.get(key);
    if (version == null) {
      throw new IllegalArgumentException(
          "the append has no event with this key; pass the key of one of its events");
    }
    return version;
  }

  @Override
  public String toString() {
    return changedKey.isPresent() ? "conflict" : "appended with the versions " + versions.values();
  }
}
