package io.raftlog.internal.remote.server;

import io.raftlog.internal.remote.proto.Move;
import io.raftlog.internal.remote.wire.Messages;

/**
 * Decides whether this member accepts a client that asks to move here from another member, to
 * balance the load or to reach a working state machine or key index. Used only by the thread that
 * serves clients.
 *
 * <p>A member counts an accepted client immediately, which limits how many clients move at once.
 *
 * <p>A member has clearly fewer clients if the difference is at least 3, and at least an eighth of
 * the current member's clients.
 *
 * <p>Members do not exchange their client counts. Instead, each ping returns the member's count,
 * and the client's {@code MemberSearch} offers it to the other members in {@code Hello.move}.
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
        && (move.hasMachine() || move.hasKeyIndex() || !endpoint.tokens.isBusy());
  }

  boolean accepts(Move move, Permissions who) {
    if (move.hasMachine()) {
      return who.maySee(move.getMachine()) && isHealthy(move.getMachine());
    }
    if (move.hasKeyIndex()) {
      return servesEvents(move.getKeyIndex(), who);
    }
    int tolerance = Math.max(Messages.MIN_CLIENT_IMBALANCE, move.getClients() / TOLERANCE_DIVISOR);
    return move.getClients() >= endpoint.connections() + tolerance
        && endpoint.host.logIds().stream().filter(who::maySee).allMatch(this::isHealthy)
        && move.getUsedKeyIndexesList().stream().allMatch(logId -> servesEvents(logId, who));
  }

  private boolean servesEvents(String logId, Permissions who) {
    return who.maySee(logId)
        && endpoint
            .host
            .log(logId)
            .filter(log -> log.backend().status().isReady())
            .flatMap(Host.Log::keyIndex)
            .filter(index -> index.problem().isEmpty())
            .isPresent();
  }

  private boolean isHealthy(String logId) {
    return endpoint
        .host
        .log(logId)
        .filter(log -> log.backend().status().isReady() && !log.machine().isStalled())
        .isPresent();
  }
}
