package io.raftlog.jepsen.checker;

import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.Operation;
import io.raftlog.jepsen.history.RecordedRun;
import io.raftlog.jepsen.node.NodeMain;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that operations failed only with exceptions that the API contract allows, and that no
 * producer was asked to resend records that were known to be in the log. {@link Trims} checks the
 * responses that report a trimmed offset.
 */
final class Answers {
  /**
   * The exceptions with which an append or a claim may fail at any time. Others are checked
   * individually.
   */
  private static final Set<String> APPEND_ERRORS =
      Set.of(
          "AppendOutcomeUnknownException",
          "BackpressureException",
          "LogFailedException",
          "NoLeaderException",
          "NodeClosedException",
          "NoAnswer");

  private static final Set<String> COMMIT_ERRORS =
      Stream.concat(APPEND_ERRORS.stream(), Stream.of("SubscriptionFencedException"))
          .collect(Collectors.toUnmodifiableSet());

  private static final Set<String> DELIVER_ERRORS =
      Set.of(
          "LogFailedException",
          "NodeClosedException",
          "SubscriptionFencedException",
          "NoAnswer",
          Event.TRIMMED);

  private static final Set<String> CONSUME_ERRORS =
      Set.of("LogFailedException", "NodeClosedException", "NoAnswer");

  private static final Set<String> READ_ERRORS =
      Set.of(
          "BackpressureException",
          "LogFailedException",
          "NoLeaderException",
          "NodeClosedException",
          "OffsetOutOfRangeException",
          "StaleReadException",
          Event.TRIMMED,
          "NoAnswer");

  /** The additional errors with which an append through a registered producer may fail. */
  private static final Set<String> REGISTERED_ERRORS =
      Set.of("ProducerFencedException", NodeMain.NO_SUCH_PRODUCER);

  private Answers() {}

  static void check(RecordedRun run, Findings findings) {
    Set<String> registered =
        run.operations(Event.REGISTER).stream()
            .map(Operation::argument)
            .collect(Collectors.toSet());
    for (Operation operation : run.operations()) {
      if (operation.completed() != null
          && !operation.ok()
          && !operation.error().equals(NodeMain.NO_SUCH_LOG)) {
        if (operation.f().equals(Event.APPEND)) {
          if (!registered.contains(operation.invoked().process())
              || !REGISTERED_ERRORS.contains(operation.error())) {
            append(operation, operation.completed(), findings);
          }
        } else if (!allowed(operation.f()).contains(operation.error())) {
          findings.add(Anomaly.UNEXPECTED_ERROR, operation::toString);
        }
      }
    }
  }

  private static Set<String> allowed(String f) {
    return switch (f) {
      case Event.REGISTER, Event.CLAIM, Event.CREATE, Event.DELETE, Event.SUBMIT -> APPEND_ERRORS;
      case Event.COMMIT -> COMMIT_ERRORS;
      case Event.DELIVER -> DELIVER_ERRORS;
      case Event.CONSUME -> CONSUME_ERRORS;
      default -> READ_ERRORS;
    };
  }

  private static void append(Operation append, Event answer, Findings findings) {
    long proven = append.invoked().number("proven");
    switch (append.error()) {
      case "SequenceGapException" -> {
        if (answer.number("detail") < proven) {
          findings.add(
              Anomaly.FORGOTTEN_PRODUCER,
              () ->
                  "expected "
                      + answer.number("detail")
                      + ", had proof up to "
                      + proven
                      + ": "
                      + append);
        }
      }
      case "UnknownProducerException" -> {
        if (proven > 0) {
          findings.add(
              Anomaly.FORGOTTEN_PRODUCER,
              () -> "unknown, had proof up to " + proven + ": " + append);
        }
      }
      default -> {
        if (!APPEND_ERRORS.contains(append.error())) {
          findings.add(Anomaly.UNEXPECTED_ERROR, () -> Objects.toString(append));
        }
      }
    }
  }
}
