package io.raftlog.cli;

import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.NodeView;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "trim",
    description = "Delete the oldest records of a log, whatever its retention keeps.")
final class TrimCommand extends Action {
  @Mixin final Connection connection = new Connection();

  @Parameters(paramLabel = "LOG")
  String log = "";

  @Option(
      names = "--before",
      required = true,
      paramLabel = "PLACE",
      description = "The first record that stays: " + Place.FORMS + ".")
  String before = "";

  @Option(names = "--yes", description = "Do it. Without this option, only say what it does.")
  boolean yes;

  @Override
  Exit run(Terminal terminal) throws IOException {
    Cluster cluster = connection.open(terminal);
    Place place = Place.find(cluster, log, before);
    NodeView.Done done = new NodeView.Done(log, place.log().startOffset());
    if (place.offset() > place.log().startOffset()) {
      checkMachine(place);
      announce(yes, consequence(place), terminal);
      Endpoint.Query trim =
          Endpoint.Query.of("trim").with("log", log).with("before", place.offset());
      done = cluster.any(true, node -> node.post(trim, NodeView.Done.class));
    }
    terminal.data(done);
    terminal.text("Log " + log + " begins at offset " + done.offset() + ".");
    return Exit.OK;
  }

  /** The node refuses this too, but only after the preview. */
  private void checkMachine(Place place) {
    NodeView.Machine machine = place.log().stateMachine();
    Long needed = machine == null ? null : machine.snapshotOffset();
    if (needed != null && place.offset() > needed) {
      throw new Failure(
          Exit.FAILED,
          "the state machine of "
              + log
              + " needs the records from offset "
              + needed
              + " on; run `raftlog machine snapshot "
              + log
              + "`, and trim before the offset that it prints");
    }
  }

  private String consequence(Place place) {
    long start = place.log().startOffset();
    List<String> behind =
        place.log().subscriptions().stream()
            .filter(subscription -> subscription.position() < place.offset())
            .map(SubscriptionStatus::name)
            .toList();
    return "this deletes "
        + Values.count(place.offset() - start, "record")
        + " of "
        + log
        + " on every node, offsets "
        + start
        + " to "
        + (place.offset() - 1)
        + (behind.isEmpty()
            ? ""
            : ". The subscriptions " + behind + " have not handled all of them");
  }
}
