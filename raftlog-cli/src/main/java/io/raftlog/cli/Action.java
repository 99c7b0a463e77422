package io.raftlog.cli;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * The base class of all commands. picocli sets a command's fields from the arguments, and only the
 * main thread uses them.
 */
abstract class Action implements Callable<Integer> {
  @CommandLine.Spec CommandLine.Model.@Nullable CommandSpec spec;

  abstract Exit run(Terminal terminal) throws IOException, InterruptedException;

  /**
   * Prints what a command is about to do, and in which cluster. If {@code --yes} was not given,
   * fails with a usage error that contains the same text, so that nothing is changed.
   */
  static void announce(boolean yes, Cluster cluster, String consequence, Terminal terminal) {
    announce(yes, cluster.name(), consequence, terminal);
  }

  static void announce(
      boolean yes, Optional<String> cluster, String consequence, Terminal terminal) {
    String text = cluster.map(name -> "in cluster " + name + ", ").orElse("") + consequence;
    if (!yes) {
      throw new Failure(Exit.USAGE, text + ". Nothing was changed; add --yes to confirm");
    }
    terminal.note(text);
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
