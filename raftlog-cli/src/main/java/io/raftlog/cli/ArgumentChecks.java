package io.raftlog.cli;

import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Rejects the arguments that picocli accepts, although the operator cannot have meant them. */
final class ArgumentChecks {
  private ArgumentChecks() {}

  static void check(ParseResult parsed) {
    for (ParseResult level = parsed; level != null; level = level.subcommand()) {
      CommandLine command = level.commandSpec().commandLine();
      // picocli ignores unmatched arguments if it has found the help option, which it also finds at
      // the start of a text such as "-hot water".
      if (!level.unmatched().isEmpty()) {
        throw new UnmatchedArgumentException(command, level.unmatched());
      }
      for (OptionSpec option : level.matchedOptions()) {
        checkValues(command, option, parsed.originalArgs());
      }
    }
  }

  /**
   * Accepts a value that looks like an option only after an equals sign. Otherwise {@code --key
   * $EMPTY --raw} would use the second option as the key.
   */
  private static void checkValues(CommandLine command, OptionSpec option, List<String> args) {
    for (String value : option.originalStringValues()) {
      if (looksLikeOption(command.getCommandSpec(), value)
          && Stream.of(option.names()).noneMatch(name -> args.contains(name + "=" + value))) {
        throw new ParameterException(
            command,
            "%1$s is followed by an option instead of its value. If that is the value, write %1$s=VALUE"
                .formatted(option.longestName()));
      }
    }
  }

  private static boolean looksLikeOption(CommandSpec command, String word) {
    return command.optionsMap().containsKey(word.split("=", 2)[0])
        || (word.length() > 2
            && word.startsWith("-")
            && command.posixOptionsMap().containsKey(word.charAt(1)));
  }
}
