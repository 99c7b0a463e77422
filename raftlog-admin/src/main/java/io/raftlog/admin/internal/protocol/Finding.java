package io.raftlog.admin.internal.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One line of {@code raftlog status}, with the log, consumer group and dead-letter log that it
 * concerns, if any.
 *
 * @param consoleText the text without the commands for which the console has a button; null if the
 *     text has no such command
 * @param kind null unless the console treats the finding specially
 */
public record Finding(
    String text,
    @Nullable String log,
    @Nullable String group,
    @Nullable String deadLetterLog,
    @Nullable String consoleText,
    @Nullable Kind kind) {
  /** What a finding about a consumer group is based on. */
  public enum Kind {
    /** The problem that a consumer reports. */
    CONSUMER,
    /** A committed offset before the start of the log. */
    TRIMMED,
    /** A lag that is too old, or close to being trimmed. */
    BEHIND
  }

  public static Finding of(String text) {
    return new Finding(text, null, null, null, null, null);
  }

  public static Finding ofLog(String log, String text) {
    return new Finding(text, log, null, null, null, null);
  }

  public static Finding ofGroup(String log, String group, String text) {
    return new Finding(text, log, group, null, null, null);
  }

  public Finding withKind(Kind newKind) {
    return new Finding(text, log, group, deadLetterLog, consoleText, newKind);
  }

  /** Appends a sentence that only the command line shows. */
  public Finding withCommandAdvice(String advice) {
    return new Finding(text + ". " + advice, log, group, deadLetterLog, text, kind);
  }

  public static List<String> texts(List<Finding> findings) {
    return findings.stream().map(Finding::text).toList();
  }
}
