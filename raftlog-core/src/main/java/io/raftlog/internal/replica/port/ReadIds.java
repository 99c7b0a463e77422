package io.raftlog.internal.replica.port;

/**
 * Generates ids for the leader confirmations that a replica requests from its core or from the
 * leader: for its own reads, for other nodes' reads, and before rejecting appends. Owned by the
 * loop thread.
 */
public final class ReadIds {
  private long last;

  public long next() {
    return ++last;
  }
}
