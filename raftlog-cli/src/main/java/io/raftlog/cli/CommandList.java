package io.raftlog.cli;

import java.util.List;
import picocli.CommandLine.Command;

/**
 * The top-level commands. picocli inspects all options of each command that it is given, which
 * slows the start, so {@link Main} gives it only the command that will run.
 */
final class CommandList {
  /** All commands, in the order of the help. */
  private static final List<Class<?>> ALL =
      List.of(
          StatusCommand.class,
          ReadCommand.class,
          TailCommand.class,
          TraceCommand.class,
          AppendCommand.class,
          LogsCommand.class,
          SubscriptionsCommand.class,
          RetentionCommand.class,
          TrimCommand.class,
          EraseCommand.class,
          MachineCommand.class,
          MembersCommand.class,
          ClientsCommand.class,
          TransferCommand.class,
          BackupCommand.class,
          RestoreCommand.class,
          ExportCommand.class,
          ImportCommand.class,
          DumpCommand.class,
          VerifyCommand.class);

  private CommandList() {}

  /**
   * Returns the command that has {@code word} as its name or alias. For any other word, returns all
   * commands, because the help and the suggestions for a misspelled command need them.
   */
  static List<Class<?>> neededFor(String word) {
    for (Class<?> type : ALL) {
      Command command = type.getAnnotation(Command.class);
      if (command.name().equals(word) || List.of(command.aliases()).contains(word)) {
        return List.of(type);
      }
    }
    return ALL;
  }
}
