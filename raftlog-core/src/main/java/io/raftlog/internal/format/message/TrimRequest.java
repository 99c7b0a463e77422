package io.raftlog.internal.format.message;

import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.TrimState;

/**
 * Asks the leader to append an entry that changes the log's start offset, retention or producer
 * limits. There is no response: the sender retries the request until it finds the result in the
 * log.
 *
 * @param term the leader's term
 * @param wanted the minimum start offset, or a new retention with the revision that it replaces
 * @param minSettings the minimum producer limits
 */
public record TrimRequest(long term, TrimState wanted, LogSettings minSettings)
    implements RaftMessage {
  /** Creates a request that leaves the producer limits unchanged. */
  public TrimRequest(long term, TrimState wanted) {
    this(term, wanted, LogSettings.LOWEST);
  }

  @Override
  public Kind kind() {
    return Kind.TRIM_REQUEST;
  }
}
