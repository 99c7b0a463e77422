package io.raftlog.internal.shared;

import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where the content of a dead letter or of a replayed copy was first appended.
 *
 * <p>The headers in {@link DeadLetter} describe only the last failure and replay, and handlers may
 * forward them to new records. Where they would not yield the origin, the writer of a dead letter
 * adds {@link #HEADER}. Every version copies that header like an application's own, so a replay
 * appends the same bytes during a rolling update.
 *
 * @param log the original's log, or null if a replayed copy was too large to name its own log
 * @param offset the original's offset
 */
public record RecordOrigin(@Nullable String log, long offset) {
  /** The header that states the origin as {@code LOG/OFFSET}. */
  public static final String HEADER = "raftlog-origin";

  private static final Pattern OFFSET = Pattern.compile("[0-9]{1,18}");

  /** Returns a record's origin, or empty if the record is an original or lacks the headers. */
  public static Optional<RecordOrigin> of(LogRecord record) {
    if (DeadLetter.isReplay(record)) {
      String log = DeadLetter.header(record, DeadLetter.REPLAY_LOG).orElse(null);
      return stated(record).or(() -> inHeader(record, DeadLetter.REPLAY_OFFSET, log));
    }
    return DeadLetterSource.ofWriter(record.producerId())
        .flatMap(
            source ->
                stated(record)
                    .or(() -> ofEarlierReplay(record, source))
                    .or(() -> ofLastFailure(record, source)));
  }

  /**
   * Returns the origin in a record's replay headers, unless they name another log or consumer group
   * than {@code source}.
   */
  public static Optional<RecordOrigin> ofEarlierReplay(LogRecord record, DeadLetterSource source) {
    return isAbsentOr(record, DeadLetter.REPLAY_LOG, source.log())
            && isAbsentOr(record, DeadLetter.REPLAY_SUBSCRIPTION, source.group())
        ? inHeader(record, DeadLetter.REPLAY_OFFSET, source.log())
        : Optional.empty();
  }

  private static Optional<RecordOrigin> ofLastFailure(LogRecord record, DeadLetterSource source) {
    // A dead letter that is too large for its own headers may have those of another failure.
    return isAbsentOr(record, DeadLetter.LOG, source.log())
            && isAbsentOr(record, DeadLetter.SUBSCRIPTION, source.group())
        ? inHeader(record, DeadLetter.OFFSET, source.log())
        : Optional.empty();
  }

  private static boolean isAbsentOr(LogRecord record, String header, String value) {
    return DeadLetter.header(record, header).map(value::equals).orElse(true);
  }

  private static Optional<RecordOrigin> stated(LogRecord record) {
    String text = DeadLetter.header(record, HEADER).orElse("");
    int slash = text.lastIndexOf('/');
    return slash < 1
        ? Optional.empty()
        : parse(text.substring(0, slash), text.substring(slash + 1));
  }

  private static Optional<RecordOrigin> inHeader(
      LogRecord record, String offsetHeader, @Nullable String log) {
    return DeadLetter.header(record, offsetHeader).flatMap(offset -> parse(log, offset));
  }

  private static Optional<RecordOrigin> parse(@Nullable String log, String offset) {
    return OFFSET.matcher(offset).matches()
        ? Optional.of(new RecordOrigin(log, Long.parseLong(offset)))
        : Optional.empty();
  }

  /** Returns the value of {@link #HEADER}. */
  @Override
  public String toString() {
    return log + "/" + offset;
  }
}
