package io.raftlog.cli;

import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "tail", description = "Print the last records of a log, or follow it with -f.")
final class TailCommand extends RecordsCommand {
  @Option(
      names = {"-n", "--last"},
      paramLabel = "COUNT",
      description = "Begin this many offsets before the end. Default: 10.")
  long last = 10;

  @Override
  Exit run(Terminal terminal) throws IOException, InterruptedException {
    return print(
        records().with("last", last), follow ? Long.MAX_VALUE : last, Long.MAX_VALUE, terminal);
  }
}
