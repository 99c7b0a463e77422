package io.raftlog.internal.replica.port;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.RunKind;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.Envelope;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Knows which kinds of entries and messages the other members understand. A leader uses a feature
 * for the first time only when all members have its level. Changed by the loop thread; any thread
 * may ask.
 *
 * <p>Each message has its sender's level. Append requests have the lowest level of all members
 * instead, so that the next leader knows it even if a member is down by then. Each replica also
 * stores that level as a {@link ReachedLevel}, so that it survives a restart.
 */
public final class FeatureLevels {
  /** The level that every version has; assumed of a member that has not been heard. */
  public static final int BASIC = 1;

  /** Trim entries, snapshots, and checkpoints of version 3. */
  public static final int TRIMMING = 2;

  /** Internal records and snapshots of state machines, and commits with results. */
  public static final int STATE_MACHINES = 3;

  /** The catalog, and memberships with a plan version. */
  public static final int MEMBERS = 4;

  /** Rebuilds of a state, and request ids that expire each at its own time. */
  public static final int REBUILDS = 5;

  /** A retention with a ceiling, in a log or in the catalog. */
  public static final int CEILINGS = 6;

  /** The precedence of registered producers, and producer tables of version 2. */
  public static final int PRECEDENCE = 6;

  /** Seeks, and subscriptions with slices. */
  public static final int SEEKS = 7;

  /** Compressed entries. */
  public static final int COMPRESSION = 8;

  /** Request ids that are scoped by principal, and state machine snapshots of version 3. */
  public static final int SCOPED_REQUESTS = 9;

  /** Paused groups, and slice counts that change while slices lag. */
  public static final int GROUP_MARKS = 10;

  /** Evictions of producer ids that clients no longer use. */
  public static final int EVICTIONS = 11;

  /** Offset commits of several slices in one run. */
  public static final int PACKED_COMMITS = 12;

  /** The confirmed offsets and the id of a group's external store, and checkpoints of version 4. */
  public static final int EXTERNAL_STORES = 13;

  /** The level of this version. */
  public static final int OWN = EXTERNAL_STORES;

  /** Each peer's level; 0 for a version that sends none. */
  private final Map<NodeId, Integer> levels = new ConcurrentSkipListMap<>();

  /** The level that all peers must have, whether they were heard or not. */
  private volatile int floor;

  /** The lowest of {@link #levels}, and whether all are equal to it. */
  private int lowest = OWN;

  private boolean areEqual = true;
  private volatile ReachedLevel reached = ReachedLevel.NONE;

  /** The level that a member needs to decode a run. A seek may need more, depending on its mode. */
  public static int of(RunKind kind) {
    return switch (kind) {
      case RECORDS, REGISTRATION, CLAIM, POSITION, REMOVAL -> BASIC;
      case RESULTS -> STATE_MACHINES;
      case PRECEDENCE -> PRECEDENCE;
      case SEEK -> SEEKS;
      case EVICTION -> EVICTIONS;
      case PACKED_COMMITS -> PACKED_COMMITS;
      case TRACKED_CLAIM, CONFIRMED_POSITION, STORE_BINDING -> EXTERNAL_STORES;
    };
  }

  /** The level that a member needs to apply a control run. */
  public static int of(ControlRun run) {
    if (!(run instanceof ControlRun.Seek seek)) {
      return of(run.kind());
    }
    return switch (seek.mode()) {
      case MOVE, SKIP, SLICE, REMOVE -> SEEKS;
      case PAUSE, RESUME, RESLICE -> GROUP_MARKS;
    };
  }

  /** Sets the peers. In a cluster with a catalog, all of them have at least {@link #MEMBERS}. */
  public void setPeers(List<NodeId> peers, boolean hasCatalog) {
    floor = hasCatalog ? MEMBERS : 0;
    peers.forEach(peer -> levels.putIfAbsent(peer, BASIC));
    levels.keySet().retainAll(peers);
    summarize();
  }

  /**
   * Assumes the lowest level that the sources list for each peer, until a message reports another
   * level. Must be called before the first message is received.
   */
  public void assume(List<ReachedLevel> sources) {
    levels.replaceAll(
        (peer, old) ->
            sources.stream()
                .filter(source -> source.covers(peer))
                .mapToInt(ReachedLevel::level)
                .min()
                .orElse(old));
    summarize();
  }

  /** Returns the level to remember across a restart. */
  public ReachedLevel reached() {
    return reached;
  }

  /** Notes the level in a message that is not of an earlier term. */
  public void received(Envelope envelope) {
    int level = envelope.featureLevel();
    if ((areEqual && level == lowest) || !levels.containsKey(envelope.from())) {
      return;
    }
    if (envelope.message() instanceof AppendRequest) {
      levels.replaceAll((peer, old) -> Math.max(BASIC, level));
    }
    levels.put(envelope.from(), level);
    summarize();
  }

  private void summarize() {
    lowest = levels.isEmpty() ? OWN : Collections.min(levels.values());
    areEqual = Collections.frequency(levels.values(), lowest) == levels.size();
    reached = ReachedLevel.of(Math.min(OWN, lowest), levels.keySet());
  }

  /** The lowest level of all members, this node included. Loop thread. */
  public int common() {
    return Math.min(OWN, Math.max(Math.max(BASIC, floor), lowest));
  }

  /** Adds the level to a message that leaves. */
  public Envelope stamp(Envelope envelope) {
    return envelope.with(
        envelope.message(), envelope.message() instanceof AppendRequest ? common() : OWN);
  }

  /**
   * The members that are not known to have a level. Below {@link #BASIC} are those that send none.
   */
  public List<NodeId> below(int level) {
    return levels.entrySet().stream()
        .filter(peer -> Math.max(floor, peer.getValue()) < level)
        .map(Map.Entry::getKey)
        .toList();
  }
}
