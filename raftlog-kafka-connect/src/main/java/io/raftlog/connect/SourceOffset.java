package io.raftlog.connect;

import io.raftlog.RaftLog;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * The offset that Connect stores for a log. Its keys are a stored format, and must not change.
 *
 * @param next the offset of the next record to copy
 * @param formation the random id that the log was given when it was bootstrapped, which
 *     distinguishes it from other logs of the same name; null if an operator has set the offset
 *     without an id, in which case the offset applies to any log of that name
 */
record SourceOffset(long next, @Nullable String formation) {
  static Map<String, String> partition(String log) {
    return Map.of("log", log);
  }

  static boolean isPartition(@Nullable Map<String, ?> partition) {
    return partition != null && partition.size() == 1 && partition.get("log") instanceof String;
  }

  static Optional<SourceOffset> parse(@Nullable Map<String, ?> stored) {
    if (stored == null) {
      return Optional.empty();
    }
    String next = String.valueOf(stored.get("next"));
    if (!next.matches("[0-9]{1,18}")) {
      throw new ConnectException(
          "an offset must have a non-negative integer \"next\", but was " + stored);
    }
    Object formation = stored.get("formation");
    return Optional.of(
        new SourceOffset(Long.parseLong(next), formation == null ? null : formation.toString()));
  }

  static Map<String, Object> format(long next, String formation) {
    return Map.of("next", next, "formation", formation);
  }

  /**
   * Returns the raftlog offset of the record from which this connector has created a {@code
   * SourceRecord}.
   */
  static long offsetOf(SourceRecord record) {
    return (Long) Objects.requireNonNull(record.sourceOffset().get("next")) - 1;
  }

  /**
   * Returns a log's formation id, which distinguishes it from other logs of the same name. A client
   * knows the id once it has received a response from a member.
   */
  static String formationOf(RaftLog log) {
    return log.status().formationId().orElseThrow().toString();
  }

  boolean refersTo(RaftLog log) {
    return formation == null || formation.equals(formationOf(log));
  }
}
