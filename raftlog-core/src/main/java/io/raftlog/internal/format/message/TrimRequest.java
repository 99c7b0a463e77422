package io.raftlog.internal.format.message;

import io.raftlog.internal.format.entry.TrimState;

/**
 * Asks the leader to append an entry that changes the log's start offset or retention. There is no
 * response: the sender retries the request until it finds the result in the log.
 *
 * @param term the leader's term
 * @param wanted the minimum start offset, or a new retention with the revision that it replaces
 */
public record TrimRequest(long term, TrimState wanted) implements RaftMessage {
  @Override
  public Kind kind() {
    return Kind.TRIM_REQUEST;
  }
}
