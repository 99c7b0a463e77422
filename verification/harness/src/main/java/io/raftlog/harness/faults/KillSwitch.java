package io.raftlog.harness.faults;

/**
 * Simulates the kill of a node by permanently disconnecting it from its network and its disk at the
 * same instant.
 *
 * <p>A killed process sends, receives and writes nothing more. A node inside this JVM cannot be
 * killed, and {@link io.raftlog.RaftLogNode#close} hands leadership over first. So the switch drops
 * everything that the node sends, receives and writes. After that, closing the node only frees its
 * threads and files. The switch cannot interrupt a write half-way; {@code KillNine} kills real
 * processes.
 */
public final class KillSwitch {
  private volatile boolean flipped;

  /** Disconnects the node. May be called on any thread. */
  public void flip() {
    flipped = true;
  }

  public boolean isFlipped() {
    return flipped;
  }
}
