package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/**
 * Mutants that inject typical state machine bugs. {@code MachineTrial} must find every one of them.
 */
public final class MachineMutants {
  public static final List<Mutant> ALL =
      Stream.of(
              Mutant.of(
                  "a state's snapshot is committed before it is complete",
                  "a crash left half a snapshot as the newest one",
                  "machine/SnapshotWriter.java",
                  "Frozen frozen = log.await(this.frozen);",
                  "Frozen frozen = log.await(this.frozen); lease.commit(frozen.offset());"),
              Mutant.of(
                  "commands are applied while the state is saved",
                  "a snapshot had effects from after its index",
                  "machine/MachineFeed.java",
                  ": !writer.isSaving());",
                  ": true);"),
              Mutant.of(
                      "a writer takes another node's begin mark for its own",
                      "a snapshot was stored under the wrong index",
                      "machine/SnapshotWriter.java",
                      "job.nonce == nonce",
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
                      "a reused request id is completed from the table, without a record",
                      "a cache of responses did not compare the request",
                      "machine/RequestTable.java",
                      "outcomeAmong(matches, digest(Sha256.newDigest(), payload))",
                      "outcomeAmong(matches, matches.get(0).digest())")
                  .andIsSlow(),
              Mutant.of(
                  "the log is trimmed beyond the state's snapshot",
                  "a compaction removed entries that no snapshot had",
                  "replica/trim/TrimProposer.java",
                  "Math.min(kept, tables.positions().logMarks().trimLimit())",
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
                  "command.producerId().equals(producerName)",
                  "!producerName.isEmpty()"),
              Mutant.of(
                      "a command with an unknown outcome is appended again",
                      "a retry under a new session was applied twice",
                      "machine/Submissions.java",
                      "failAll(cause, cause);",
                      "if (cause instanceof AppendOutcomeUnknownException) { sendAllAgain(true); } else { failAll(cause, cause); }")
                  .andIsSlow(),
              Mutant.of(
                  "a stopped machine reports its commands as not appended",
                  "an indefinite failure was reported as definite",
                  "machine/Submissions.java",
                  "first.sequence == NONE ? reported(notAppended) : maybeAppended",
                  "notAppended"),
              Mutant.of(
                  "a closed machine leaves its queries waiting",
                  "futures never completed after a shutdown",
                  "machine/ReplicatedMachine.java",
                  "mailbox.failAll(cause, unknown());",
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
                  "state = null; // Drop",
                  "if (step == Step.COMMAND) { return; } // Drop"),
              Mutant.of(
                  "a command is skipped despite a later snapshot",
                  "replicas diverged after a repair by hand",
                  "machine/Skips.java",
                  "lease.snapshotOffset() > offset",
                  "false"),
              Mutant.of(
                  "a node does not object to the skip of a command that it has applied",
                  "a repair by hand undid an acknowledged write",
                  "machine/SkipVote.java",
                  "isDue && objection.isDone()",
                  "false"),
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
                  "boolean isDue = isDue(status)",
                  "boolean isDue = beginOffset < 0 && isDue(status)"),
              Mutant.of(
                  "readers see internal records",
                  "control records reached consumers",
                  "replica/log/LogEntry.java",
                  " && !isInternal(offset); offset++",
                  "; offset++"),
              Mutant.of(
                  "a start does not ask the cluster for its newest snapshot",
                  "an emptied node replayed old commands with new code",
                  "machine/Restore.java",
                  "log.awaitCurrent();\n    // Read the start",
                  "if (log.startOffset() > log.snapshotOffset()) { log.awaitCurrent(); } // Read the start"),
              Mutant.of(
                  "a silent member counts as consenting to a skip",
                  "a timeout was taken for consent",
                  "machine/Skips.java",
                  "overruled.containsAll(silent) && timeouts",
                  "timeouts"),
              Mutant.of(
                      "a machine confirms the skip of a command before its own stop",
                      "a vote was given without checking the own state",
                      "machine/SkipVote.java",
                      "stoppedOffset <= open.commandOffset()",
                      "open.commandOffset() != NO_COMMAND")
                  .andIsSlow(),
              Mutant.of(
                  "a restarted machine answers while a skip is open",
                  "a restart forgot a promise",
                  "machine/MachineFeed.java",
                  " || vote.isOpenBefore(readyOffset)",
                  ""),
              Mutant.of(
                      "a command is skipped that an earlier release has answered",
                      "a restart forgot what was acknowledged",
                      "machine/Skips.java",
                      "AppliedMark.offsetIn(log) > offset",
                      "false")
                  .andIsSlow(),
              Mutant.of(
                  "the other nodes do not load a rebuilt snapshot",
                  "a repair reached only one replica",
                  "machine/MachineFeed.java",
                  "? snapshotOffset > loadedOffset()",
                  "? false"),
              Mutant.of(
                      "a save that hangs keeps its lease",
                      "one stuck node stopped the snapshots of all",
                      "machine/SnapshotWriter.java",
                      "!job.hangs && nowNanos",
                      "nowNanos")
                  .andIsSlow(),
              Mutant.of(
                      "a save that failed writes into the log again",
                      "failed snapshots filled the disk",
                      "machine/SnapshotWriter.java",
                      "if (needsTrial) {",
                      "if (false) {")
                  .andIsSlow(),
              Mutant.of(
                  "a machine is ready while it hangs",
                  "a readiness probe did not see a stuck thread",
                  "machine/Delay.java",
                  "Math.max(last.tookNanos(), nowNanos - last.sinceNanos())",
                  "last.tookNanos()"),
              Mutant.of(
                      "a close leaves the calls to a thread that hangs",
                      "a shutdown waited for the application's code",
                      "machine/ReplicatedMachine.java",
                      "endCalls(Objects.requireNonNull(log.closed()));",
                      "")
                  .andIsSlow(),
              Mutant.of(
                      "a repeated command gets a new sequence",
                      "a retry was applied twice",
                      "machine/Submissions.java",
                      "Math.min(submission.sequence, nextSequence)",
                      "nextSequence")
                  .andIsSlow(),
              Mutant.of(
                      "a command in doubt is repeated after its producer was evicted",
                      "an expired session turned a retry into a new command",
                      "machine/Submissions.java",
                      "isForgotten ? !first.mayBeInLog : repeats && mayPass",
                      "isForgotten || (repeats && mayPass)")
                  .andIsSlow(),
              Mutant.of(
                  "the rule of expiry is not in the snapshot",
                  "a switch of behaviour was lost in a restore",
                  "machine/MachineState.java",
                  "requests.hasIndividualExpiry() ? OWN_EXPIRIES : EXPIRY_IN_ORDER",
                  "EXPIRY_IN_ORDER"))
          .map(Mutant::andRunsMachines)
          .toList();

  private MachineMutants() {}
}
