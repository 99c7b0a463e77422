package io.raftlog.spring.internal.properties;

import io.raftlog.spring.RaftLogProperties;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.support.GenericConversionService;
import org.springframework.util.Assert;
import org.springframework.util.unit.DataSize;

/** Parses the property values that Spring cannot convert itself: sizes, retentions and members. */
final class PropertyValues {
  private static final Pattern SIZE = Pattern.compile("([0-9]+(?:\\.[0-9]+)?) *(?:([KMGT])I?)?B?");

  private PropertyValues() {}

  static ConversionService conversions() {
    GenericConversionService conversions = new GenericConversionService();
    conversions.addConverter(String.class, DataSize.class, PropertyValues::size);
    conversions.addConverter(
        String.class, RaftLogProperties.Log.Retention.class, PropertyValues::retention);
    return conversions;
  }

  /** Parses a size such as 500MB or 1.5G. All units are powers of 1,024, as in Spring. */
  private static DataSize size(String text) {
    Matcher parts = SIZE.matcher(text.strip().toUpperCase(Locale.ROOT));
    String notASize = "\"" + text + "\" is not a size such as 500MB, 10GiB or 1.5G";
    Assert.isTrue(parts.matches(), notASize);
    int power = parts.group(2) == null ? 0 : "KMGT".indexOf(parts.group(2)) + 1;
    Assert.isTrue(power > 0 || !parts.group(1).contains("."), notASize);
    BigDecimal bytes = new BigDecimal(parts.group(1)).multiply(BigDecimal.valueOf(1024).pow(power));
    return DataSize.ofBytes(bytes.toBigInteger().longValueExact());
  }

  private static RaftLogProperties.Log.Retention retention(String keyword) {
    return switch (keyword.strip().toLowerCase(Locale.ROOT)) {
      case "forever" -> Retentions.FOREVER;
      case "needed" -> Retentions.NEEDED;
      default ->
          throw new IllegalArgumentException(
              "a retention must be forever or needed, or have options such as retention.age=7d, but was \"%s\""
                  .formatted(keyword));
    };
  }

  /**
   * Rejects retention values that are probably mistakes, and would delete more records than
   * intended.
   *
   * @param option the last element of the property's name, in Spring's uniform form
   */
  static void checkRetention(String property, String option, String value) {
    if (option.equals("age")) {
      Assert.isTrue(
          !value.matches("[0-9]+M"),
          "%s is \"%s\", which Spring reads as minutes; write months as days, such as 180d, and minutes with m"
              .formatted(property, value));
      Assert.isTrue(
          !value.equalsIgnoreCase("forever"),
          "%s is \"%s\", which is not a duration; write retention=forever, without an age"
              .formatted(property, value));
    } else if (option.endsWith("bytes")) {
      Assert.isTrue(
          !isSmallUnitlessSize(value),
          "%s is \"%s\", which means bytes, so almost all records could be trimmed; add a unit, such as MB or GB, or B if bytes are intended"
              .formatted(property, value));
    }
  }

  /**
   * Returns whether a size has no unit and is positive but below 1 MiB, which suggests that the
   * unit was forgotten.
   */
  private static boolean isSmallUnitlessSize(String value) {
    return value.matches("0*[1-9][0-9]{0,6}")
        && Long.parseLong(value) < DataSize.ofMegabytes(1).toBytes();
  }

  /** Parses {@code a=host:port,b=host:port}, or one member per line. */
  static Map<String, String> members(String text) {
    Map<String, String> members = new LinkedHashMap<>();
    for (String entry :
        text.isBlank() ? new String[0] : text.strip().split("\\s*[,\\r\\n]\\s*", -1)) {
      String[] parts = entry.split("=", 2);
      Assert.isTrue(
          parts.length == 2 && !parts[0].isBlank() && !parts[1].isBlank(),
          "raftlog.members: a member must be id=host:port, but was \"%s\"".formatted(entry));
      String other = members.put(parts[0].strip(), parts[1].strip());
      Assert.isNull(other, "raftlog.members has \"" + parts[0].strip() + "\" twice");
    }
    return members;
  }
}
