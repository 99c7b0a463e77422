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
    StringBuilder safe = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (Character.getType(c)) {
        case Character.CONTROL,
            Character.FORMAT,
            Character.LINE_SEPARATOR,
            Character.PARAGRAPH_SEPARATOR -> {
          int common = "\n\r\t".indexOf(c);
          safe.append('\\')
              .append(
                  common >= 0
                      ? "nrt".substring(common, common + 1)
                      : "u" + HexFormat.of().toHexDigits(c));
        }
        default -> safe.append(c);
      }
    }
    return safe.toString();
  }
}
