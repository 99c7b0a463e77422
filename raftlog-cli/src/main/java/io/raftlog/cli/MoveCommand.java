package io.raftlog.cli;

import io.raftlog.admin.internal.advice.Move;
import io.raftlog.admin.internal.protocol.MovePreview;
import io.raftlog.admin.internal.protocol.NodeView;
import java.io.IOException;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** A subcommand that moves a subscription to a place in its log. */
abstract class MoveCommand extends GroupCommand {
  @Parameters(
      index = "2",
      paramLabel = "PLACE",
      description = "The target: " + Place.ACCEPTED_FORMATS + ".")
  String target = "";

  abstract Move move();

  /** Describes the result of a move to an offset. */
  abstract String result(long offset);

  @Override
  final Exit run(Terminal terminal) throws IOException {
    Cluster cluster = connection.open(terminal);
    Place place = Place.find(cluster, log, target);
    MovePreview preview = move().preview(place.log(), name, place.offset(), place.interpretation());
    announce(yes, cluster, preview.text(), terminal);
    long to = preview.offset();
    NodeView.Done done =
        post(
            cluster, query().with("offset", to).with("earliest", target.equals("start")), terminal);
    terminal.text(result(Objects.requireNonNullElse(done.offset(), to)));
    return Exit.OK;
  }

  @Command(
      name = "rewind",
      description = "Deliver the records from a place on again, and skip none. Requires --yes.")
  static final class Rewind extends MoveCommand {
    @Override
    Move move() {
      return Move.REWIND;
    }

    @Override
    String result(long offset) {
      return "The group receives all records from offset %s on.".formatted(offset);
    }
  }

  @Command(
      name = "seek",
      description =
          "Move all slices of a subscription to one offset, even forwards. Requires --yes.")
  static final class Seek extends MoveCommand {
    @Override
    Move move() {
      return Move.SEEK;
    }

    @Override
    String result(long offset) {
      return "The committed offset is now %s.".formatted(offset);
    }
  }
}
