package io.raftlog.internal.shared;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the commands that messages suggest, so that an operator can paste them into a shell. */
public final class SuggestedCommand {
  private SuggestedCommand() {}

  /**
   * Returns a command line with quoted operands. The options come last, unless an operand begins
   * with a dash and so must follow {@code --}.
   *
   * @param command the command and its options, such as {@code "subscriptions remove --yes"}
   */
  public static String of(String command, Object... operands) {
    List<String> texts = Stream.of(operands).map(Object::toString).toList();
    String words = texts.stream().map(text -> " " + quote(text)).collect(Collectors.joining());
    if (texts.stream().anyMatch(text -> text.startsWith("-"))) {
      return "raftlog " + command + " --" + words;
    }
    int options = command.contains(" --") ? command.indexOf(" --") : command.length();
    return "raftlog " + command.substring(0, options) + words + command.substring(options);
  }

  /** Quotes one word, such as the value of an option, if a shell needs that. */
  public static String quote(String text) {
    if (Printable.of(text).equals(text)) {
      return text.matches("[\\w./:@-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
    // Control characters cannot be printed, and a shell decodes escapes only within $'...'.
    StringBuilder quoted = new StringBuilder("$'");
    for (byte each : text.getBytes(UTF_8)) {
      boolean isPlain = each >= ' ' && each <= '~' && each != '\'' && each != '\\';
      quoted.append(isPlain ? Character.toString(each) : "\\%03o".formatted(each));
    }
    return quoted.append('\'').toString();
  }
}
