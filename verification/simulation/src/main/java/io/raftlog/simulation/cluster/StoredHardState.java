package io.raftlog.simulation.cluster;

import io.raftlog.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A decoded hard state: the term, the vote, and the shifts that convert the storage's indexes and
 * offsets to the log's. Supports format versions 1 and 2.
 */
public record StoredHardState(
    long term, @Nullable NodeId votedFor, long indexShift, long offsetShift) {
  public static final StoredHardState NONE = new StoredHardState(0, null, 0, 0);

  private static final int VERSION = 4;
  private static final int TERM = 5;
  private static final int VOTE = TERM + 8 + 8 + 16;

  public static StoredHardState of(ByteBuffer stored) {
    ByteBuffer from = stored.slice();
    if (from.get(VERSION) == 2) {
      long indexShift = from.position(VERSION + 1).getLong();
      long offsetShift = from.getLong();
      StoredHardState inner = of(from);
      return new StoredHardState(inner.term, inner.votedFor, indexShift, offsetShift);
    }
    byte[] vote = new byte[from.get(VOTE)];
    from.get(VOTE + 1, vote);
    return new StoredHardState(
        from.getLong(TERM),
        vote.length == 0 ? null : new NodeId(new String(vote, StandardCharsets.US_ASCII)),
        0,
        0);
  }
}
