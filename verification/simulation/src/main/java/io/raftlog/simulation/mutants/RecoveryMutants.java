package io.raftlog.simulation.mutants;

import java.util.List;

/** Mistakes that keep a caller slow on a healthy cluster, for as long as its load continues. */
public final class RecoveryMutants {
  public static final List<Mutant> ALL =
      List.of(
          Mutant.of(
                  "a producer resends a failed append behind later appends",
                  "retries and new appends keep causing sequence gaps",
                  "handles/ProducerHandle.java",
                  "isDraining = true;",
                  "")
              .andRecoversUnderLoad(),
          Mutant.of(
                  "a member is unready although the majority's disks are just as slow",
                  "each failover writes the client's commands again",
                  "remote/server/ServedLog.java",
                  "&& backend.replica().isDiskBehindMajority()",
                  "")
              .andRecoversUnderLoad()
              .andIsSlow(),
          Mutant.of(
                  "a member writes the retries of commands that have timed out",
                  "the copies keep slow disks behind, so the retries time out too",
                  "machine/Submissions.java",
                  "waiting.removeIf(this::tryCompleteRetry);",
                  "")
              .andRecoversUnderLoad()
              .andIsSlow(),
          Mutant.of(
                  "a client uploads the appends behind a sequence gap",
                  "rejected appends use up a slow link's spare capacity",
                  "remote/client/LogChannel.java",
                  "fault.getKind() == Fault.Kind.SEQUENCE_GAP",
                  "false")
              .andRecoversUnderLoad()
              .andIsSlow(),
          Mutant.of(
                  "a queued write keeps its deadline when it is sent",
                  "each write of a backlog takes effect, fails and is retried",
                  "remote/client/CallTimeouts.java",
                  "isRead ? call.calledNanos : call.sentNanos - call.outageNanos",
                  "call.calledNanos")
              .andRecoversUnderLoad(),
          Mutant.of(
                  "reads time out on a congested link",
                  "their retries keep the link congested",
                  "remote/client/Connection.java",
                  "unansweredPings >= CONGESTED_PINGS",
                  "false")
              .andRecoversUnderLoad());

  private RecoveryMutants() {}
}
