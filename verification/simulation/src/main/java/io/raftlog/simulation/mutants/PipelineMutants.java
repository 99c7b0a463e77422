package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in the tracking of a handler's writes. */
public final class PipelineMutants {
  private static final String WRITES = "consumer/writes/HandlerWrites.java";
  private static final String QUEUE = "events/RequestQueue.java";

  public static final List<Mutant> ALL =
      Stream.of(
              Mutant.of(
                  "a record is committed while its writes are pending",
                  "a crash loses the record's result",
                  WRITES,
                  "!isPending(0, number) && failed.lowerKey(Place.first(number)) == null",
                  "failed.lowerKey(Place.first(number)) == null"),
              Mutant.of(
                  "a record is committed although its write has failed",
                  "an outage of the target log loses results",
                  WRITES,
                  "!isPending(0, number) && failed.lowerKey(Place.first(number)) == null",
                  "!isPending(0, number)"),
              Mutant.of(
                  "a callback that rethrows counts as a recovery",
                  "a handler that wraps its failures loses results",
                  "shared/writes/HandlerFuture.java",
                  "thrown == null ? failureOf(this) : null",
                  "failureOf(this)"),
              Mutant.of(
                  "a chained write belongs to no call",
                  "a record is committed without the result that a callback appends",
                  "shared/writes/Write.java",
                  "HandlerScope.owner()",
                  "HandlerScope.current()"),
              Mutant.of(
                  "a handler has several batches of requests in flight",
                  "a key's results are stored out of order",
                  QUEUE,
                  "name == null ? maxCalls : 1",
                  "maxCalls"),
              Mutant.of(
                  "a queued request ignores the failure of an earlier write",
                  "the retried result is stored behind a later result",
                  QUEUE,
                  "write.obstacle();",
                  "null;"),
              Mutant.of(
                  "a reopened producer ignores the failure of an earlier write",
                  "the retried result is stored behind a later result",
                  "handles/ReopeningHandle.java",
                  "return write.obstacle();",
                  "return null;"),
              Mutant.of(
                  "a write is sent although the previous write of its key has failed",
                  "the retried result is stored behind a later result",
                  WRITES,
                  "hasFailures ? findEarlierFailure(this) : null",
                  "null"),
              Mutant.of(
                  "a batch that exceeds the target log's capacity keeps its size",
                  "the slice stores the batch's first results forever",
                  "consumer/delivery/Retries.java",
                  "batch.size() > 1 && Failure.of(failed.cause()).cause() instanceof",
                  "false && failed.cause() instanceof"),
              Mutant.of(
                      "a consumer redelivers a record whose writes are pending",
                      "an outage adds a copy of the result for each delivery",
                      "consumer/delivery/SliceWork.java",
                      "unsettled.maybeAdd(slice, delivery);",
                      "")
                  .andIsSlow(),
              Mutant.of(
                  "every failed write uses an attempt",
                  "an outage of the target log makes dead letters",
                  "consumer/writes/WriteFaults.java",
                  "if (concernsRecord(own)) {",
                  "if (true) {"))
          .map(Mutant::andRunsPipelines)
          .toList();

  private PipelineMutants() {}
}
