package io.raftlog.internal.shared.deadletters;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.DeadLetter;
import io.raftlog.Header;
import io.raftlog.LogRecord;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The log and the consumer group in which a record failed. This type defines which records are dead
 * letters, and builds and parses the reserved names in a dead-letter log. Logs store these names,
 * so they never change.
 *
 * @param log the source log
 * @param group the consumer group
 */
public record DeadLetterSource(String log, String group) {
  private static final int MAX_NAME_BYTES = 255;

  private static final Set<String> DESCRIPTION_HEADERS =
      Set.of(DeadLetter.LOG, DeadLetter.SUBSCRIPTION, DeadLetter.OFFSET, DeadLetter.EXCEPTION);

  /** The kinds of reserved names. Each name ends with {@code LOG/GROUP}. */
  public enum Name {
    /**
     * The producer id with which a slice writes dead letters. It also names the slice's retention
     * hold, a subscription that exists while a dead letter is being written.
     */
    WRITER("dead-letters", "(?:-[0-9]+)?/"),
    /** The subscription before whose offset the group has no pending dead letter. */
    BOOKMARK("replay/", ""),
    /** The subscription that stores the end of the range that is being replayed or discarded. */
    WINDOW_END("replay-end/", ""),
    /** The subscription that reserves one dead letter while it is being replayed or discarded. */
    RESERVATION("replay-end/@", "[0-9]{1,18}/"),
    /** The subscription that marks one dead letter after the bookmark as replayed or discarded. */
    MARK("replay/@", "[0-9]{1,18}/");

    private final String prefix;
    private final Pattern pattern;

    Name(String prefix, String number) {
      this.prefix = prefix;
      this.pattern = Pattern.compile("(?s)" + prefix + number + "([^@/][^/]*)/(.+)");
    }

    /**
     * {@return the source in a name of this kind, or empty for any other name}
     *
     * @param name a subscription's name or a producer id
     */
    public Optional<DeadLetterSource> parse(String name) {
      // A quota check parses every name of a log, and few names have the prefix.
      if (!name.startsWith(prefix)) {
        return Optional.empty();
      }
      Matcher parts = pattern.matcher(name);
      return parts.matches()
          ? Optional.of(new DeadLetterSource(parts.group(1), parts.group(2)))
          : Optional.empty();
    }

    /**
     * {@return whether a name is of this kind}
     *
     * @param name a subscription's name or a producer id
     */
    public boolean matches(String name) {
      return pattern.matcher(name).matches();
    }

    /**
     * {@return the name of a dead letter's reservation or mark}
     *
     * @param source the source of the dead letter
     * @param offset its offset in the dead-letter log
     */
    public String at(DeadLetterSource source, long offset) {
      return prefix + offset + "/" + source;
    }

    /**
     * {@return the offset in the name of a reservation or mark}
     *
     * @param name a result of {@link #at}
     */
    public long offsetIn(String name) {
      return Long.parseLong(name, prefix.length(), name.indexOf('/', prefix.length()), 10);
    }
  }

  /**
   * Rejects a consumer group that has a reserved name. The status and the metrics would omit such a
   * group, and raftlog could move or remove its offset, as it does with bookmarks and holds.
   *
   * @param group the name of a consumer group
   * @throws IllegalArgumentException if the name is reserved
   */
  public static void checkGroupName(String group) {
    if (Arrays.stream(Name.values()).anyMatch(kind -> kind.matches(group))) {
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
    return Name.WRITER.parse(record.producerId()).or(() -> inHeaders(record));
  }

  private static Optional<DeadLetterSource> inHeaders(LogRecord record) {
    DeadLetterSource source =
        new DeadLetterSource(
            DeadLetter.header(record, DeadLetter.LOG).orElse(""),
            DeadLetter.header(record, DeadLetter.SUBSCRIPTION).orElse(""));
    // Headers can contain any text, but a source must yield valid subscription names.
    return source.windowEnd().getBytes(UTF_8).length > MAX_NAME_BYTES
        ? Optional.empty()
        : Name.BOOKMARK.parse(source.bookmark()).filter(source::equals);
  }

  private static boolean isOnlyHeaders(LogRecord record) {
    return !record.payload().hasRemaining()
        && record.key() == null
        && record.headers().stream().map(Header::name).allMatch(DESCRIPTION_HEADERS::contains);
  }

  /**
   * {@return the source of a bookmark, window end, reservation or mark, or else empty}
   *
   * @param subscription a subscription's name
   */
  public static Optional<DeadLetterSource> ofProgress(String subscription) {
    return Name.BOOKMARK
        .parse(subscription)
        .or(() -> Name.MARK.parse(subscription))
        .or(() -> ofUnfinished(subscription));
  }

  private static Optional<DeadLetterSource> ofUnfinished(String subscription) {
    return Name.WINDOW_END.parse(subscription).or(() -> Name.RESERVATION.parse(subscription));
  }

  /**
   * {@return whether a subscription shows a running or interrupted replay or discard of this
   * source}
   *
   * @param subscription a subscription's name
   */
  public boolean isUnfinishedChange(String subscription) {
    return ofUnfinished(subscription).filter(this::equals).isPresent();
  }

  /**
   * {@return the name of a slice's producer and retention hold}
   *
   * @param slice the index of the slice
   * @param slices the group's slice count
   */
  public String writer(int slice, int slices) {
    return Name.WRITER.prefix + (slices == 1 ? "" : "-" + slice) + "/" + this;
  }

  /** {@return the name of the group's bookmark} */
  public String bookmark() {
    return Name.BOOKMARK.prefix + this;
  }

  /** {@return the name of the group's window end} */
  public String windowEnd() {
    return Name.WINDOW_END.prefix + this;
  }

  @Override
  public String toString() {
    return log + "/" + group;
  }
}
