package io.raftlog.jdbc;

import io.raftlog.internal.shared.deadletters.DeadLetterGuard;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a group must apply a record that has failed before, or a replayed copy of it. The
 * decision is a pure function of the database's rows. A record is skipped only if the rows prove
 * that its effect is in the database; in doubt, it is applied.
 */
final class ReplayRule {
  /** The copy that was applied in place of a failed original, and the id of its dead letter. */
  record Settlement(long copy, long letter) {}

  /**
   * A row of {@code raftlog_failure}: the original has not been applied.
   *
   * @param settlement null if no copy has been applied either
   */
  record Failure(long origin, @Nullable Settlement settlement) {}

  /**
   * A row of {@code raftlog_gap}: a slice has passed the offsets from {@code first} to just before
   * {@code next} without applying their records. If {@code oldSlices} is not 0, the gap contains
   * only the records that belonged to {@code oldSlice} when the group had that many slices.
   *
   * <p>Each slice has an <em>initial gap</em>, from 0 to the offset at which it began to record.
   * That gap may be empty. Without it, the slice's offset proves nothing, because the rows may have
   * been left behind in a move to another database.
   */
  record Gap(int slices, int slice, int oldSlices, int oldSlice, long first, long next) {
    static Gap of(Positions.Row row, long first, long next) {
      return new Gap(row.slices(), row.slice(), 0, 0, first, next);
    }

    boolean isInitial() {
      return first == 0 && oldSlices == 0;
    }

    boolean belongsTo(Positions.Row row) {
      return slices == row.slices() && slice == row.slice();
    }

    boolean contains(long offset, Slicing slicing) {
      return first <= offset
          && offset < next
          && (oldSlices == 0 || slicing.sliceOf(offset, oldSlices) == oldSlice);
    }
  }

  /** Finds the slice of an original or a copy. They share a key, or else the offset decides. */
  interface Slicing {
    int sliceOf(long offset, int slices);
  }

  /**
   * The group's offset rows for all slice counts, and their gaps.
   *
   * @param copies the {@link AppliedCopies}, by the offset of their original
   */
  record History(List<Positions.Row> rows, List<Gap> gaps, Map<Long, Long> copies) {
    /** Returns the history after one slice has advanced to an offset. */
    History withOffset(Positions.Row slice, long next) {
      Positions.Row moved =
          new Positions.Row(slice.slices(), slice.slice(), next, slice.failed(), slice.isActive());
      return new History(
          rows.stream().map(row -> row.equals(slice) ? moved : row).toList(), gaps, copies);
    }

    /** Whether a slice has passed the copy that was applied in place of an original. */
    boolean hasPassedCopyOf(long origin, Slicing slicing) {
      Long copy = copies.get(origin);
      return copy != null && hasPassed(copy, slicing);
    }

    /** Whether a slice has passed an offset outside all of its gaps. */
    boolean hasPassed(long offset, Slicing slicing) {
      return gapsOfSlicesPast(offset, slicing)
          .filter(own -> own.stream().anyMatch(Gap::isInitial))
          .anyMatch(own -> own.stream().noneMatch(gap -> gap.contains(offset, slicing)));
    }

    /** Like {@link #hasPassed}, but also true if the slice's gaps at that offset were deleted. */
    boolean mayHavePassed(long offset, Slicing slicing) {
      return gapsOfSlicesPast(offset, slicing)
          .anyMatch(
              own ->
                  own.stream().noneMatch(gap -> !gap.isInitial() && gap.contains(offset, slicing)));
    }

    private Stream<List<Gap>> gapsOfSlicesPast(long offset, Slicing slicing) {
      return rows.stream()
          .filter(row -> row.next() > offset)
          .filter(row -> row.slice() == slicing.sliceOf(offset, row.slices()))
          .map(row -> gaps.stream().filter(gap -> gap.belongsTo(row)).toList());
    }
  }

  private ReplayRule() {}

  /**
   * Returns whether a record must be applied.
   *
   * @param origin the offset of the original
   * @param guard the header of a replayed copy, or null for an original
   * @param failure the original's row, or null if it has none
   */
  static boolean isNeeded(
      long origin,
      DeadLetterGuard.@Nullable Value guard,
      @Nullable Failure failure,
      History history,
      Slicing slicing) {
    Settlement settlement = failure == null ? null : failure.settlement();
    if (settlement == null) {
      // A missing row alone proves nothing, because a restore may have lost it. A clean-up may have
      // deleted a settled row, and a new attempt at the original may have added an unsettled row.
      boolean isOriginalApplied =
          failure == null && guard != null && history.hasPassed(origin, slicing);
      return !isOriginalApplied && !history.hasPassedCopyOf(origin, slicing);
    }
    if (guard != null && guard.letter() == settlement.letter()) {
      return true; // An operator has deliberately replayed the same dead letter again.
    }
    // The row outlives the copy's effect if the offsets are rewound, or restored without it.
    // A forward move may then skip the copy. But it skips the original too, so an original that is
    // still delivered needs no proof from the gaps.
    return guard == null
        ? !history.mayHavePassed(settlement.copy(), slicing)
        : !history.hasPassed(settlement.copy(), slicing);
  }
}
