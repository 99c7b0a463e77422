package io.raftlog.simulation.invariants;

import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.PeerStatus;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.simulation.checkers.Violation;

/**
 * Checks that an intact member is never reported as an older copy, and never accused of a different
 * history. A member whose disk was wiped, has failed or is corrupted counts as intact, because
 * neither report would be true for it.
 */
public final class NoFalseAccusation {
  private static final String RULE = "NoFalseAccusation";

  private NoFalseAccusation() {}

  /** Whether a message tells a candidate that its sender's disk is an older copy. */
  private static boolean reportsOlderCopy(Envelope envelope) {
    return switch (envelope.message().kind()) {
      case PRE_VOTE_RESPONSE, VOTE_RESPONSE -> envelope.storedIndex() > 0;
      default -> false;
    };
  }

  /** Whether a failure or a peer's problem says that two members have different histories. */
  public static boolean reportsTwoHistories(String text) {
    return text.contains("different committed entries");
  }

  /** Checks a message that a replica sends. {@code isOlderCopy} is the truth about its disk. */
  public static void checkSent(Envelope envelope, boolean isOlderCopy) {
    Violation.unless(
        isOlderCopy || !reportsOlderCopy(envelope),
        RULE,
        () -> envelope.from() + " is intact, but reports an older copy to " + envelope.to());
  }

  /** Checks the status of a replica in a run that has only one history. */
  public static void checkOneHistory(NodeId node, LogStatus status) {
    for (PeerStatus peer : status.peers()) {
      String problem = peer.problem().orElse("");
      Violation.unless(
          !reportsTwoHistories(problem),
          RULE,
          () -> node + " says: " + peer.node() + " " + problem);
    }
  }

  /** Checks the failure of a stopped replica. The two flags are the truth about its disk. */
  public static void checkStop(
      NodeId node, String failure, boolean isOlderCopy, boolean hasDiverged) {
    boolean isTrue =
        reportsTwoHistories(failure)
            ? hasDiverged
            : isOlderCopy || !failure.contains("it is an older copy");
    Violation.unless(isTrue, RULE, () -> node + " is falsely accused: " + failure);
  }
}
