package io.raftlog.admin.internal;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The source of a hold: a subscription in a log of dead letters that exists while a consumer writes
 * a letter. After a crash it stays until the next consumer removes it.
 */
public record LetterHold(String log, String subscription) {
  /** Logs store these names, so they never change. The core does not export them. */
  private static final Pattern NAME = Pattern.compile("(?s)dead-letters(?:-[0-9]+)?/([^/]+)/(.+)");

  /** Returns empty for any other subscription's name. */
  public static Optional<LetterHold> parse(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        ? Optional.of(new LetterHold(parts.group(1), parts.group(2)))
        : Optional.empty();
  }
}
