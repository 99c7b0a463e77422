package io.raftlog.jdbc;

import io.raftlog.Batch;
import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.ReadResult;
import io.raftlog.internal.shared.RewindAdvice;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * What a move does to the offsets in the database. Immutable.
 *
 * @param offset the offset that the caller has asked for
 * @param start the offset from which the group reads the log, or from which the outbox searches it.
 *     It is below {@code offset} if a forced move has found records that are not applied yet
 * @param skipsRecords whether the move skips a record that has not been applied. If so, slices that
 *     are already beyond the offset must not move back
 */
record MovePlan(long offset, long start, boolean skipsRecords) {
  private static final String FORCE = "Database.forceMoveTo, --force, or \"force\": true";

  /**
   * Plans a move, and changes nothing.
   *
   * @param wasPaused whether the group was paused before this move, as it is after a failed move.
   *     If that move has already skipped the records, its repetition must not move a slice back
   * @throws IllegalArgumentException if the log was restored, and the move contradicts the
   *     database's offsets without being forced
   */
  static MovePlan of(
      Connections connections, Group group, long offset, boolean isForced, boolean wasPaused)
      throws SQLException, InterruptedException {
    StoredOffsets stored = StoredOffsets.read(connections, group).orElse(null);
    if (stored == null || stored.validity() == StoredOffsets.Validity.UNRELATED) {
      return new MovePlan(offset, offset, false);
    }
    if (isForced) {
      long first = Math.max(firstNeeded(stored, offset), group.log().status().startOffset());
      return new MovePlan(offset, Math.min(first, offset), false);
    }
    if (stored.validity() == StoredOffsets.Validity.RESTORED) {
      checkAgreement(stored, offset);
      return new MovePlan(offset, offset, false);
    }
    return new MovePlan(offset, offset, skipsRecords(stored, offset, wasPaused));
  }

  private static void checkAgreement(StoredOffsets stored, long offset)
      throws InterruptedException {
    Group group = stored.group();
    long first = firstNeeded(stored, offset);
    List<String> reasons = new ArrayList<>();
    if (group.isOutbox()) {
      if (first < offset) {
        reasons.add(
            "The outbox would not find the rows that it has relayed from offset %d on, and would relay them again. Move it to offset %d."
                .formatted(first, group.log().status().startOffset()));
      }
    } else {
      if (stored.highest() > offset) {
        reasons.add(
            "The database has applied records up to offset %d, and would apply them twice if the log still has them or receives them again, as a pipeline's target does."
                .formatted(stored.highest() - 1));
      }
      if (first < offset) {
        reasons.add("The move would skip offset %d, which the database lacks.".formatted(first));
      }
      if (!reasons.isEmpty()) {
        reasons.add(
            "Call Database.rebuild, which applies every record once. Or follow \"After a log restore\" in raftlog's docs/operate/database-restore.md, and force the move (%s)."
                .formatted(FORCE));
      }
    }
    if (!reasons.isEmpty()) {
      throw new IllegalArgumentException(
          "cannot move \"%s\" to offset %d of the restored log %s, and nothing was changed. %s"
              .formatted(group.name(), offset, group.logId(), String.join(" ", reasons)));
    }
  }

  private static boolean skipsRecords(StoredOffsets stored, long offset, boolean wasPaused)
      throws InterruptedException {
    for (Positions.Row row : stored.rows()) {
      if ((row.failed() == Positions.LOST && row.next() < offset)
          || (wasPaused && row.failed() == Positions.SKIPPED_TO && row.next() == offset)) {
        return true;
      }
    }
    return !stored.rows().isEmpty() && firstUnapplied(stored, offset, false) < offset;
  }

  /**
   * Returns the first offset that the group must still apply, or from which the outbox must search.
   * Returns at least {@code end} if there is none before it.
   */
  private static long firstNeeded(StoredOffsets stored, long end) throws InterruptedException {
    long start = stored.group().log().status().startOffset();
    if (stored.rows().isEmpty()) {
      return Math.max(stored.mark().offset(), start);
    }
    // Trimmed records cannot be read, but they are certainly missing if no slice has reached them.
    return stored.reached() < start ? stored.reached() : firstUnapplied(stored, end, true);
  }

  /**
   * Returns the offset of the first retained record that the database has not applied, or {@code
   * end}. Comparing offsets is not enough, so this method reads the records: the stored offset of
   * an idle slice lags behind even if the slice has nothing left to apply.
   *
   * @param trustsPlainConsumers whether a record counts as applied if a non-transactional consumer
   *     has committed it
   */
  private static long firstUnapplied(StoredOffsets stored, long end, boolean trustsPlainConsumers)
      throws InterruptedException {
    Group group = stored.group();
    List<Long> committed =
        group.status().map(status -> status.committedOffsets()).orElse(List.of(0L));
    long lowestCommitted = Collections.min(committed);
    for (long from = stored.lowest(); from < end; ) {
      ReadResult page = Threads.await(group.read(from, end));
      for (LogRecord record : page.records()) {
        if (record.offset() < end
            && !DeadLetter.isReplayForOtherGroup(record, group.name())
            && stored.rows().stream().noneMatch(row -> row.isSettled(record, lowestCommitted))
            && !(trustsPlainConsumers && isCommittedByPlainConsumer(stored, record, committed))) {
          return record.offset();
        }
      }
      from = page.nextOffset();
    }
    return end;
  }

  private static boolean isCommittedByPlainConsumer(
      StoredOffsets stored, LogRecord record, List<Long> committed) {
    return record.offset() < committed.get(Batch.sliceOf(record, committed.size()))
        && stored.rows().stream()
            .filter(row -> row.isActive() && row.failed() == Positions.NOT_TAKEN_OVER)
            .anyMatch(row -> Batch.sliceOf(record, row.slices()) == row.slice());
  }

  /** Describes the move's effect for an operator. */
  String describe(Group group) {
    if (group.isOutbox()) {
      return "The outbox relays all of its rows that it does not find in the log from offset %d on."
          .formatted(start);
    }
    if (skipsRecords) {
      return "The group skips earlier records that it has not applied, in all slices, and repeats no record unless a non-transactional consumer has applied it.";
    }
    return "The group applies all records from that offset on, even those that it has applied before, and %s. %s."
        .formatted(
            start < offset
                ? "the earlier records that the database lacks, from offset %d on".formatted(start)
                : "no earlier record",
            RewindAdvice.REBUILD);
  }
}
