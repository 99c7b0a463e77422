package io.raftlog.spring.internal.payloads;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a number that its field would round or truncate. Jackson itself rejects an overflow, and
 * is configured to reject every decimal for a whole type, so this check lets 12.00 pass as 12.
 */
enum NumberCheck {
  BOOLEAN(0, 0),
  BYTE(0, 0),
  WHOLE(0, 0),
  FLOAT(7, 10),
  DOUBLE(15, 19),
  NONE(Integer.MAX_VALUE, Integer.MAX_VALUE);

  static final String INEXACT =
      "the field cannot hold the stored number exactly; declare it with the type that wrote the number, or as BigDecimal";

  /** Jackson's default limit for a number's text, which an exponent would otherwise evade. */
  private static final int MAX_DIGITS = 1000;

  final int safeWholeLength; // Numbers of at most this many characters need no check.
  final int safeDecimalLength;

  NumberCheck(int safeWholeLength, int safeDecimalLength) {
    this.safeWholeLength = safeWholeLength;
    this.safeDecimalLength = safeDecimalLength;
  }

  static NumberCheck of(Class<?> type) {
    return switch (type.getSimpleName()) {
      case "boolean", "Boolean" -> BOOLEAN;
      case "byte", "Byte" -> BYTE;
      case "short", "Short", "int", "Integer", "long", "Long", "BigInteger" -> WHOLE;
      case "AtomicInteger", "AtomicLong" -> WHOLE;
      case "float", "Float" -> FLOAT;
      case "double", "Double" -> DOUBLE;
      default -> NONE;
    };
  }

  /** Returns the whole number to read instead of a decimal, or null to read the text as it is. */
  @Nullable BigInteger apply(String text, boolean isDecimal) {
    if (this == FLOAT || this == DOUBLE) {
      // An unchanged float is written with up to 9 digits, and a double with up to 18.
      if (!isDecimal || digitsOf(text) >= safeDecimalLength) {
        require(keepsDigits(text));
      }
      return null;
    }
    BigDecimal number = new BigDecimal(text).stripTrailingZeros();
    require(number.scale() <= 0 && number.scale() > -MAX_DIGITS);
    require(this != BYTE || number.intValue() <= Byte.MAX_VALUE);
    require(this != BOOLEAN || text.equals("0") || text.equals("1"));
    return isDecimal ? number.toBigInteger() : null;
  }

  /** Counts the significant digits. A lowercase exponent counts too, which only adds a check. */
  private static int digitsOf(String text) {
    int start = 0;
    while (start < text.length() && text.charAt(start) <= '0') {
      start++; // Skips the sign, and the leading zeros with their point.
    }
    int end = text.indexOf('E') < 0 ? text.length() : text.indexOf('E');
    return end - start - (text.indexOf('.', start) < 0 ? 0 : 1);
  }

  /** Whether the parsed number differs by less than one unit of the text's last digit. */
  private boolean keepsDigits(String text) {
    double value = this == FLOAT ? Float.parseFloat(text) : Double.parseDouble(text);
    BigDecimal given = new BigDecimal(text).stripTrailingZeros();
    return Double.isFinite(value)
        && Stream.of(RoundingMode.FLOOR, RoundingMode.CEILING)
            .map(mode -> new BigDecimal(value, new MathContext(given.precision(), mode)))
            .anyMatch(rounded -> rounded.compareTo(given) == 0);
  }

  private static void require(boolean isExact) {
    if (!isExact) {
      throw new RejectionException(INEXACT);
    }
  }
}
