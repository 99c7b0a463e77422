package io.raftlog.internal.remote.server;

import io.raftlog.internal.remote.proto.Move;
import io.raftlog.internal.remote.wire.Messages;

/**
 * Decides whether this member accepts a client that asks to move here from another member, to
 * balance the load or to reach a working state machine. Used only by the thread that serves
 * clients.
 */
record Moves(Endpoint endpoint) {
  /**
   * A client moves here for load balancing only if the two members' client counts differ by at
   * least 1/8 of the other member's count.
   */
  private static final int TOLERANCE_DIVISOR = 8;

  /**
   * Whether to authenticate a client that asks to move here, instead of declining immediately.
   * While token checks are queuing, a move that only balances the load is declined, because clients
   * without any connection take priority.
   */
  boolean shouldAuthenticate(Move move) {
    return !move.getFrom().equals(endpoint.host.id().value())
        && (move.hasMachine() || !endpoint.tokens.isBusy());
  }

  boolean accepts(Move move, Permissions who) {
    if (move.hasMachine()) {
      return who.maySee(move.getMachine()) && isHealthy(move.getMachine());
    }
    int tolerance = Math.max(Messages.MIN_CLIENT_IMBALANCE, move.getClients() / TOLERANCE_DIVISOR);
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
