package io.raftlog.internal.replica.append;

import io.raftlog.AppendResult;
import io.raftlog.internal.format.entry.Subject;
import io.raftlog.internal.replica.tables.Check;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Keeps rejecting a writer that has restarted its sequence numbers. The producer table can compare
 * only the first records of such a writer, and would acknowledge the later ones as duplicates. So a
 * duplicate that cannot be compared is rejected too, if it continues or repeats the producer's last
 * rejected append on this node. Owned by the loop thread.
 */
final class ReusedSequences {
  /** The number of producers that are tracked. The one that was rejected longest ago is dropped. */
  static final int MAX_PRODUCERS = 10_000;

  /** A rejected append, and the comparison that first showed the reuse. */
  private record Rejected(Check reuse, long firstSequence, long lastSequence, int recordsHash) {
    Rejected(Check reuse, PendingAppend.Records append) {
      this(reuse, append.firstSequence, append.lastSequence(), Arrays.hashCode(append.payloadCrcs));
    }

    boolean isContinuedOrRepeatedBy(PendingAppend.Records append) {
      return append.firstSequence == lastSequence + 1 || equals(new Rejected(reuse, append));
    }
  }

  private final Map<Subject, Rejected> lastRejected = new LinkedHashMap<>();

  /**
   * Returns the final result of an append, given the result of the producer table. Must be called
   * in the order of each producer's appends.
   */
  Check decide(PendingAppend.Records append, Check found) {
    Rejected last = lastRejected.isEmpty() ? null : lastRejected.get(append.subject);
    Check result = found;
    if (last != null) {
      if (found.kind() == Check.Kind.DUPLICATE && found.offset() == AppendResult.OFFSET_UNKNOWN) {
        if (!last.isContinuedOrRepeatedBy(append)) {
          return found;
        }
        result = last.reuse();
      }
      lastRejected.remove(append.subject);
    }
    if (result.kind() == Check.Kind.REUSED) {
      lastRejected.put(append.subject, new Rejected(result, append));
      if (lastRejected.size() > MAX_PRODUCERS) {
        lastRejected.remove(lastRejected.keySet().iterator().next());
      }
    }
    return result;
  }
}
