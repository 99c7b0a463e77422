package io.raftlog.internal.replica.port;

/**
 * Numbers the confirmations that one replica asks its core or the leader for: for its own reads,
 * for those of other nodes, and for refused appends. Owned by the loop thread.
 */
public final class ReadIds {
  private long last;

  public long next() {
    return ++last;
  }
}
