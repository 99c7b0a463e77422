package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Typical bugs of consumers and seeks. The simulator must find every one of them. */
public final class ConsumerMutants {
  private static final String TABLE = "replica/tables/PositionTable.java";
  private static final String DELIVERY = "consumer/delivery/Delivery.java";
  private static final String READS = "consumer/delivery/SliceReads.java";
  private static final String WORK = "consumer/delivery/SliceWork.java";

  public static final List<Mutant> ALL =
      Stream.of(
              Mutant.of(
                  "a consumer commits before its handler has returned",
                  "a crash in the handler loses the record",
                  DELIVERY,
                  "running = current;",
                  "running = current; slice.batchHandled(batch.firstOffset(), batch.firstOffset() + 1);"),
              Mutant.of(
                  "a consumer commits what it has only read",
                  "records that wait for a thread are lost",
                  "consumer/delivery/Slice.java",
                  "next == null ? cursor : next.get(0).offset();",
                  "cursor;"),
              Mutant.of(
                  "a consumer continues after a failed batch",
                  "the records of the batch are lost",
                  "consumer/delivery/Retries.java",
                  "slice.batchLimit.batchFailed(failed.batch().size(), failed.nanos());",
                  "slice.restartAt(failed.batch().lastOffset());"),
              Mutant.of(
                  "a batch that spans reads commits all of its last read",
                  "the rest of that read is lost",
                  "consumer/delivery/Slice.java",
                  "return rest < chunk.size()",
                  "return rest == count && rest < chunk.size()"),
              Mutant.of(
                  "a slice takes records past a gap",
                  "a slice that has fallen behind loses records",
                  READS,
                  "isAtCursorOf(slice) && ",
                  ""),
              Mutant.of(
                      "a slice takes records before its cursor",
                      "records of a key are redelivered out of order",
                      READS,
                      "record -> record.offset() >= slice.cursor()",
                      "record -> true")
                  .and(READS, "lease, filterOf(readers, cursors, keys))", "lease, null)"),
              Mutant.of(
                  "a slice has two deliveries at once",
                  "records of a key overtake each other",
                  WORK,
                  "deliver(slice, records.subList(0, count));\n      return true;",
                  "deliver(slice, records); deliver(slice, records); return true;"),
              Mutant.of(
                  "a handler is called after its node knows of a seek",
                  "a fenced owner works beside the next one",
                  DELIVERY,
                  " || slice.claim.isReplaced()",
                  ""),
              Mutant.of(
                  "a commit confirms its whole offset",
                  "an idle slice reports that its database has lost commits",
                  "consumer/delivery/SliceClaim.java",
                  "Math.min(confirmedOffset, offset)",
                  "confirmedOffset < 0 ? confirmedOffset : offset"),
              Mutant.of(
                  "a commit leaves out the confirmed offset",
                  "a database loses commits unnoticed",
                  "consumer/delivery/SliceClaim.java",
                  "reached > storedConfirmedOffset() ? commit.confirming(reached) : commit",
                  "commit"),
              Mutant.of(
                  "a seek does not fence",
                  "the owner's next commit undoes the seek",
                  TABLE,
                  "moved(id, generation, position).withStoreId(null)",
                  "stateOf(id).withPosition(position).withStoreId(null)"),
              Mutant.of(
                  "a seek has the generation of a claim in its entry",
                  "that claim's owner is not fenced",
                  TABLE,
                  "index | OF_SEEK",
                  "index"),
              Mutant.of(
                  "a seek moves only one slice",
                  "the other slices do not repeat their records",
                  TABLE,
                  "case MOVE ->\n          old.forEach(",
                  "case MOVE -> old.stream().limit(1).forEach("),
              Mutant.of(
                  "a rewind moves a slice forwards",
                  "a slice that is behind loses records",
                  "replica/tables/Subscribed.java",
                  "withPosition(Math.min(position, offset))",
                  "withPosition(offset)"),
              Mutant.of(
                  "a seek that is in the log is not recognised",
                  "its caller seeks again and again",
                  TABLE,
                  "if (last != null && last.nonce() == seek.nonce()) {",
                  "if (last == null && last != null) {"),
              Mutant.of(
                  "a seek that another has overtaken counts as done",
                  "the operator's call has no effect",
                  "consumer/Seeks.java",
                  "isDone ? done() : seek(group, mode, slices, position)",
                  "done()"),
              Mutant.of(
                      "new slices begin at the highest position",
                      "the records of the slower slices are lost",
                      TABLE,
                      "mapToLong(this::positionOf).min()",
                      "mapToLong(this::positionOf).max()")
                  .and("consumer/Seeks.java", "positions.size() > 1", "positions.size() < 0")
                  .andIsSlow(),
              Mutant.of(
                      "a skip moves all slices",
                      "the records of the slower slices are lost",
                      TABLE,
                      ".filter(id -> stateOf(id).isNext(position))",
                      "")
                  .and(
                      TABLE,
                      "known.position() == offset ? offset + 1 : known.position()",
                      "offset + 1"),
              Mutant.of(
                  "an ordinary claim keeps the waiting keys",
                  "after an older consumer has repeated some records of a key, the rest are not repeated",
                  TABLE,
                  "keys == null || claim.keeps(keys) ?",
                  "keys == null || index > 0 ?"),
              Mutant.of(
                  "a waiting key does not note its later records",
                  "those records are lost",
                  "consumer/keys/KeySchedule.java",
                  "if (offset > key.last) {",
                  "if (offset > key.last && key.isInPass()) {"),
              Mutant.of(
                  "a position that has passed only other slices' records is not committed",
                  "a slice without records holds back trimming",
                  "consumer/GroupConsumer.java",
                  "Slice::requestCommit",
                  "slice -> {}"),
              Mutant.of(
                  "the lease of a dead consumer never ends",
                  "its slices get no other owner",
                  "consumer/assignment/Peers.java",
                  "nowNanos - nanos < entry.member().leaseNanos()",
                  "true"),
              Mutant.of(
                  "no consumer gives a slice up",
                  "new instances get no work",
                  "consumer/assignment/SliceAssignor.java",
                  "balance(takers, receivers, byShare, shares);",
                  ""),
              Mutant.of(
                  "a renewal does not extend the owner's lease",
                  "idle consumers claim their slices again and again",
                  "consumer/assignment/Assignment.java",
                  "leaseEndNanos = sinceNanos +",
                  "leaseEndNanos = hasLease(call.nowNanos()) && !assignment.slices().isEmpty() ? leaseEndNanos : sinceNanos +"))
          .map(Mutant::andRunsAgents)
          .toList();

  private ConsumerMutants() {}
}
