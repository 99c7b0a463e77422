package io.raftlog.cli;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import picocli.CommandLine;

/**
 * Moves a subcommand directly after its command, where picocli expects it. This lets options
 * precede the subcommand, as in {@code logs --keep-for 7d create orders}, and connection options
 * precede the command. If the arguments name no subcommand, the command's first subcommand is
 * inserted as the default.
 */
final class SubcommandOrder {
  private SubcommandOrder() {}

  /**
   * Returns the word that stands in the command's place. Returns an empty string if there is none,
   * or if {@code --version} precedes it and the root command therefore responds.
   */
  static String commandWord(CommandLine root, String... args) {
    List<String> words = List.of(args);
    int at = commandIndex(root, words);
    return at < words.size() && !words.subList(0, at).contains("--version") ? words.get(at) : "";
  }

  static String[] normalize(CommandLine root, String... args) {
    List<String> words = new ArrayList<>(List.of(args));
    int at = commandIndex(root, words);
    CommandLine command = at < words.size() ? root.getSubcommands().get(words.get(at)) : null;
    if (command == null) {
      return args;
    }
    List<String> leading = words.subList(0, at);
    if (!leading.contains("--version")) {
      words.add(0, words.remove(at));
      at = 0;
    }
    if (command.getSubcommands().isEmpty()) {
      return words.toArray(String[]::new);
    }
    int subcommand = nextOperand(words, at + 1, command.getSubcommands().values());
    if (subcommand < words.size()) {
      words.add(at + 1, words.remove(subcommand));
    } else if (!words.contains("--help") && !words.contains("-h")) {
      words.add(at + 1, command.getSubcommands().keySet().iterator().next());
    }
    return words.toArray(String[]::new);
  }

  private static int commandIndex(CommandLine root, List<String> words) {
    return words.isEmpty() || !words.get(0).startsWith("-")
        ? 0
        : nextOperand(words, 0, List.of(root, new CommandLine(new Connection())));
  }

  /**
   * Returns the index of the first word from {@code from} on that is neither an option nor an
   * option's value. The option definitions of {@code commands} tell which options have a value.
   */
  private static int nextOperand(List<String> words, int from, Collection<CommandLine> commands) {
    int at = from;
    while (at < words.size() && words.get(at).startsWith("-")) {
      String word = words.get(at);
      boolean hasValue =
          commands.stream()
              .map(command -> command.getCommandSpec().optionsMap().get(word))
              .anyMatch(option -> option != null && option.arity().min() > 0);
      at += hasValue ? 2 : 1;
    }
    return at;
  }
}
