package io.raftlog.internal.shared;

import java.util.Collection;

/** The patterns for names: an exact name, or a prefix followed by {@code *}. */
public final class NamePatterns {
  private NamePatterns() {}

  public static boolean isLogPattern(String text) {
    return text.matches("[A-Za-z0-9._-]+\\*?|\\*");
  }

  public static boolean isNamePattern(String text) {
    return text.matches("[^*]+\\*?|\\*");
  }

  public static boolean matches(String pattern, String name) {
    return pattern.endsWith("*")
        ? name.regionMatches(0, pattern, 0, pattern.length() - 1)
        : name.equals(pattern);
  }

  public static boolean anyMatches(Collection<String> patterns, String name) {
    return patterns.stream().anyMatch(pattern -> matches(pattern, name));
  }
}
