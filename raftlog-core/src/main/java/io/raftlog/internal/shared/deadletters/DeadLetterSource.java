package io.raftlog.internal.shared.deadletters;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.DeadLetter;
import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import io.raftlog.internal.shared.subscriptions.SubscriptionName;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The log and the consumer group in which a record failed. This type defines which records are dead
 * letters, and builds the {@linkplain SubscriptionKind reserved names} in a dead-letter log.
 *
 * @param log the source log
 * @param group the consumer group
 */
public record DeadLetterSource(String log, String group) {
  private static final int MAX_NAME_BYTES = 255;

  private static final Set<String> DESCRIPTION_HEADERS =
      Set.of(DeadLetter.LOG, DeadLetter.SUBSCRIPTION, DeadLetter.OFFSET, DeadLetter.EXCEPTION);

  /**
   * {@return the source that a name ends with}
   *
   * @param name a name whose kind {@linkplain SubscriptionKind#hasSource has a source}
   */
  public static DeadLetterSource in(SubscriptionName name) {
    return new DeadLetterSource(name.sourceLog(), name.sourceGroup());
  }

  /**
   * {@return the source in a name of one kind, or empty for any other name}
   *
   * @param kind a kind that {@linkplain SubscriptionKind#hasSource has a source}
   * @param subscription a subscription's name
   */
  public static Optional<DeadLetterSource> in(SubscriptionKind kind, String subscription) {
    SubscriptionName name = SubscriptionName.parse(subscription);
    return name.kind() == kind ? Optional.of(in(name)) : Optional.empty();
  }

  /**
   * {@return the source whose dead letters a producer writes, or empty for any other producer}
   *
   * @param producerId the producer's id
   */
  public static Optional<DeadLetterSource> ofWriter(String producerId) {
    return in(SubscriptionKind.HOLD, producerId);
  }

  /**
   * {@return whether a producer writes dead letters}
   *
   * @param producerId the producer's id
   */
  public static boolean isWriter(String producerId) {
    return SubscriptionKind.of(producerId) == SubscriptionKind.HOLD;
  }

  /**
   * Rejects a consumer group that has a reserved name. The status and the metrics would omit such a
   * group, and raftlog could move or remove its offset, as it does with bookmarks and holds.
   *
   * @param group the name of a consumer group
   * @throws IllegalArgumentException if the name is reserved
   */
  public static void checkGroupName(String group) {
    if (SubscriptionKind.of(group).hasSource()) {
      throw new IllegalArgumentException(
          "the group name \"%s\" is reserved for raftlog's dead letters and replays; choose a name with another prefix"
              .formatted(group));
    }
  }

  /**
   * Decides whether a record is a dead letter. A dead letter's description {@linkplain #namedBy
   * names a source}. A separate description and a replayed copy are not dead letters.
   *
   * @param record a record of a dead-letter log
   * @param next the record after it, or null if there is none yet
   * @return the source, or empty if the record is not a dead letter
   */
  public static Optional<DeadLetterSource> of(LogRecord record, @Nullable LogRecord next) {
    return isOnlyHeaders(record) || DeadLetter.isReplay(record)
        ? Optional.empty()
        : namedBy(description(record, next));
  }

  /**
   * {@return the record whose headers describe a dead letter's failure} This is the dead letter
   * itself, or the next record if the dead letter was too large to carry the headers.
   *
   * @param record a record of a dead-letter log
   * @param next the record after it, or null if there is none yet
   */
  public static LogRecord description(LogRecord record, @Nullable LogRecord next) {
    // If a large dead letter has headers from an earlier failure, they name another source.
    return next != null
            && isOnlyHeaders(next)
            && next.offset() == record.offset() + 1
            && next.producerId().equals(record.producerId())
            && !inHeaders(next).equals(inHeaders(record))
        ? next
        : record;
  }

  /**
   * {@return the source that a record's producer id names, or else its headers} The producer id has
   * priority, because a large dead letter has no headers of its own.
   *
   * @param record a record of a dead-letter log
   */
  public static Optional<DeadLetterSource> namedBy(LogRecord record) {
    return ofWriter(record.producerId()).or(() -> inHeaders(record));
  }

  private static Optional<DeadLetterSource> inHeaders(LogRecord record) {
    DeadLetterSource source =
        new DeadLetterSource(
            DeadLetter.header(record, DeadLetter.LOG).orElse(""),
            DeadLetter.header(record, DeadLetter.SUBSCRIPTION).orElse(""));
    // Headers can contain any text, but a source must yield valid subscription names.
    return source.windowEnd().getBytes(UTF_8).length > MAX_NAME_BYTES
        ? Optional.empty()
        : in(SubscriptionKind.BOOKMARK, source.bookmark()).filter(source::equals);
  }

  private static boolean isOnlyHeaders(LogRecord record) {
    return !record.payload().hasRemaining()
        && record.key() == null
        && record.headers().stream().map(Header::name).allMatch(DESCRIPTION_HEADERS::contains);
  }

  /**
   * {@return whether a subscription stores how far this source's dead letters have been replayed}
   *
   * @param name a subscription's name
   */
  public boolean isProgress(SubscriptionName name) {
    return name.kind().isReplayProgress() && equals(in(name));
  }

  /**
   * {@return whether a subscription shows a running or interrupted replay or discard of this
   * source}
   *
   * @param name a subscription's name
   */
  public boolean isUnfinishedChange(SubscriptionName name) {
    return (name.kind() == SubscriptionKind.WINDOW_END
            || name.kind() == SubscriptionKind.RESERVATION)
        && equals(in(name));
  }

  /**
   * {@return the name that reserves or marks one dead letter}
   *
   * @param kind {@link SubscriptionKind#RESERVATION} or {@link SubscriptionKind#REPLAYED}
   * @param offset the dead letter's offset in the dead-letter log
   */
  public String nameAt(SubscriptionKind kind, long offset) {
    return kind.prefix() + offset + "/" + this;
  }

  /**
   * {@return the name of a slice's producer and retention hold}
   *
   * @param slice the index of the slice
   * @param slices the group's slice count
   */
  public String writer(int slice, int slices) {
    return SubscriptionKind.HOLD.prefix() + (slices == 1 ? "" : "-" + slice) + "/" + this;
  }

  /** {@return the name of the group's bookmark} */
  public String bookmark() {
    return SubscriptionKind.BOOKMARK.prefix() + this;
  }

  /** {@return the name of the group's window end} */
  public String windowEnd() {
    return SubscriptionKind.WINDOW_END.prefix() + this;
  }

  @Override
  public String toString() {
    return log + "/" + group;
  }
}
