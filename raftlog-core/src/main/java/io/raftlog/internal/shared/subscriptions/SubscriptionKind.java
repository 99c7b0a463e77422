package io.raftlog.internal.shared.subscriptions;

import java.util.regex.Pattern;

/**
 * What a durable subscription is for. raftlog stores its own bookkeeping as subscriptions, and only
 * the name tells them from the application's consumer groups. {@link SubscriptionName} parses that
 * name. Logs store the names, so they never change. {@code SubscriptionKindsTest} lists the effects
 * of each kind.
 */
public enum SubscriptionKind {
  /** A consumer group or durable subscription of the application: any name that is not reserved. */
  GROUP(Role.READER, "", ".*"),

  /** The subscription of a Kafka connector. */
  CONNECTOR(Role.READER, "connect/", ".*"),

  /** The group that elects the relay of an outbox. It handles no records. */
  OUTBOX(Role.WRITER, "outbox/", ".*"),

  /**
   * A slice's retention hold, which exists in a dead-letter log while the slice writes a dead
   * letter. The slice's producer id has the same name.
   */
  HOLD(Role.WRITER, "dead-letters", "(?:-[0-9]+)?/" + Parts.SOURCE),

  /** The subscription before whose offset a group has no pending dead letter. */
  BOOKMARK(Role.REPLAY, "replay/", Parts.SOURCE),

  /** Stores the end of the range that is being replayed or discarded. */
  WINDOW_END(Role.REPLAY, "replay-end/", Parts.SOURCE),

  /** Reserves one dead letter while it is being replayed or discarded. */
  RESERVATION(Role.REPLAY, "replay-end/@", Parts.OFFSET + Parts.SOURCE),

  /** Marks one dead letter after the bookmark as replayed or discarded. */
  REPLAYED(Role.REPLAY, "replay/@", Parts.OFFSET + Parts.SOURCE),

  /** Exists once the log has a state machine. Its offset is that of the newest snapshot, or 0. */
  SNAPSHOT(Role.MACHINE, "snapshot", ""),

  /** Records how far a state machine has applied commands. */
  APPLIED(Role.LOG_MARK, "applied", ""),

  /** Shows that a consumer has appended records atomically with an offset commit. */
  RESULTS(Role.LOG_MARK, "results", ""),

  /** Identifies the log's last seek. */
  SEEKS(Role.LOG_MARK, "seeks", ""),

  /** Shows that a decider writes to the log. It protects the log only until the first trim. */
  DECISIONS(Role.LOG_MARK, "decisions", ""),

  /** Shows that consumers write dead letters to the log. */
  DEAD_LETTERS(Role.LOG_MARK, "dead-letters", ""),

  /** Stores the offset before which a restored log has the records of an earlier formation. */
  EARLIER_END(Role.LOG_MARK, "formation:", Parts.FORMATION),

  /** Replaces {@link #EARLIER_END} if the restores since that formation have only undone trims. */
  UNCHANGED_END(Role.LOG_MARK, "formation:", Parts.FORMATION + ":unchanged"),

  /** Exists while a group is paused. */
  PAUSE(Role.GROUP_MARK, "mark:", Parts.GROUP_KEY + "paused"),

  /** The progress of a slice from before its group's slice count changed. */
  EARLIER_PROGRESS(Role.GROUP_MARK, "mark:", Parts.GROUP_KEY + Parts.SLICE),

  /** The offset that an external store had confirmed for such an earlier slice. */
  EARLIER_CONFIRMED(Role.GROUP_MARK, "mark:", Parts.GROUP_KEY + Parts.SLICE + ":confirmed"),

  /** An internal name that only a later release knows. */
  UNKNOWN(Role.LOG_MARK, "", ".*");

  private enum Role {
    READER,
    WRITER,
    REPLAY,
    MACHINE,
    LOG_MARK,
    GROUP_MARK
  }

  private static final class Parts {
    static final String SOURCE = "(?<log>[^@/][^/]*)/(?<group>.+)";
    static final String OFFSET = "(?<offset>[0-9]{1,18})/";
    static final String GROUP_KEY = "(?<key>[^:]*):";
    static final String FORMATION = "(?<formation>[0-9a-f-]{36})";
    static final String SLICE = "(?<count>[0-9]+):(?<index>[0-9]+)";
  }

  private final Role role;
  private final String prefix;

  /** Matches the part of a name that follows the prefix. */
  final Pattern rest;

  SubscriptionKind(Role role, String prefix, String rest) {
    this.role = role;
    this.prefix = prefix;
    this.rest = Pattern.compile(rest, Pattern.DOTALL);
  }

  /**
   * {@return the kind of a name that the API shows}
   *
   * @param name the name of a subscription or consumer group
   */
  public static SubscriptionKind of(String name) {
    return SubscriptionName.parse(name).kind();
  }

  /** {@return the text with which each name of this kind begins} */
  public String prefix() {
    return prefix;
  }

  /**
   * {@return whether the subscription handles the log's records} This is the one definition of a
   * real consumer group: a queue waits for its first reader, dead letters expire only in a log that
   * has one, and a trim past a reader is a loss.
   */
  public boolean isReader() {
    return role == Role.READER || role == Role.MACHINE;
  }

  /**
   * {@return whether the subscription stores how far dead letters have been replayed} It has no
   * consumer, so its lag does not indicate a stall.
   */
  public boolean isReplayProgress() {
    return role == Role.REPLAY;
  }

  /** {@return whether the subscription stores a fact about a group, rather than an offset} */
  public boolean isGroupMark() {
    return role == Role.GROUP_MARK;
  }

  /** {@return whether the API hides the subscription, and no application can use its name} */
  public boolean isInternal() {
    return role == Role.MACHINE || role == Role.LOG_MARK || role == Role.GROUP_MARK;
  }

  /** {@return whether the name ends with the source of dead letters, as {@code LOG/GROUP}} */
  public boolean hasSource() {
    return this == HOLD || isReplayProgress();
  }
}
