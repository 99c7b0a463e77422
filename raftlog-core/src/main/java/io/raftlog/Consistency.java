package io.raftlog;

/** Which records a read is guaranteed to see. */
public enum Consistency {
  /**
   * Reads the records that this node knows to be committed, without contacting other nodes. The
   * newest records may be missing, but every append that this node has acknowledged since it
   * started is included. After a crash, the node may return fewer records than before until it
   * hears from a leader. A member with a new disk first waits for its copy of the log.
   */
  LOCAL,
  /**
   * Sees every append that was acknowledged on any node before the read was called. Requires a
   * round trip to a quorum. A follower needs another round trip to the leader, unless the two are a
   * quorum, as with three voters. Does not depend on clocks.
   */
  LINEARIZABLE
}
