package io.raftlog.admin.internal.protocol;

import io.raftlog.DeadLetter;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds and parses the names of the subscriptions that raftlog itself creates. Logs store these
 * names, so they never change. Other modules create some of them, and do not export their patterns.
 * {@link DeadLetter#isReplayBookmark} matches all names that store the progress of replays.
 */
public final class ReservedNames {
  /** The source log and consumer group to which a subscription of a dead-letter log belongs. */
  public record Owner(String log, String group) {
    private String suffix() {
      return "/" + path();
    }

    private String path() {
      return log + "/" + group;
    }
  }

  /** The subscriptions that track the replay or discard of a single dead letter. */
  public enum Mark {
    RESERVED("replay-end/@"),
    DONE("replay/@");

    private final String prefix;

    Mark(String prefix) {
      this.prefix = prefix;
    }

    /** Returns the name of this mark for the dead letter at an offset. */
    public String nameFor(Owner owner, long offset) {
      return prefix + offset + owner.suffix();
    }

    /** Whether a subscription is such a mark of any group. */
    public boolean matches(String subscription) {
      return subscription.startsWith(prefix);
    }

    /** Returns the offsets of the owner's marks of this kind among the subscriptions' names. */
    public Set<Long> offsetsIn(Stream<String> subscriptions, Owner owner) {
      Pattern name = Pattern.compile(prefix + "([0-9]{1,18})" + Pattern.quote(owner.suffix()));
      return subscriptions
          .map(name::matcher)
          .filter(Matcher::matches)
          .map(parts -> Long.valueOf(parts.group(1)))
          .collect(Collectors.toSet());
    }
  }

  private static final String FINISHED = "replay/";
  private static final String UNFINISHED = "replay-end/";
  private static final Pattern BOOKMARK = Pattern.compile("(?s)" + FINISHED + "([^@/][^/]*)/(.+)");
  private static final Pattern HOLD = Pattern.compile("(?s)dead-letters(?:-[0-9]+)?/([^/]+)/(.+)");

  private ReservedNames() {}

  /** Names the bookmark, which stores how far a group's dead letters have been replayed. */
  public static String bookmark(Owner owner) {
    return FINISHED + owner.path();
  }

  /** Parses the name of a {@link #bookmark}. Returns empty for any other name, including a mark. */
  public static Optional<Owner> parseBookmark(String subscription) {
    return parse(BOOKMARK, subscription);
  }

  /** Names the subscription that stores the end of the range that is being replayed. */
  public static String windowEnd(Owner owner) {
    return UNFINISHED + owner.path();
  }

  /** Whether a subscription is the owner's bookmark or window end, or one of its marks. */
  public static boolean isReplayProgress(String subscription, Owner owner) {
    return DeadLetter.isReplayBookmark(subscription) && subscription.endsWith(owner.suffix());
  }

  /**
   * Whether a subscription shows that the owner's replay or discard is running or was interrupted.
   */
  public static boolean isUnfinishedChange(String subscription, Owner owner) {
    return subscription.startsWith(UNFINISHED) && subscription.endsWith(owner.suffix());
  }

  /**
   * Parses the name of a retention hold, and returns empty for any other name. A hold keeps a
   * dead-letter log from being trimmed while a consumer writes a dead letter. After a crash, the
   * hold remains until the group's next consumer removes it.
   */
  public static Optional<Owner> parseHold(String subscription) {
    return parse(HOLD, subscription);
  }

  /** Whether a subscription belongs to the relay of an outbox. */
  public static boolean isOutbox(String subscription) {
    return subscription.startsWith("outbox/");
  }

  /** Whether a subscription belongs to a Kafka connector. */
  public static boolean isConnector(String subscription) {
    return subscription.startsWith("connect/");
  }

  /**
   * Whether a subscription belongs to a consumer of the log's records. Returns false for those that
   * raftlog uses for bookkeeping: replay progress, a retention hold, or an outbox's relay.
   */
  public static boolean processesRecords(String subscription) {
    return !DeadLetter.isReplayBookmark(subscription)
        && parseHold(subscription).isEmpty()
        && !isOutbox(subscription);
  }

  private static Optional<Owner> parse(Pattern pattern, String subscription) {
    Matcher parts = pattern.matcher(subscription);
    return parts.matches()
        ? Optional.of(new Owner(parts.group(1), parts.group(2)))
        : Optional.empty();
  }
}
