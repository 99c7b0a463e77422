package io.raftlog.documents;

import io.raftlog.documents.RepairSequence.Step;

/**
 * Fixed {@linkplain RepairSequence sequences} for the branches of raftlog-jdbc's {@code ReplayRule}
 * that random sequences rarely reach. Each script ends with the replay whose copy reaches its
 * branch, because a later repair could hide a wrong decision. An order's id equals its offset.
 */
enum RepairScript implements RepairSequence.Steps {
  /** A copy must be skipped if the copy of another dead letter of its order has been applied. */
  OTHER_COPY_WAS_APPLIED(1) {
    @Override
    public void takeIn(RepairSequence sequence) throws Exception {
      applyCopyAndLeaveDeadLetters(sequence);
      fixAndReplay(sequence);
    }
  },

  /** A copy must be applied if a restore has lost the effect of the order's other copy. */
  OTHER_COPY_WAS_LOST(1) {
    @Override
    public void takeIn(RepairSequence sequence) throws Exception {
      applyCopyAndLeaveDeadLetters(sequence);
      sequence.restoreOlderDump();
      sequence.moveTo(3);
      fixAndReplay(sequence);
    }
  },

  /** Slice 1 passes offset 2 without a gap, but the failed order belongs to slice 0. */
  OTHER_SLICE_PASSED_THE_ORIGINAL(2) {
    @Override
    public void takeIn(RepairSequence sequence) throws Exception {
      sequence.failFor(2);
      sequence.orderWithoutKey(3);
      sequence.catchUp();
      sequence.take(Step.LOSE_FAILURE_TABLES);
      sequence.orderWithoutKey(1);
      sequence.catchUp();
      fixAndReplay(sequence);
    }
  },

  /** Slice 0 has passed the failed order and lost its gaps. The copy goes to slice 1. */
  INITIAL_GAP_WAS_LOST(2) {
    @Override
    public void takeIn(RepairSequence sequence) throws Exception {
      sequence.failFor(0);
      sequence.orderWithoutKey(3);
      sequence.catchUp();
      sequence.take(Step.LOSE_FAILURE_TABLES);
      fixAndReplay(sequence);
    }
  },

  /**
   * The new slice starts at the idle old slice's offset, 0. It passes the failed order without
   * applying it, because the other old slice has already passed that order.
   */
  ORIGINAL_WAS_LEFT_TO_AN_OLD_SLICE(2) {
    @Override
    public void takeIn(RepairSequence sequence) throws Exception {
      sequence.failFor(1);
      sequence.orderWithSharedKey(3);
      sequence.catchUp();
      sequence.take(Step.LOSE_FAILURE_TABLES);
      sequence.changeSlices(1);
      sequence.awaitSlices(1);
      sequence.seek(0);
      sequence.catchUp();
      fixAndReplay(sequence);
    }
  },

  /**
   * A move back deletes the order's failure row, and a seek then skips the order. The old slice has
   * no gap there, because it has never reached the order.
   */
  OLD_SLICE_STOPPED_BEFORE_THE_ORIGINAL(1) {
    @Override
    public void takeIn(RepairSequence sequence) throws Exception {
      sequence.orderWithSharedKey(1);
      sequence.catchUp();
      sequence.changeSlices(2);
      sequence.awaitSlices(2);
      sequence.failFor(1);
      sequence.orderWithSharedKey(1);
      sequence.catchUp();
      sequence.pause();
      sequence.moveTo(1);
      sequence.take(Step.SEEK_TO_END);
      sequence.resume();
      fixAndReplay(sequence);
    }
  };

  /** The group's slice count at the start. */
  final int slices;

  RepairScript(int slices) {
    this.slices = slices;
  }

  /** Gives order 1 an invoice from its copy at offset 2, and newer, pending dead letters. */
  private static void applyCopyAndLeaveDeadLetters(RepairSequence sequence) throws Exception {
    sequence.orderWithSharedKey(1);
    sequence.catchUp();
    sequence.takeOlderDump();
    sequence.failFor(1);
    sequence.orderWithSharedKey(1);
    sequence.catchUp();
    fixAndReplay(sequence);
    sequence.failFor(1);
    sequence.rebuild(0);
    sequence.catchUp();
    sequence.take(Step.FIX);
    sequence.rebuild(2);
    sequence.catchUp();
    sequence.checkEachOrder();
  }

  private static void fixAndReplay(RepairSequence sequence) throws Exception {
    sequence.take(Step.FIX);
    sequence.replay();
    sequence.catchUp();
  }
}
