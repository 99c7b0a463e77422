package io.raftlog.admin.internal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One line of {@code raftlog status}, with the consumer group and dead-letter log that it concerns,
 * if any.
 */
public record Finding(
    String text, @Nullable String log, @Nullable String group, @Nullable String deadLetterLog) {
  static Finding of(String text) {
    return new Finding(text, null, null, null);
  }

  static Finding ofGroup(String log, String group, String text) {
    return new Finding(text, log, group, null);
  }

  public static List<String> texts(List<Finding> findings) {
    return findings.stream().map(Finding::text).toList();
  }
}
