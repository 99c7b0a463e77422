package io.raftlog.internal.replica.port;

/**
 * Generates the ids of ReadIndex requests, in which a quorum confirms that the leader is still the
 * leader. A replica makes such requests for its own reads, for other nodes' reads, and before it
 * rejects appends. Owned by the loop thread.
 */
public final class ReadIds {
  private long last;

  public long next() {
    return ++last;
  }
}
