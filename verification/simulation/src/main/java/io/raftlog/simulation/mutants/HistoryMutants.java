package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/**
 * Mutants of the rules that keep one history when disks are swapped during a bootstrap, or restored
 * from volume snapshots. The simulator must find every one of them.
 */
public final class HistoryMutants {
  private static final String ELECTIONS = "raft/Elections.java";
  private static final String FOLLOWER = "raft/FollowerLogic.java";
  private static final String COPY_CHECK = "raft/OlderCopyCheck.java";
  private static final String APPLIER = "replica/log/LogApplier.java";
  private static final String LINEAGE_CHECK = "replica/log/LineageCheck.java";

  private static final List<Mutant> BOOTSTRAP =
      List.of(
          Mutant.of(
              "a heartbeat makes an empty replica join a bootstrap",
              "the log never started after the only disk with the first entry was lost",
              FOLLOWER,
              "&& joins(request)) {",
              ") {"),
          Mutant.of(
              "a vote makes an empty replica join a bootstrap",
              "the log never started after the only disk with the first entry was lost",
              ELECTIONS,
              "votedForIncarnation = envelope.fromIncarnation();",
              "votedForIncarnation = envelope.fromIncarnation(); if (PeerRecognition.isBootstrapped(envelope)) { state.setHardState(state.hardState().bootstrappedAs(envelope.formation())); }"),
          Mutant.of(
              "an empty replica's vote counts after a skipped term",
              "a returning disk hid the records of a second bootstrap",
              ELECTIONS,
              "electionTerm > state.log.lastTerm() + 1",
              "false"),
          Mutant.of(
              "a wiped member does not count towards a unanimous election",
              "one wiped disk blocked the bootstrap forever",
              "raft/VoteTally.java",
              "void abstain(NodeId from) {",
              "void abstain(NodeId from) { if (from != null) { return; }"));

  private static final List<Mutant> OLDER_COPIES =
      List.of(
          Mutant.of(
              "an older copy's vote completes a majority",
              "a restored volume helped to elect a leader without acknowledged records",
              ELECTIONS,
              "OlderCopyCheck.isFromOlderCopy(response) ||",
              ""),
          Mutant.of(
              "an older copy's vote for itself completes a majority",
              "two restored volumes elected each other while the newest member waited",
              ELECTIONS,
              "state.config.incarnation(), state.copyCheck.isOlderCopy());",
              "state.config.incarnation(), false);"),
          Mutant.of(
              "a unanimous election does not count weak votes",
              "a cluster did not start from snapshots of all members",
              "raft/VoteTally.java",
              "consenting.containsAll(membership.voterIds())",
              "false"),
          Mutant.of(
              "a restart loses the index that all voters have stored",
              "a restarted candidate did not recognize a restored volume",
              "replica/log/Recovery.java",
              "hard.storedByAll()",
              "0"),
          Mutant.of(
              "a voter that is only behind counts as an older copy",
              "the commit index was taken for an index that all voters have",
              COPY_CHECK,
              "? storedByAll : 0;",
              "? state.commitIndex() : 0;"),
          Mutant.of(
                  "an older copy counts again before it has the leader's term",
                  "a partly repaired volume helped to elect a leader without acknowledged records",
                  COPY_CHECK,
                  "    if (isOlderCopy()\n",
                  "    if (verifiedIndex >= lostIndex || isOlderCopy()\n")
              .andIsSlow(),
          Mutant.of(
              "an older copy stays one after it has caught up",
              "a repaired member never completed a majority again",
              COPY_CHECK,
              "    if (isOlderCopy()\n",
              "    if (false\n"));

  private static final List<Mutant> TWO_HISTORIES =
      List.of(
          Mutant.of(
              "a leader does not resend the last matching entry",
              "a follower stored the rest of a term that was used twice",
              "raft/LeaderLogic.java",
              "p.resendPreviousEntry(state.log.baseIndex());",
              ""),
          Mutant.of(
              "a follower does not compare a resent entry",
              "the majority served a mix of both histories",
              "replica/MessageIntake.java",
              "applier.checkSameEntry(entry.header());",
              ""),
          Mutant.of(
              "a checkpoint of an abandoned history is installed",
              "a returning leader erased acknowledged records from every disk",
              "replica/trim/CheckpointReceiver.java",
              "applier.checkContinuedBy(checkpoint);",
              ""),
          Mutant.of(
                  "a checkpoint with an earlier term is installed",
                  "a follower lost its records, and stored decreasing terms",
                  FOLLOWER,
                  "baseTerm < committedTerm",
                  "false")
              .andIsSlow(),
          Mutant.of(
                  "a checkpoint's time steps are ignored",
                  "a corrected clock stopped an intact member",
                  APPLIER,
                  "&& !hasLaterStep",
                  "")
              .andIsSlow(),
          Mutant.of(
                  "a time step at the follower's end offset is ignored",
                  "a corrected clock stopped an intact member",
                  APPLIER,
                  "step >= tail.appliedEndOffset()",
                  "step > tail.appliedEndOffset()")
              .andIsSlow(),
          Mutant.of(
              "an older copy waits for an index of an abandoned history",
              "the next failover elected nobody",
              COPY_CHECK,
              "verifiedIndex >= request.commitIndex()",
              "verifiedIndex >= Math.max(lostIndex, request.commitIndex())"),
          Mutant.of(
              "a follower does not compare its lineage with the leader's",
              "ready members served different records at the same offsets",
              LINEAGE_CHECK,
              "own.checksum() != other.checksum()",
              "false"),
          Mutant.of(
              "a candidate with another history gets votes",
              "a stopped follower was restarted and elected, and then stopped the majority",
              "replica/MessageIntake.java",
              "lineage.differsFrom(envelope.lineage())",
              "false"),
          Mutant.of(
              "a lineage omits the timestamps",
              "two uses of one term looked the same",
              "format/message/Lineage.java",
              "entry.timestamp()",
              "0"),
          Mutant.of(
              "a lineage covers only the last term",
              "a later election hid the difference",
              "format/message/Lineage.java",
              "allocate(4 + 3 * 8).putInt(checksum)",
              "allocate(4 + 3 * 8).putInt(0)"),
          Mutant.of(
              "a restart loses the lineage",
              "a restart from a checkpoint hid the difference",
              APPLIER,
              "new LineageCheck(lineage)",
              "new LineageCheck(Lineage.NONE)"),
          Mutant.of(
              "a follower accepts any term for an entry that it has trimmed",
              "a follower with a longer history never compared it",
              FOLLOWER,
              "leaderTerm > state.log.termAt(state.log.baseIndex())",
              "false"),
          Mutant.of(
                  "a follower stores an entry whose offsets do not continue its log",
                  "the directory with the only copy of the records got a gap",
                  "replica/log/EntryTail.java",
                  "if (entry.header().firstOffset() != endOffset) {",
                  "if (false) {")
              .andIsSlow());

  /** These mutants accuse an intact member, which the simulations without restores must notice. */
  private static final List<Mutant> FALSE_ALARMS =
      List.of(
          Mutant.of(
                  "the index that all voters have stored outlives its membership",
                  "a new voter was accused of lacking entries that it never had",
                  COPY_CHECK,
                  "storedByAll >= state.log.membershipIndex() ? storedByAll : 0;",
                  "storedByAll;")
              .andChangesMembers()
              .andIsSlow(),
          Mutant.of(
              "lineages with different origins are compared",
              "a member that had installed a checkpoint was stopped",
              LINEAGE_CHECK,
              "&& own.origin() == other.origin()",
              ""),
          Mutant.of(
              "a candidate with the same history is accused of another",
              "a voter ignored an intact candidate",
              "replica/MessageIntake.java",
              "lineage.differsFrom(envelope.lineage())",
              "!lineage.own().equals(envelope.lineage())"),
          Mutant.of(
              "a lineage continues across an installed checkpoint",
              "a member that had skipped a term was stopped",
              APPLIER,
              "lineage.onCheckpointInstalled();",
              ""));

  public static final List<Mutant> ALL =
      Stream.of(
              BOOTSTRAP.stream().map(Mutant::andSwapsDisks),
              OLDER_COPIES.stream().map(Mutant::andElectsWithCopies),
              TWO_HISTORIES.stream().map(Mutant::andForksTheLog),
              FALSE_ALARMS.stream())
          .flatMap(mutants -> mutants)
          .toList();

  private HistoryMutants() {}
}
