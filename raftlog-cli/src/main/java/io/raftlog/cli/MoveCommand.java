package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Words;
import io.raftlog.internal.shared.RewindAdvice;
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

  /** Describes the move of a group whose lowest committed offset is {@code from}. */
  abstract String consequence(long from, long to, long end);

  /** Describes the result of a move to an offset. */
  abstract String result(long offset);

  @Override
  final Exit run(Terminal terminal) throws IOException {
    Cluster cluster = connection.open(terminal);
    Place place = Place.find(cluster, log, target);
    long from = subscription(place.log()).position();
    long to = place.offset();
    if (to < place.log().startOffset()) {
      throw new Failure(
          Exit.FAILED,
          "cannot %s: offset %s is trimmed; log %s begins at %s"
              .formatted(commandName(), to, log, place.log().startOffset()));
    }
    long end = place.log().endOffset();
    String advice = to < end ? ". " + RewindAdvice.SKIPS_APPLIED : "";
    announce(yes, cluster, consequence(from, to, end) + place.interpretation() + advice, terminal);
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
    String consequence(long from, long to, long end) {
      return "this rewinds %s to offset %s, so up to %s may be redelivered. A slice that is further behind keeps its offset"
          .formatted(subject(), to, Words.count(end - to, "record"));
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
    String consequence(long from, long to, long end) {
      String text =
          "this moves %s, with all its slices, from offset %s to %s".formatted(subject(), from, to);
      if (to != from) {
        text +=
            (to > from ? ". It never handles %s" : ". The log redelivers %s")
                .formatted(Words.count(Math.abs(to - from), "record"));
      }
      if (Math.max(from, to) < end) {
        text +=
            ". Any slice that is further ahead is rewound too, so up to %s may be redelivered"
                .formatted(Words.count(end - to, "record"));
      }
      if (from < to && to < end) {
        text += ". To redeliver records without skipping any, use `subscriptions rewind`";
      }
      return text;
    }

    @Override
    String result(long offset) {
      return "The committed offset is now %s.".formatted(offset);
    }
  }
}
