package io.raftlog.admin.internal;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The source log and consumer group that own a retention hold. A retention hold is a subscription
 * of a dead-letter log that keeps that log from being trimmed while a consumer writes a dead
 * letter. After a crash, the hold remains until the group's next consumer removes it.
 */
public record LetterHold(String log, String subscription) {
  /**
   * Matches the names of holds. Logs store these names, so they never change. The pattern is
   * repeated here because raftlog-core does not export it.
   */
  private static final Pattern NAME = Pattern.compile("(?s)dead-letters(?:-[0-9]+)?/([^/]+)/(.+)");

  /** Parses the name of a hold. Returns empty for any other subscription name. */
  public static Optional<LetterHold> parse(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        ? Optional.of(new LetterHold(parts.group(1), parts.group(2)))
        : Optional.empty();
  }
}
