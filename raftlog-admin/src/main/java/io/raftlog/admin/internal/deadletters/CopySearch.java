package io.raftlog.admin.internal.deadletters;

import io.raftlog.Consistency;
import io.raftlog.CorruptedLogException;
import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.ReadResult;
import io.raftlog.admin.internal.node.AdminCall;
import io.raftlog.admin.internal.node.ScanBudget;
import io.raftlog.admin.internal.protocol.DeadLetterView.Outcome;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.internal.shared.ModuleWaits;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Tells replayed dead letters from discarded ones. The dead-letter log stores the same progress for
 * both, so this class looks for their copies in the source log. Owned by a request's thread.
 */
final class CopySearch {
  /** A listing needs no majority, so it waits only briefly for the leader. */
  private static final long CATCH_UP_MILLIS = 1_000;

  private final List<StoredDeadLetter> letters;
  private final RaftLog log;
  private final AdminCall request;
  private final Map<Long, Outcome> outcomes = new HashMap<>();

  /** The dead letters that equal a copy which does not name its original. */
  private final Set<Long> ambiguous = new HashSet<>();

  private CopySearch(List<StoredDeadLetter> letters, RaftLog log, AdminCall request) {
    this.letters = letters;
    this.log = log;
    this.request = request;
  }

  /**
   * Returns the outcomes that the source log proves, by offset in the dead-letter log.
   *
   * @param settled dead letters that were no longer pending before this call
   */
  static Map<Long, Outcome> outcomesOf(
      List<StoredDeadLetter> settled, RaftLog log, AdminCall request) throws IOException {
    List<StoredDeadLetter> letters =
        settled.stream().filter(letter -> letter.sourceOffset().isPresent()).toList();
    return letters.isEmpty() ? Map.of() : new CopySearch(letters, log, request).run();
  }

  private Map<Long, Outcome> run() throws IOException {
    boolean isCurrent = tryCatchUp();
    long end = request.await(log.endOffset(Consistency.LOCAL));
    long from =
        Math.max(
            letters.stream().mapToLong(CopySearch::afterSource).min().orElseThrow(),
            Math.max(log.status().startOffset(), end - ScanBudget.MAX_OFFSETS));
    if (!tryScan(from, end) || !isCurrent) {
      return outcomes;
    }
    // A missing copy proves a discard only if every record after the failed record was checked.
    for (StoredDeadLetter letter : letters) {
      if (afterSource(letter) >= from
          && !outcomes.containsKey(letter.offset())
          && !ambiguous.contains(letter.offset())
          && !letter.isStray(log, end, request)) {
        outcomes.put(letter.offset(), Outcome.DISCARDED);
      }
    }
    return outcomes;
  }

  /** Returns whether the local replica has every copy that was appended before this call. */
  private boolean tryCatchUp() throws IOException {
    try {
      long millis = Math.min(CATCH_UP_MILLIS, request.remaining().toMillis() / 4);
      ModuleWaits.get(log.endOffset(Consistency.LINEARIZABLE), millis, TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      throw AdminCall.interrupted();
    }
  }

  /** Returns whether the whole range was read. */
  private boolean tryScan(long from, long end) throws IOException {
    ScanBudget budget = new ScanBudget(request);
    long next = from;
    try {
      while (next < end && outcomes.size() < letters.size() && !budget.isSpent()) {
        ReadResult page = request.awaitRead(log.read(next, Protocol.MAX_RECORDS));
        page.records().stream().filter(DeadLetter::isReplay).forEach(this::match);
        next = page.nextOffset();
      }
    } catch (OffsetTrimmedException | CorruptedLogException e) {
      return false;
    }
    return next >= end;
  }

  private void match(LogRecord copy) {
    Optional<String> original = DeadLetter.header(copy, DeadLetter.REPLAY_OFFSET);
    for (StoredDeadLetter letter : letters) {
      if (copy.offset() < afterSource(letter)
          || !Objects.equals(copy.key(), letter.content().key())
          || !copy.payload().equals(letter.content().payload())
          || DeadLetter.isReplayForOtherGroup(copy, letter.source().group())) {
        continue;
      }
      if (original.isEmpty()) {
        ambiguous.add(letter.offset());
      } else if (original.equals(letter.originalOffset())) {
        outcomes.put(letter.offset(), Outcome.REPLAYED);
      }
    }
  }

  private static long afterSource(StoredDeadLetter letter) {
    return letter.sourceOffset().orElseThrow() + 1;
  }
}
