package io.raftlog.admin.internal.protocol;

import java.util.List;
import java.util.Locale;

/** Formats values for the messages that the endpoint and the command line share. */
public final class Words {
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

  private Words() {}

  public static String size(long bytes) {
    int unit = (63 - Long.numberOfLeadingZeros(bytes | 1)) / 10;
    return String.format(Locale.ROOT, "%.1f %s", bytes / Math.pow(1024, unit), UNITS.get(unit));
  }

  public static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  public static String subscription(String log, String name) {
    return "subscription \"%s\" on log \"%s\"".formatted(name, log);
  }

  /** Formats a constant as lower-case words. */
  public static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
