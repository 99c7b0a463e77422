package io.raftlog.micrometer;

import io.micrometer.core.instrument.Counter;
import io.raftlog.AccessRefusedException;
import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.BackpressureException;
import io.raftlog.CorruptedLogException;
import io.raftlog.NoLeaderException;
import io.raftlog.OffsetOutOfRangeException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.ProducerFencedException;
import io.raftlog.SequenceGapException;
import io.raftlog.SequenceReusedException;
import io.raftlog.SequenceTrimmedException;
import io.raftlog.StaleReadException;
import io.raftlog.UnknownProducerException;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts failures by reason. Thread-safe. All counters are registered at the start, because
 * Prometheus cannot see the first increase of a counter that appears later.
 */
final class FailureCounters {
  private static final Map<Class<?>, String> OF_APPENDS =
      Map.of(
          BackpressureException.class,
          "backpressure",
          NoLeaderException.class,
          "no_leader",
          AppendOutcomeUnknownException.class,
          "outcome_unknown",
          ProducerFencedException.class,
          "fenced",
          SequenceGapException.class,
          "sequence",
          SequenceReusedException.class,
          "sequence",
          SequenceTrimmedException.class,
          "sequence",
          UnknownProducerException.class,
          "sequence",
          AccessRefusedException.class,
          "denied",
          IllegalArgumentException.class,
          "invalid");
  private static final Map<Class<?>, String> OF_READS =
      Map.of(
          BackpressureException.class,
          "backpressure",
          NoLeaderException.class,
          "no_leader",
          StaleReadException.class,
          "stale",
          OffsetTrimmedException.class,
          "trimmed",
          OffsetOutOfRangeException.class,
          "out_of_range",
          CorruptedLogException.class,
          "corrupted");

  private final Map<Class<?>, Counter> counters = new HashMap<>();
  private final Counter other;

  private FailureCounters(
      MeterGroup meters, String name, String description, Map<Class<?>, String> reasons) {
    reasons.forEach(
        (type, reason) -> counters.put(type, meters.counter(name, description, "reason", reason)));
    other = meters.counter(name, description, "reason", "other");
  }

  static FailureCounters ofAppends(MeterGroup meters) {
    return new FailureCounters(
        meters,
        "raftlog.append.failures",
        "Append attempts that were rejected or failed",
        OF_APPENDS);
  }

  static FailureCounters ofReads(MeterGroup meters) {
    return new FailureCounters(
        meters, "raftlog.read.failures", "Reads that were rejected or failed", OF_READS);
  }

  void count(Throwable cause) {
    counters.getOrDefault(typeOf(cause), other).increment();
  }

  /** Treats all mistakes in the arguments of a single call alike, including a reused request id. */
  private static Class<?> typeOf(Throwable cause) {
    boolean isInvalid =
        cause instanceof IllegalArgumentException
            || (cause instanceof SequenceReusedException reused && reused.sequence() < 0);
    return isInvalid ? IllegalArgumentException.class : cause.getClass();
  }
}
