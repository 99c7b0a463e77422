package io.raftlog.cli;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** A command. picocli sets its fields; the main thread owns them. */
abstract class Action implements Callable<Integer> {
  @CommandLine.Spec CommandLine.Model.@Nullable CommandSpec spec;

  abstract Exit run(Terminal terminal) throws IOException, InterruptedException;

  static void confirm(boolean yes, String consequence) {
    if (!yes) {
      throw new Failure(Exit.USAGE, "%s; add --yes to confirm".formatted(consequence));
    }
  }

  /** Prints what a command will do. Without {@code --yes}, ends the command instead. */
  static void announce(boolean yes, String consequence, Terminal terminal) {
    confirm(yes, consequence + ". Nothing was changed");
    terminal.note(consequence);
  }

  @Override
  public final Integer call() throws IOException, InterruptedException {
    Terminal terminal = ((Main) Objects.requireNonNull(spec).root().userObject()).terminal;
    try {
      return run(terminal).code;
    } finally {
      terminal.flush();
    }
  }
}
