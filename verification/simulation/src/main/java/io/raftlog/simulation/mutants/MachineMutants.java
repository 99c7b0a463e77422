package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/**
 * Typical bugs of state machines, in our code. {@code MachineTrial} must find every one of them.
 */
public final class MachineMutants {
  /** All of them. */
  public static final List<Mutant> ALL =
      Stream.of(
              Mutant.of(
                  "a state's snapshot is committed before it is complete",
                  "a crash left half a snapshot as the newest one",
                  "machine/SnapshotWriter.java",
                  "Frozen frozen = log.await(handedOver);",
                  "Frozen frozen = log.await(handedOver); lease.commit(frozen.offset());"),
              Mutant.of(
                  "commands are applied while the state is saved",
                  "a snapshot had effects from after its index",
                  "machine/MachineFeed.java",
                  ": !writer.isSaving();",
                  ": true;"),
              Mutant.of(
                      "a writer takes another node's begin mark for its own",
                      "a snapshot was stored under the wrong index",
                      "machine/SnapshotWriter.java",
                      "job.nonce() == nonce",
                      "nonce != 0")
                  .andIsSlow(),
              Mutant.of(
                  "request ids are not in the snapshot",
                  "client sessions were lost in a snapshot",
                  "machine/MachineState.java",
                  "requests.save(out);",
                  "new RequestTable().save(out);"),
              Mutant.of(
                  "request ids are forgotten early",
                  "a session expired while its client repeated",
                  "machine/RequestTable.java",
                  "logTimeNanos + request.expiryNanos()",
                  "logTimeNanos + request.expiryNanos() / 2"),
              Mutant.of(
                  "a reused request id gets the other command's answer",
                  "an idempotency key was not tied to its request",
                  "machine/RequestTable.java",
                  "known.digest() == digest",
                  "true"),
              Mutant.of(
                  "the log is trimmed beyond the state's snapshot",
                  "a compaction removed entries that no snapshot had",
                  "trim/TrimProposer.java",
                  "Math.min(kept, tables.positions().trimLimit())",
                  "kept"),
              Mutant.of(
                  "a linearizable query does not wait for the state",
                  "a read did not wait until its read index was applied",
                  "machine/ReplicatedMachine.java",
                  "Math.max(read.atLeast(), end.endOffset())",
                  "read.atLeast()"),
              Mutant.of(
                  "a restored state answers before it has caught up",
                  "reads went back in time after a restart",
                  "machine/MachineFeed.java",
                  "return nextOffset >= readyOffset ? state : null;",
                  "return state;"),
              Mutant.of(
                  "an answer goes to another node's submitter",
                  "a caller got the result of another proposal",
                  "machine/Submissions.java",
                  "!command.producerId().equals(producerName)",
                  "producerName.isEmpty()"),
              Mutant.of(
                  "a command with an unknown outcome is appended again",
                  "a retry under a new session was applied twice",
                  "machine/Submissions.java",
                  "restart(isForgotten ? null : cause);",
                  "restart(cause instanceof AppendOutcomeUnknownException || isForgotten ? null : cause);"),
              Mutant.of(
                  "a stopped machine reports its commands as not appended",
                  "an indefinite failure was reported as definite",
                  "machine/Submissions.java",
                  "producer == null ? notAppended : maybeAppended",
                  "notAppended"),
              Mutant.of(
                  "a closed machine leaves its queries waiting",
                  "futures never completed after a shutdown",
                  "machine/ReplicatedMachine.java",
                  "queries.failAll(cause);",
                  ""),
              Mutant.of(
                  "timers are lost in a load",
                  "leases did not expire after a restore",
                  "machine/MachineState.java",
                  "wakeAt = machine.wakeAt();\n  }\n\n  long checksum()",
                  "}\n\n  long checksum()"),
              Mutant.of(
                  "an idle log gets no record for a timer",
                  "timers fired only with the next command",
                  "machine/Ticker.java",
                  "signals.send(new Signal(Signal.Kind.TICK, 0));",
                  ""),
              Mutant.of(
                  "the state is kept after an exception",
                  "an exception in apply was logged, and the node went on",
                  "machine/MachineFeed.java",
                  "state = null; // first",
                  "if (isOfCommand) { return; } // first"),
              Mutant.of(
                  "a command is skipped despite a later snapshot",
                  "replicas diverged after a repair by hand",
                  "machine/Skips.java",
                  "lease.snapshotOffset() > offset",
                  "false"),
              Mutant.of(
                  "a node does not object to the skip of a command that it has applied",
                  "a repair by hand undid an acknowledged write",
                  "machine/MachineFeed.java",
                  "objects = !skips.has(signal.number());",
                  "objects = false;"),
              Mutant.of(
                      "a skip that a snapshot covers never completes",
                      "a proposal that a snapshot covered got no outcome",
                      "machine/Skips.java",
                      " || (isAgreed && !isStoppedThere)",
                      "")
                  .andIsSlow(),
              Mutant.of(
                  "no node takes over an abandoned snapshot",
                  "the log grew for ever after a failed snapshot",
                  "machine/SnapshotSchedule.java",
                  "if (!isDue ||",
                  "if (!isDue || beginOffset >= 0 ||"),
              Mutant.of(
                  "readers see internal records",
                  "control records reached consumers",
                  "log/LogEntry.java",
                  " && !isInternal(offset); offset++",
                  "; offset++"))
          .map(Mutant::andRunsMachines)
          .toList();

  private MachineMutants() {}
}
