package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.Words;
import io.raftlog.internal.backup.folder.Point;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** Parses and formats numbers, times and sizes. */
final class Values {
  static final String TIME_FORMATS =
      "a date such as 2026-01-31 (midnight UTC), or a time with its UTC offset, such as 2026-01-31T12:00Z or 2026-01-31T13:00+01:00";

  /** A time as JSON has it. Thirteen digits cover the years 2001 to 2286, and exclude seconds. */
  static final String EPOCH_MILLIS = "[1-9][0-9]{12}";

  /** A whole number, with or without the thousands separators that the console prints. */
  private static final String COUNT = "([1-9][0-9]{0,2}(?:,[0-9]{3}){1,6}|[0-9]+)";

  private static final Pattern DURATION_PART =
      Pattern.compile(COUNT + " *((?:millisecond|second|minute|hour|day|week)s?|min|ms|[smhdw]) *");

  /** Also matches the format of {@link Duration#toString}, which appears in exception messages. */
  private static final Pattern DURATION =
      Pattern.compile("(?:" + DURATION_PART + "){1,6}|PT[0-9.HMS]+");

  private static final Pattern SIZE = Pattern.compile("([0-9]+(?:\\.[0-9]+)?) *([KMGTPE])I?B?");
  private static final Pattern BYTE_COUNT =
      Pattern.compile("[0-9]+|" + COUNT + "(?:\\.0)? *B(?:YTES?)?");
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  private Values() {}

  static long nonNegativeLong(String text) {
    if (!text.matches("[0-9]{1,18}")) {
      throw new TypeConversionException(
          "'%s' is not a non-negative integer of at most 18 digits".formatted(text));
    }
    return Long.parseLong(text);
  }

  /** Parses a duration in any form that raftlog prints, such as 1h30m, "36 hours" or PT30S. */
  static Duration duration(String text) {
    String stripped = text.strip();
    String problem = "'%s' is not a duration such as 500ms, 10s, 1h30m, 7d or 2w".formatted(text);
    if (!DURATION.matcher(stripped).matches()) {
      throw new TypeConversionException(problem);
    }
    try {
      Duration sum =
          stripped.startsWith("PT")
              ? Duration.parse(stripped)
              : DURATION_PART
                  .matcher(stripped)
                  .results()
                  .map(Values::durationPart)
                  .reduce(Duration.ZERO, Duration::plus);
      // Requests carry milliseconds, so reject a duration that would overflow there.
      return Duration.ofMillis(sum.toMillis());
    } catch (ArithmeticException | NumberFormatException e) {
      throw new TypeConversionException("the duration '%s' is too long".formatted(text));
    } catch (DateTimeException e) {
      throw new TypeConversionException(problem);
    }
  }

  private static Duration durationPart(MatchResult parts) {
    long count = Long.parseLong(parts.group(1).replace(",", ""));
    String unit = parts.group(2);
    return switch (unit.charAt(0)) {
      case 's' -> Duration.ofSeconds(count);
      case 'm' -> unit.matches("ms|milli.*") ? Duration.ofMillis(count) : Duration.ofMinutes(count);
      case 'h' -> Duration.ofHours(count);
      case 'w' -> Duration.ofDays(count).multipliedBy(7);
      default -> Duration.ofDays(count);
    };
  }

  /**
   * Formats a duration so that {@link #duration} can parse it, in the largest unit that divides it.
   */
  static String text(Duration duration) {
    for (String unit : List.of("d", "h", "m", "s")) {
      long millis = duration("1" + unit).toMillis();
      if (duration.toMillis() % millis == 0) {
        return duration.toMillis() / millis + unit;
      }
    }
    return duration.toMillis() + "ms";
  }

  /** Spells out a duration, so that nobody mistakes 1m for a month. */
  static String words(Duration duration) {
    for (String unit : List.of("day", "hour", "minute", "second")) {
      long millis = duration("1" + unit.charAt(0)).toMillis();
      if (duration.toMillis() % millis == 0) {
        return Words.count(duration.toMillis() / millis, unit);
      }
    }
    return Words.count(duration.toMillis(), "millisecond");
  }

  /** Formats a duration in its two largest units, such as 1h30m. */
  static String age(long millis) {
    Duration age = Duration.ofMillis(millis);
    if (age.toDays() > 0) {
      return age.toDays() + "d" + age.toHoursPart() + "h";
    }
    if (age.toHours() > 0) {
      return age.toHours() + "h" + age.toMinutesPart() + "m";
    }
    return (age.toMinutes() > 0 ? age.toMinutes() + "m" : "") + age.toSecondsPart() + "s";
  }

  /**
   * Parses an age, a date, which means midnight UTC, or a time in any form that raftlog prints. A
   * time needs its UTC offset, because the operator, this process and a date could otherwise each
   * imply another time zone.
   */
  static Instant instant(String text) {
    String stripped = text.strip();
    Matcher point = Point.NAME.matcher(stripped);
    try {
      if (isAge(text)) {
        return Instant.now().minus(duration(withoutAgo(text)));
      }
      if (point.matches() || stripped.matches(EPOCH_MILLIS)) {
        return Instant.ofEpochMilli(Long.parseLong(point.matches() ? point.group(2) : stripped));
      }
      return text.contains(":")
          ? OffsetDateTime.parse(stripped.replaceFirst(" ", "T").replace(" ", "")).toInstant()
          : LocalDate.parse(stripped).atStartOfDay(ZoneOffset.UTC).toInstant();
    } catch (DateTimeException e) {
      throw new TypeConversionException(
          "'%s' is neither an age such as 1h30m nor %s".formatted(text, TIME_FORMATS));
    }
  }

  /** Whether a text is an age, which means another time whenever it is parsed. */
  static boolean isAge(String text) {
    return DURATION.matcher(withoutAgo(text)).matches();
  }

  static String withoutAgo(String age) {
    return age.strip().replaceFirst(" ago$", "");
  }

  /**
   * Parses a size, as raftlog prints it or as the Spring Boot starter accepts it. All units are
   * powers of 1,024.
   */
  static long bytes(String text) {
    String size = text.strip().toUpperCase(Locale.ROOT);
    Matcher parts = SIZE.matcher(size);
    BigInteger bytes = null;
    if (parts.matches()) {
      long unit = 1024L << (10 * "KMGTPE".indexOf(parts.group(2)));
      bytes = new BigDecimal(parts.group(1)).multiply(BigDecimal.valueOf(unit)).toBigInteger();
    } else if (BYTE_COUNT.matcher(size).matches()) {
      bytes = new BigInteger(size.replace(".0", "").replaceAll("[^0-9]", ""));
    }
    if (bytes == null || bytes.bitLength() >= Long.SIZE) {
      throw new Failure(
          Exit.USAGE, "'%s' is not a size such as 500MB, 10GiB or 1.5G".formatted(text));
    }
    return bytes.longValue();
  }

  /** Whether a size is a small number without a unit, such as a 50 that was meant as 50 GiB. */
  private static boolean lacksUnit(String size) {
    return size.strip().matches("[0-9]+") && bytes(size) > 0 && bytes(size) < 1 << 20;
  }

  /**
   * Parses a retention size. Rejects a small number without a unit, because a size that was
   * mistakenly given in bytes would delete records.
   */
  static long limit(String option, String size) {
    if (lacksUnit(size)) {
      String number = size.strip();
      throw new Failure(
          Exit.USAGE,
          "%s %s has no unit; write %sGiB or %sMiB, or %sB if you mean bytes"
              .formatted(option, number, number, number, number));
    }
    return bytes(size);
  }

  /** Parses an offset, and reports an invalid offset as a usage error. */
  static long offset(String text) {
    try {
      return nonNegativeLong(text);
    } catch (TypeConversionException e) {
      throw new Failure(Exit.USAGE, "the offset " + e.getMessage());
    }
  }

  static String time(long epochMillis) {
    return TIME.format(Instant.ofEpochMilli(epochMillis));
  }
}
