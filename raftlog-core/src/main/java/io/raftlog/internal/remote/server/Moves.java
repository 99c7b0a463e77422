package io.raftlog.internal.remote.server;

import io.raftlog.internal.remote.proto.Move;
import io.raftlog.internal.remote.wire.Messages;

/** Decides whether to take over a client of another member. Used on the endpoint's thread. */
record Moves(Endpoint endpoint) {
  /** A difference of less than an eighth of the other member's clients is not worth a move. */
  private static final int TOLERANCE_PARTS = 8;

  /**
   * Whether a move is worth a token check. When checks are queuing, clients that have no member at
   * all take priority.
   */
  boolean considers(Move move) {
    return !move.getFrom().equals(endpoint.host.id().value())
        && (move.hasMachine() || !endpoint.tokens.isBusy());
  }

  boolean accepts(Move move, Permissions who) {
    if (move.hasMachine()) {
      return who.maySee(move.getMachine()) && isHealthy(move.getMachine());
    }
    int tolerance = Math.max(Messages.MIN_CLIENT_IMBALANCE, move.getClients() / TOLERANCE_PARTS);
    return move.getClients() >= endpoint.connections() + tolerance
        && endpoint.host.logIds().stream().filter(who::maySee).allMatch(this::isHealthy);
  }

  private boolean isHealthy(String logId) {
    return endpoint
        .host
        .log(logId)
        .filter(log -> log.backend().status().isReady() && !log.machine().isStalled())
        .isPresent();
  }
}
