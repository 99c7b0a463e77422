package io.raftlog.internal.events;

import io.raftlog.Retention;
import io.raftlog.internal.shared.SuggestedCommand;

/**
 * Decides whether a retention endangers a decider's events, and words the warning. Stateless.
 *
 * <p>Each member recognizes a decider's events while it indexes them, so the warning covers
 * clients' deciders and needs no stored flag. The retention still applies, because applications
 * rely on it to delete personal data, for example after an auction has closed.
 */
final class RetentionWarning {
  private RetentionWarning() {}

  /** Whether a retention can ever trim a log. */
  static boolean appliesTo(Retention retention) {
    boolean expires =
        retention.age().compareTo(Retention.FOREVER.age()) < 0
            && retention.minBytes() < Long.MAX_VALUE;
    return expires || retention.hasMaxBytes();
  }

  /** Returns the warning with its remedy. */
  static String text(String logId, boolean isTrimmed) {
    String consequence =
        isTrimmed
            ? "has been trimmed, so every call of the decider fails. Only a backup can bring the deleted events back. To stop the retention from deleting more"
            : "its retention will delete the oldest ones. After the first trim, every call of the decider fails. To keep the events";
    return "log %s stores a decider's events, but %s, run `%s`. If the retention comes from the application's configuration, you can instead set it to forever on every member"
        .formatted(
            logId,
            consequence,
            SuggestedCommand.of("retention --keep-for forever --max-size unlimited --yes", logId));
  }
}
