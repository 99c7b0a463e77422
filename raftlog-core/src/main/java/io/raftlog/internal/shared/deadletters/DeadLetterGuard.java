package io.raftlog.internal.shared.deadletters;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes and reads the header {@code raftlog-guard}. A dead letter has this header if its consumer
 * group's database decides whether a replayed copy is needed, so that a replay need not infer that
 * from the group's seeks. All versions pass the header on to the dead letter's copies.
 *
 * @param id identifies the source log's formation and the consumer group
 */
public record DeadLetterGuard(UUID id) {
  /** The value is {@code ID/ORIGIN/LETTER}, with a decimal origin and a hexadecimal letter. */
  public static final String HEADER = "raftlog-guard";

  private static final int ID_CHARS = 36;
  private static final Pattern VALUE =
      Pattern.compile("([0-9a-f-]{36})/([0-9]{1,18})/([0-9a-f]{1,16})");

  /** An external store that guards its group's dead letters. */
  public interface Store {
    /** Does not block. */
    DeadLetterGuard guard();
  }

  /**
   * The contents of the header.
   *
   * @param origin the offset of the original record
   * @param letter a random id of the dead letter, which all of its copies share
   */
  public record Value(long origin, long letter) {}

  public static DeadLetterGuard of(UUID formation, String log, String group) {
    return new DeadLetterGuard(
        UUID.nameUUIDFromBytes((formation + "/" + log + "/" + group).getBytes(UTF_8)));
  }

  /** Returns the header for a failed record's dead letter, or empty for an unguarded copy. */
  public Optional<String> headerFor(LogRecord failed, long letter) {
    // A copy passes on its id, because its origin is an offset in the formation that the id names.
    Optional<String> prefix =
        DeadLetter.isReplay(failed)
            ? ofCopy(failed)
                .map(value -> textOf(failed).substring(0, ID_CHARS) + "/" + value.origin)
            : Optional.of(id + "/" + failed.offset());
    return prefix.map(text -> text + "/" + Long.toHexString(letter));
  }

  /**
   * Returns the header of a replayed copy that this group has received. The header may come from an
   * earlier formation of the log; see {@link #isOwn}. Returns empty for any other record, and for
   * another group's dead letter that was replayed to all groups.
   */
  public Optional<Value> ofCopy(LogRecord record) {
    boolean isForOneGroup = DeadLetter.isReplayForOtherGroup(record, "");
    return isForOneGroup || (DeadLetter.isReplay(record) && isOwn(record))
        ? read(record)
        : Optional.empty();
  }

  /** Whether a dead letter or a copy has the header of this group and this formation of the log. */
  public boolean isOwn(LogRecord record) {
    return textOf(record).startsWith(id + "/");
  }

  private static String textOf(LogRecord record) {
    return DeadLetter.header(record, HEADER).orElse("");
  }

  /** Reads the header of a dead letter or a copy, whichever group and formation it names. */
  public static Optional<Value> read(LogRecord record) {
    Matcher parts = VALUE.matcher(textOf(record));
    return parts.matches()
        ? Optional.of(
            new Value(Long.parseLong(parts.group(2)), Long.parseUnsignedLong(parts.group(3), 16)))
        : Optional.empty();
  }
}
