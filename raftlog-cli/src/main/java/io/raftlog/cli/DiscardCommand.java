package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Preview;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.admin.internal.protocol.Words;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "discard",
    description = "Discard dead letters, so that they are never replayed. Requires --yes.")
final class DiscardCommand extends DeadLetterChange {
  @Option(
      names = "--offset",
      paramLabel = "OFFSET",
      description = "Discard only the record at this offset of the dead-letter log.")
  @Nullable Long offset;

  @Option(
      names = "--before",
      paramLabel = "OFFSET",
      description = "Discard the group's records before this offset of the dead-letter log.")
  @Nullable Long before;

  record Result(long discarded, boolean maybeReplayed, @Nullable Boolean upperBound) {}

  @Override
  Exit run(Terminal terminal) throws IOException {
    if ((offset == null) == (before == null)) {
      throw new Failure(Exit.USAGE, "specify either --offset or --before");
    }
    Cluster cluster = connection.open(terminal);
    Endpoint.Query<Preview> query =
        request(Route.PREVIEW_DEAD_LETTERS)
            .with("action", "discard")
            .with("offset", offset)
            .with("before", before);
    Preview preview = cluster.any(node -> node.call(query));
    if (preview.steps().isEmpty()) {
      terminal.note(preview.text());
    } else {
      announce(yes, cluster, preview.text(), terminal);
    }
    NodeView.Replayed done = execute(cluster, preview.steps(), terminal);
    Long counted = offset == null ? done.discarded() : Long.valueOf(done.letters());
    long count = counted == null ? preview.letters() : counted;
    boolean isUpperBound = counted == null && preview.upperBound();
    terminal.data(new Result(count, done.duplicates() > 0, isUpperBound ? Boolean.TRUE : null));
    terminal.text(
        count == 0 && preview.letters() > 0
            ? "Another request has just replayed or discarded %s."
                .formatted(offset == null ? "those dead letters" : "that dead letter")
            : "Discarded %s%s."
                .formatted(isUpperBound ? "up to " : "", Words.count(count, "dead letter")));
    if (done.duplicates() > 0) {
      terminal.text(
          "WARNING: another replay or discard had already begun. Copies that it appends are still delivered; check with `raftlog trace`.");
    }
    return Exit.OK;
  }
}
