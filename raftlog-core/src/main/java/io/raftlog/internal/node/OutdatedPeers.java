package io.raftlog.internal.node;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.replica.port.FeatureLevels;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Recognizes the messages of a cluster in which a member runs a build before the last release.
 * Thread-safe.
 */
final class OutdatedPeers {
  static final String REMEDY =
      "a member runs a build of raftlog before release %s, which cannot be updated one member at a time; stop all members, then start this version on the same directories"
          .formatted(FeatureLevels.LAST_RELEASE_COMMIT);

  /** The connected peers that have reported a level of their own that is too low. */
  private final Set<NodeId> outdated = ConcurrentHashMap.newKeySet();

  /** Whether a received message must be dropped. */
  boolean rejects(Envelope envelope) {
    int level = envelope.featureLevel();
    if (level >= FeatureLevels.LAST_RELEASE) {
      outdated.remove(envelope.from());
      return false;
    }
    if (envelope.message() instanceof AppendRequest) {
      // An append request carries the lowest level of all members, so an assumed level says
      // nothing about its sender.
      return level != FeatureLevels.ASSUMED_BY_LAST_RELEASE || outdated.contains(envelope.from());
    }
    outdated.add(envelope.from());
    return true;
  }

  /** Forgets a peer's level, because the peer may return with another version. */
  void disconnected(NodeId peer) {
    outdated.remove(peer);
  }
}
