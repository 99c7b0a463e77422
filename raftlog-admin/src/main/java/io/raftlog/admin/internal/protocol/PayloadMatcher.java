package io.raftlog.admin.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides whether a payload contains a search text, for the console and the command line.
 * Immutable.
 *
 * <p>A literal occurrence always matches, in the payload or in its {@linkplain PrintedBytes printed
 * form}. A payload that begins like JSON is also compared without the white space between its
 * tokens and with its escapes decoded, because the console indents JSON and serializers escape
 * different characters. The time is linear in the payload's length.
 */
public final class PayloadMatcher {
  private static final Pattern JSON_START = Pattern.compile("\\s*+[{\\[\"]");
  private static final String ESCAPE_NAMES = "\"\\/bfnrt";
  private static final String ESCAPE_VALUES = "\"\\/\b\f\n\r\t";

  /** Marks a character as the content of a JSON string, so that it never equals JSON syntax. */
  private static final int IN_STRING = 1 << Character.SIZE;

  private final Needle literal;
  private final boolean mayBePrinted;
  private final List<Needle> jsonForms;

  public PayloadMatcher(String text) {
    literal = new Needle(text.chars().toArray());
    mayBePrinted = text.contains("\\") || text.startsWith(PrintedBytes.BASE64);
    // The text may be JSON that begins outside or inside a string, or a string's decoded content.
    jsonForms =
        Stream.of(
                normalize(text, false),
                normalize(text, true),
                text.chars().map(c -> c | IN_STRING).toArray())
            .filter(symbols -> symbols.length > 0)
            .map(Needle::new)
            .toList();
  }

  public boolean matches(byte[] payload) {
    String text = new String(payload, UTF_8);
    if (occursLiterallyIn(text)
        || (mayBePrinted
            && occursLiterallyIn(PrintedBytes.value(Bytes.of(ByteBuffer.wrap(payload)))))) {
      return true;
    }
    if (!JSON_START.matcher(text).lookingAt()) {
      return false;
    }
    int[] symbols = normalize(text, false);
    return jsonForms.stream().anyMatch(form -> form.occursIn(i -> symbols[i], symbols.length));
  }

  private boolean occursLiterallyIn(String text) {
    return literal.occursIn(text::charAt, text.length());
  }

  /** Removes the layout from a fragment of JSON, and decodes and marks the content of strings. */
  private static int[] normalize(String json, boolean startsInString) {
    int[] symbols = new int[json.length()];
    int count = 0;
    boolean isInString = startsInString;
    for (int next = 0; next < json.length(); ) {
      int c = json.charAt(next++);
      if (c == '"') {
        isInString = !isInString;
        symbols[count++] = c;
      } else if (isInString) {
        int decoded = c == '\\' ? decodeEscape(json, next) : -1;
        if (decoded >= 0) {
          c = decoded;
          next += json.charAt(next) == 'u' ? 5 : 1;
        }
        symbols[count++] = c | IN_STRING;
      } else if (!Character.isWhitespace(c)
          || (count > 0
              && next < json.length()
              && areWordParts(symbols[count - 1], json.charAt(next)))) {
        symbols[count++] = c;
      }
    }
    return Arrays.copyOf(symbols, count);
  }

  /** White space between two words is not layout: "47 11" must not match 4711. */
  private static boolean areWordParts(int before, int after) {
    return Character.isLetterOrDigit(before) && Character.isLetterOrDigit(after);
  }

  /** Decodes the escape whose backslash precedes {@code index}, or returns -1 if it is invalid. */
  private static int decodeEscape(String json, int index) {
    if (json.startsWith("u", index)) {
      for (int i = index + 1; i < index + 5; i++) {
        if (i == json.length() || !HexFormat.isHexDigit(json.charAt(i))) {
          return -1;
        }
      }
      return HexFormat.fromHexDigits(json, index + 1, index + 5);
    }
    int name = index < json.length() ? ESCAPE_NAMES.indexOf(json.charAt(index)) : -1;
    return name < 0 ? -1 : ESCAPE_VALUES.charAt(name);
  }

  /** A Knuth-Morris-Pratt search. {@link String#contains} is quadratic for repetitive text. */
  private static final class Needle {
    private final int[] symbols;

    /** For each length of a partial match, the length of the next shorter partial match. */
    private final int[] fallback;

    Needle(int[] symbols) {
      this.symbols = symbols;
      fallback = new int[symbols.length + 1];
      for (int i = 1; i < symbols.length; i++) {
        fallback[i + 1] = extend(fallback[i], symbols[i]);
      }
    }

    boolean occursIn(IntUnaryOperator symbolAt, int length) {
      int matched = 0;
      for (int i = 0; i < length && matched < symbols.length; i++) {
        matched = extend(matched, symbolAt.applyAsInt(i));
      }
      return matched == symbols.length;
    }

    private int extend(int matched, int symbol) {
      while (matched > 0 && symbols[matched] != symbol) {
        matched = fallback[matched];
      }
      return symbols[matched] == symbol ? matched + 1 : 0;
    }
  }
}
