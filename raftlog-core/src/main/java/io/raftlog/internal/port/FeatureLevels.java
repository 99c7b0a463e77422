package io.raftlog.internal.port;

import io.raftlog.NodeId;
import io.raftlog.internal.core.state.CoreConfig;
import io.raftlog.internal.message.AppendRequest;
import io.raftlog.internal.message.Envelope;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Knows which kinds of entries and messages the other members understand. A leader uses a feature
 * for the first time only when all members have its level. Changed by the loop thread; any thread
 * may ask.
 *
 * <p>Each message has its sender's level. Append requests have the lowest level of all members
 * instead, so that the next leader knows it even if a member is down by then.
 */
public final class FeatureLevels {
  /** The level that every version has; assumed of a member that has not been heard. */
  public static final int BASIC = 1;

  /** Trim entries, snapshots, and checkpoints of version 3. */
  public static final int TRIMMING = 2;

  /** Internal records and snapshots of state machines, and commits with results. */
  public static final int STATE_MACHINES = 3;

  /** The level of this version. */
  public static final int OWN = STATE_MACHINES;

  private final List<NodeId> peers;

  /** In the order of {@link #peers}; 0 for a version that sends no level. */
  private final AtomicIntegerArray levels;

  public FeatureLevels(CoreConfig config) {
    peers = config.members().stream().filter(id -> !id.equals(config.self())).toList();
    levels = new AtomicIntegerArray(peers.size());
    setAll(BASIC);
  }

  private void setAll(int level) {
    for (int i = 0; i < levels.length(); i++) {
      levels.setRelease(i, level);
    }
  }

  /** Notes the level in a message that is not of an earlier term. */
  public void received(Envelope envelope) {
    int sender = peers.indexOf(envelope.from());
    if (sender < 0) {
      return;
    }
    if (envelope.message() instanceof AppendRequest) {
      setAll(Math.max(BASIC, envelope.featureLevel()));
    }
    levels.setRelease(sender, envelope.featureLevel());
  }

  /** Adds the level to a message that leaves. */
  public Envelope stamp(Envelope envelope) {
    int level = OWN;
    if (envelope.message() instanceof AppendRequest) {
      for (int i = 0; i < levels.length(); i++) {
        level = Math.min(level, Math.max(BASIC, levels.get(i)));
      }
    }
    return envelope.with(envelope.message(), level);
  }

  /**
   * The members that are not known to have a level. Below {@link #BASIC} are those that send none.
   */
  public List<NodeId> below(int level) {
    return peers.stream().filter(peer -> levels.get(peers.indexOf(peer)) < level).toList();
  }
}
