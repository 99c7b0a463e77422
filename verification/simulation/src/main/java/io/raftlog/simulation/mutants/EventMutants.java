package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in conditional appends and in the key index. */
public final class EventMutants {
  private static final String KEYS = "replica/append/RecentKeys.java";
  private static final String BATCH = "replica/append/AdmissionBatch.java";
  private static final String LOOP = "events/AppendLoop.java";
  private static final String REQUESTS = "events/RequestLoop.java";
  private static final String BUILDER = "events/IndexBuilder.java";
  private static final String LOST_UPDATE = "an event is appended to a key that has changed";

  public static final List<Mutant> ALL =
      Stream.of(
              // The leader's check
              Mutant.of(
                  "a new leader trusts its empty memory of keys",
                  "a resent append is stored twice",
                  KEYS,
                  "(maxKeys, endOffset - 1)",
                  "(maxKeys, -1)"),
              Mutant.of(
                  "a leader forgets a key without refusing older offsets",
                  LOST_UPDATE,
                  "replica/tables/LastPositions.java",
                  "return floor + distance;",
                  "return distance == 0 && size >= names ? -1 : floor + distance;"),
              Mutant.of(
                  "a leader checks only the first key",
                  LOST_UPDATE,
                  KEYS,
                  "at < run.runEnd(); at = run.after(at)",
                  "at < run.runEnd(); at = run.runEnd()"),
              Mutant.of(
                  "a leader overlooks a record at the checked offset",
                  LOST_UPDATE,
                  KEYS,
                  "last >= checkedOffset",
                  "last > checkedOffset"),
              Mutant.of(
                  "a leader ignores the keys of plain appends",
                  LOST_UPDATE,
                  BATCH,
                  "recentKeys.add(run, from,",
                  "if (run.kind().isAttempt()) recentKeys.add(run, from,"),
              Mutant.of(
                  "a leader ignores the keys of results",
                  LOST_UPDATE,
                  BATCH,
                  "recentKeys.add(run, run.recordsFrom(), run.count(),",
                  "recentKeys.add(run, run.recordsFrom(), 0,"),
              // The member's loop
              Mutant.of(
                  "a member sends a later offset than it has checked",
                  LOST_UPDATE,
                  LOOP,
                  "range.endOffset(),",
                  "attempts.log().endOffset(),"),
              Mutant.of(
                  "a member looks for an id only after it has sent the events",
                  "a retry conflicts with its own events",
                  LOOP,
                  "if (offset != KeyView.NONE) {",
                  "if (offset != KeyView.NONE && call.wasSent()) {"),
              Mutant.of(
                  "a member looks for an id under the first key only",
                  "an id is stored twice for one key",
                  LOOP,
                  "if (offset != KeyView.NONE) {",
                  "if (offset != KeyView.NONE && keys.isEmpty()) {"),
              Mutant.of(
                  "a member rejects a version without catching up",
                  "a version from a member that is ahead is rejected",
                  LOOP,
                  "(hasChanged || !isVersion ||",
                  "(hasChanged ||"),
              Mutant.of(
                  "a member reports a conflict without catching up",
                  "a lagging member turns a success into a conflict",
                  LOOP,
                  "(hasChanged || !isVersion ||",
                  "(!isVersion ||"),
              // Requests without a version
              Mutant.of(
                  "a leader forgets the ids of requests",
                  "concurrent retries of a request are both stored",
                  KEYS,
                  "lastOffsets.add(id, firstOffset + i);",
                  ""),
              Mutant.of(
                  "a member repeats a request whose attempt may be trimmed",
                  "one call stores its record twice",
                  REQUESTS,
                  "call.wasSent() || batch.sinceOffset().isPresent()",
                  "batch.sinceOffset().isPresent()"),
              Mutant.of(
                  "a client resends a request with a newer offset",
                  "a lost reply and a trim store a record twice",
                  "remote/client/RemoteRequests.java",
                  "if (!call.mayBeInLog) {",
                  "if (true) {"),
              Mutant.of(
                  "a member sends a request before it looks for the id",
                  "a retry is stored again",
                  REQUESTS,
                  "if (found[i] != KeyView.NONE) {",
                  "if (found[i] != KeyView.NONE && call.wasSent()) {"),
              Mutant.of(
                  "a batch may repeat a request",
                  "the leader stores both copies",
                  "events/MemberEvents.java",
                  "RequestLoop.checkDistinct(batch);",
                  ""),
              Mutant.of(
                  "a reused id fails its whole batch",
                  "a correct request is rejected",
                  "events/RequestQueue.java",
                  "if (all.size() > 1",
                  "if (all.size() < 0"),
              // The index
              Mutant.of(
                  "replayed copies count as events",
                  "a history has an event twice",
                  "events/Labels.java",
                  "DeadLetter.isReplay(record) ?",
                  "false ?"),
              Mutant.of(
                  "the index of another log is kept",
                  "after a restore, keys have the versions of the earlier log",
                  BUILDER,
                  "if (!ModuleWaits.join(check)) {",
                  "if (false) {"),
              Mutant.of(
                  "a failed index counts as empty",
                  "every key looks new",
                  "events/KeyView.java",
                  "long offset = IndexFailure.guard(() -> range.index().last(label, limit));",
                  "long offset; try { offset = range.index().last(label, limit); } catch (RuntimeException e) { offset = NONE; }"),
              Mutant.of(
                  "an index answers before it has caught up",
                  "a read misses events while a dropped index is rebuilt",
                  "events/Indexer.java",
                  "if (lookup.endOffset() > current.endOffset()) {",
                  "if (false) {"),
              Mutant.of(
                  "a read ends where the index ends",
                  "a read returns half of an atomic append",
                  "events/Indexer.java",
                  "range.upTo(lookup.endOffset())",
                  "range"),
              Mutant.of(
                  "the index's start offset is ignored",
                  "after a crash, a key whose rows were swept looks unchanged",
                  BUILDER,
                  "Math.max(startOffset, log.startOffset())",
                  "log.startOffset()"))
          .map(Mutant::andRunsEvents)
          .toList();

  private EventMutants() {}
}
