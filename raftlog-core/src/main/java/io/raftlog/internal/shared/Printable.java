package io.raftlog.internal.shared;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Escapes names and other foreign text, so that they cannot split a line or control a terminal. */
public final class Printable {
  private Printable() {}

  /**
   * Escapes control characters. Uses JSON's escape sequences, so that a line of JSON keeps its
   * meaning.
   */
  public static String of(@Nullable Object value) {
    String text = String.valueOf(value);
    int first = 0;
    while (first < text.length() && !needsEscape(text.charAt(first))) {
      first++;
    }
    return first == text.length() ? text : escape(text, first);
  }

  private static String escape(String text, int from) {
    StringBuilder safe = new StringBuilder(text.length()).append(text, 0, from);
    for (int i = from; i < text.length(); i++) {
      char c = text.charAt(i);
      if (needsEscape(c)) {
        int common = "\n\r\t".indexOf(c);
        safe.append('\\')
            .append(
                common >= 0
                    ? "nrt".substring(common, common + 1)
                    : "u" + HexFormat.of().toHexDigits(c));
      } else {
        safe.append(c);
      }
    }
    return safe.toString();
  }

  private static boolean needsEscape(char c) {
    if (c >= ' ' && c <= '~') {
      return false;
    }
    int type = Character.getType(c);
    return type == Character.CONTROL
        || type == Character.FORMAT
        || type == Character.LINE_SEPARATOR
        || type == Character.PARAGRAPH_SEPARATOR;
  }
}
