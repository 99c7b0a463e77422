package io.raftlog.internal.node;

import io.raftlog.LogStatus;
import io.raftlog.internal.replica.Replica;
import io.raftlog.spi.Transport;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Explains what a node that is alive but not ready is waiting for. {@link Node#isReady} alone
 * decides whether the node is ready. Any thread may call this class.
 */
final class UnreadyReason {
  private UnreadyReason() {}

  static String of(EventLoop loop, LocalLogs logs, Transport transport) {
    if (loop.isStuck()) {
      return "its event loop has been stuck for %s s; a thread dump shows why"
          .formatted(loop.delay().toSeconds());
    }
    // Prefer a bootstrapped log, because the node may not need to wait for the other logs.
    String reason =
        logs.all().stream()
            .sorted(Comparator.comparing(log -> log.api.id()))
            .map(UnreadyReason::of)
            .flatMap(Optional::stream)
            .findFirst()
            .or(
                () ->
                    logs.replicas()
                        .filter(replica -> !replica.status().formed())
                        .min(Comparator.comparing(replica -> replica.config().logId()))
                        .map(UnreadyReason::ofUnbootstrapped))
            .orElse(
                "it is waiting to become a voter, or to catch up with the cluster's list of logs and members");
    return reason + absentMembers(transport);
  }

  private static Optional<String> of(LocalLog log) {
    LogStatus status = log.replica.status();
    if (!status.formed()) {
      return Optional.empty();
    }
    return ofReplica(status)
        .or(() -> log.isMachineReady() ? Optional.empty() : Optional.of(ofMachine(log)))
        .map(problem -> "log \"%s\" %s".formatted(log.api.id(), problem));
  }

  private static Optional<String> ofReplica(LogStatus status) {
    if (status.storageDelay().compareTo(LogStatus.MAX_STORAGE_DELAY) >= 0) {
      return Optional.of(
          "has been waiting for this node's disk for %s s"
              .formatted(status.storageDelay().toSeconds()));
    }
    if (status.leader().isEmpty()) {
      return Optional.of(
          status.peers().stream()
              .filter(peer -> peer.connected() && peer.problem().isPresent())
              .map(peer -> "; %s %s".formatted(peer.node(), peer.problem().orElseThrow()))
              .collect(
                  Collectors.joining(
                      "", "has no leader, which needs a majority of the members", "")));
    }
    return status.caughtUp()
        ? Optional.empty()
        : Optional.of("is catching up with its leader " + status.leader().get());
  }

  private static String ofMachine(LocalLog log) {
    return log.machine()
        .flatMap(MachineThreads::machine)
        .flatMap(machine -> machine.status().failure())
        .map(failure -> "has a stopped state machine: " + failure)
        .orElse("is waiting for its state machine to restore its state or to catch up");
  }

  private static String ofUnbootstrapped(Replica replica) {
    String problem =
        replica.members().hasHeardOfBootstrap()
            ? "has not been copied from the other members yet"
            : "is not bootstrapped yet. A first start needs all members, and a node that joins a running cluster must be added with `raftlog members add`";
    return "log \"%s\" %s".formatted(replica.config().logId(), problem);
  }

  /**
   * Returns a suffix for a message that names the members to which this node is not connected, or
   * an empty string if the transport reports none.
   */
  static String absentMembers(Transport transport) {
    String absent =
        new TreeMap<>(transport.connections())
            .entrySet().stream()
                .filter(peer -> !peer.getValue().connected())
                .map(
                    peer ->
                        peer.getKey()
                            + peer.getValue().problem().map(why -> " (" + why + ")").orElse(""))
                .collect(Collectors.joining(", "));
    return absent.isEmpty() ? "" : "; not connected to " + absent;
  }
}
