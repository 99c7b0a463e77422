package io.raftlog.admin.internal.deadletters;

import io.raftlog.RaftLog;
import io.raftlog.admin.internal.advice.ReplaySelection;
import io.raftlog.admin.internal.node.AdminCall;
import io.raftlog.admin.internal.node.ScanBudget;
import io.raftlog.admin.internal.protocol.ReplayPlan;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.shared.deadletters.Redeliveries;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells which dead letters of one consumer group need no replay, because a later seek redelivers
 * their records. It applies the rule of {@link ReplaySelection}, so that a list, a trace and the
 * status agree with a replay. That rule compares all failures of a record, so the dead-letter log
 * is scanned, but only if a seek concerns a dead letter. Owned by a request's thread.
 */
final class RedeliveredLetters {
  /**
   * The result of a scan that ended before {@code endOffset}.
   *
   * @param offsets the offsets of the redelivered dead letters
   */
  record Scan(Set<Long> offsets, long endOffset) {}

  private final RaftLog log;
  private final RaftLog deadLetterLog;
  private final DeadLetterSource source;
  private final Redeliveries seeks;
  private final ReplayProgress progress;
  private final AdminCall request;
  private @Nullable Scan ofPending;
  private @Nullable Scan ofAll;

  RedeliveredLetters(
      RaftLog log,
      RaftLog deadLetterLog,
      DeadLetterSource source,
      Redeliveries seeks,
      ReplayProgress progress,
      AdminCall request) {
    this.log = log;
    this.deadLetterLog = deadLetterLog;
    this.source = source;
    this.seeks = seeks;
    this.progress = progress;
    this.request = request;
  }

  /** Beyond the budget of a scan, a dead letter is judged without the record's other failures. */
  boolean contains(StoredDeadLetter letter) throws IOException {
    if (redeliveries(letter) == 0) {
      return false;
    }
    Scan scan = progress.isPending(letter.offset()) ? pending() : all();
    return letter.offset() >= scan.endOffset() || scan.offsets().contains(letter.offset());
  }

  private Scan pending() throws IOException {
    if (ofPending == null) {
      ofPending = scanPending(new ScanBudget(request));
    }
    return ofPending;
  }

  private Scan all() throws IOException {
    if (ofAll == null) {
      ofAll = scan(deadLetterLog.status().startOffset(), any -> true, new ScanBudget(request));
    }
    return ofAll;
  }

  Scan scanPending(ScanBudget budget) throws IOException {
    return scan(progress.firstOffset(), progress::isPending, budget);
  }

  private Scan scan(long from, LongPredicate isIncluded, ScanBudget budget) throws IOException {
    long to = Math.min(deadLetterLog.status().endOffset(), from + ScanBudget.MAX_OFFSETS);
    DeadLetterReader reader = new DeadLetterReader(deadLetterLog, from, to, request, any -> true);
    ReplaySelection selection = new ReplaySelection();
    Set<Long> offsets = new HashSet<>();
    for (StoredDeadLetter letter = reader.next(); letter != null; letter = reader.next()) {
      if (budget.isSpent()) {
        to = letter.offset();
        break;
      }
      if (letter.source().equals(source) && isIncluded.test(letter.offset())) {
        long redeliveries = redeliveries(letter);
        selection.add(ReplayPlan.Pending.of(letter.offset(), letter.origin(), redeliveries));
        if (redeliveries > 0) {
          offsets.add(letter.offset());
        }
      }
    }
    selection.skipRedelivered();
    offsets.removeIf(offset -> !selection.skips(offset));
    return new Scan(offsets, to);
  }

  /** A transactional group may ignore a seek, and no seek can redeliver the record of a stray. */
  private long redeliveries(StoredDeadLetter letter) throws IOException {
    long count = seeks.isTransactional() ? 0 : seeks.count(letter.description());
    return count > 0 && letter.isStray(log, log.status().endOffset(), request) ? 0 : count;
  }
}
