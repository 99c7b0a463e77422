package io.raftlog.internal.replica.append;

import io.raftlog.internal.core.RaftCore;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.format.message.Verdict;
import io.raftlog.internal.replica.log.EntryTail;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ReplicatedTables;
import io.raftlog.internal.replica.tables.Check;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns one batch into an entry: checks each append against the leader's tables, and accepts or
 * drops it. Used once, by {@link Admission}. Owned by the loop thread.
 */
final class AdmissionBatch {
  private final RaftCore core;
  private final ReplicatedTables tables;
  private final ReplicatedTables committed;
  private final Admission.Origin origin;
  private final boolean mayReject;
  private final List<Verdict> verdicts;
  private final ByteBuffer draft;

  private final long firstOffset;
  private final long timestamp;
  private final long logTime;

  /** A copy of the accepted runs, made when something has to be left out; null until then. */
  private @Nullable EntryDraft rest;

  private @Nullable EntryDraft toPark;
  private boolean needsTime;
  private boolean tooEarly;
  private boolean originLags;

  private int takenRecords;
  private boolean tookAny;

  /** The end of the draft's prefix in which every run was accepted. */
  private int takenTo = EntryLayout.HEADER_BYTES;

  /**
   * Prepares the check of a draft.
   *
   * @param tables the committed tables with all of this leader's entries; accepted appends are
   *     added
   * @param draft an entry whose header is empty
   * @param verdicts receives the verdicts on duplicate and rejected appends
   * @param mayReject whether a quorum has confirmed this leader since the draft was first checked;
   *     if not, appends that must be rejected are to be parked
   */
  AdmissionBatch(
      RaftCore core,
      EntryTail tail,
      ReplicatedTables tables,
      ReplicatedTables committed,
      ByteBuffer draft,
      Admission.Origin origin,
      List<Verdict> verdicts,
      boolean mayReject) {
    this.core = core;
    this.tables = tables;
    this.committed = committed;
    this.draft = draft;
    this.origin = origin;
    this.verdicts = verdicts;
    this.mayReject = mayReject;
    this.firstOffset = tail.endOffset();
    this.timestamp = tail.nextTimestamp();
    this.logTime = tail.nextLogTime();
  }

  /**
   * Checks all runs of the draft.
   *
   * @return the entry with the accepted runs, which the tables include already; null if there are
   *     none. If all runs are accepted, the draft's own bytes become the entry
   */
  @Nullable LogEntry take() {
    tables.producers().advanceTo(logTime, core.nextIndex());
    for (RunCursor run = new RunCursor(draft); run.nextRun(); ) {
      if (run.isControl()) {
        takeControl(run);
      } else {
        takeRecords(run);
      }
    }
    return tookAny ? entry() : null;
  }

  /** The appends to park, because they cannot be rejected yet; null if there are none. */
  @Nullable EntryDraft toPark() {
    return toPark;
  }

  /**
   * Whether a parked append's producer is gone from the leader's tables, but still in the committed
   * tables.
   */
  boolean isTooEarly() {
    return tooEarly;
  }

  /** Whether an append may be in the log already, in an entry that its origin has not applied. */
  boolean originLags() {
    return originLags;
  }

  /** Whether a producer has expired at the current log time, which no entry has recorded yet. */
  boolean needsTime() {
    return needsTime;
  }

  /**
   * Accepts a control run that has no outcome yet, and drops any other without a verdict. No
   * verdict is needed, because the origin and all fenced clients see the winning run once it is
   * committed.
   */
  private void takeControl(RunCursor run) {
    ControlRun control = run.control();
    if (tables.outcome(control) != null) {
      leaveOutFromHere();
    } else if (control instanceof ControlRun.Registration registration
        && wasForgottenSinceSent(registration.producer())) {
      mustComeAgain();
      leaveOutFromHere();
    } else {
      tables.apply(control, core.nextIndex());
      takenRecords += run.count();
      tookAny = true;
      keep(run);
    }
  }

  private void takeRecords(RunCursor run) {
    ProducerId producer = run.producer();
    long sequence = run.firstSequence();
    int[] crcs = run.crcs();
    Check check = tables.producers().check(producer, run.registration(), sequence, crcs);
    if (check.kind() == Check.Kind.NEXT && !mayBeAgain(run)) {
      add(producer, sequence, crcs);
      keep(run);
      return;
    }
    leaveOutFromHere();
    int done = 0;
    for (int at = run.recordsFrom(); at < run.runEnd(); ) {
      int count = run.listLength(at);
      int end = at;
      for (int i = 0; i < count; i++) {
        end = run.after(end);
      }
      takeAppend(run, sequence + done, Arrays.copyOfRange(crcs, done, done + count), at, end);
      done += count;
      at = end;
    }
  }

  /**
   * Checks one append of a run that is not accepted as a whole. In the draft, its records begin at
   * {@code from} and end before {@code to}.
   */
  private void takeAppend(RunCursor run, long sequence, int[] crcs, int from, int to) {
    ProducerId producer = run.producer();
    Check check = tables.producers().check(producer, run.registration(), sequence, crcs);
    int count = crcs.length;
    switch (check.kind()) {
      case NEXT -> {
        if (mayBeAgain(run)) {
          mustComeAgain();
        } else {
          add(producer, sequence, crcs);
          if (rest != null) {
            rest.appendPart(run, draft, from, to, sequence, count);
          }
        }
      }
      case FENCED -> {
        // Dropped without a verdict: the origin sees the newer registration in the log.
      }
      case DUPLICATE, REUSED -> verdicts.add(Verdict.duplicate(producer, sequence, count));
      case GAP, UNKNOWN_PRODUCER -> {
        boolean early =
            !tables.producers().knows(producer) && committed.producers().knows(producer);
        if (early) {
          tooEarly = true;
          needsTime |= forgetsByTimeAlone();
        }
        if (mayReject && !early) {
          verdicts.add(rejection(check.kind(), producer, sequence, count));
        } else {
          toPark = toPark == null ? new EntryDraft(0) : toPark;
          toPark.appendPart(run, draft, from, to, sequence, count);
        }
      }
    }
  }

  private void add(ProducerId producer, long sequence, int[] crcs) {
    tables.producers().apply(producer, sequence, crcs, firstOffset + takenRecords, timestamp);
    takenRecords += crcs.length;
    tookAny = true;
  }

  private void keep(RunCursor run) {
    if (rest == null) {
      takenTo = run.runEnd();
    } else {
      copy(run, rest);
    }
  }

  private void copy(RunCursor run, EntryDraft to) {
    to.appendPart(run, draft, run.recordsFrom(), run.runEnd(), run.firstSequence(), run.count());
  }

  /** Copies the runs accepted so far, since the draft as a whole cannot become the entry. */
  private void leaveOutFromHere() {
    if (rest != null) {
      return;
    }
    rest = new EntryDraft(draft.remaining());
    for (RunCursor run = new RunCursor(draft.duplicate().limit(takenTo)); run.nextRun(); ) {
      copy(run, rest);
    }
  }

  /**
   * Whether an append with the expected sequence could still be a duplicate: its producer may have
   * been evicted by an entry that the origin has not applied yet. That is impossible for a
   * registered producer, which gets a new registration when it returns.
   */
  private boolean mayBeAgain(RunCursor run) {
    return run.registration() == 0 && wasForgottenSinceSent(run.producer());
  }

  /**
   * Whether a producer may have been removed from the tables by an entry that the origin of this
   * draft has not applied.
   */
  private boolean wasForgottenSinceSent(ProducerId producer) {
    return tables.producers().mayHaveForgottenSince(producer, origin.appliedIndex());
  }

  /**
   * Makes the origin resend the append until it has applied the producer's removal. If the origin
   * has found the append in the log by then, it stops resending.
   */
  private void mustComeAgain() {
    originLags = true;
    needsTime |= forgetsByTimeAlone();
  }

  /**
   * Whether a producer expires at the log time of the next entry. That entry must then be written,
   * or no node would ever apply the expiry.
   */
  private boolean forgetsByTimeAlone() {
    return tables.producers().hasForgottenFrom(core.nextIndex());
  }

  /**
   * Creates the verdict for a rejected append. The expected sequence is from the committed table,
   * since callers assume that all earlier sequences are committed. With the leader's own table this
   * could happen: (1) sequences 0 to 3 are in this leader's log, not committed, since the disk
   * hangs; (2) 5 is rejected with 4 as the expected sequence; (3) the caller resends from 4 and
   * drops 0 to 3; (4) the disk fails, and 0 to 3 are lost. Resending records that are about to be
   * committed does no harm.
   */
  private Verdict rejection(Check.Kind kind, ProducerId producer, long sequence, int count) {
    long commitIndex = core.commitIndex();
    if (kind != Check.Kind.GAP) {
      return Verdict.unknownProducer(producer, sequence, count, commitIndex);
    }
    long expected = committed.producers().lastSequence(producer) + 1;
    return Verdict.gap(producer, sequence, count, expected, commitIndex);
  }

  private LogEntry entry() {
    ByteBuffer body = rest == null ? draft : rest.finish();
    EntryHeader header =
        new EntryHeader(
            EntryKind.RECORDS,
            body.limit(),
            takenRecords,
            core.nextIndex(),
            core.term(),
            firstOffset,
            timestamp,
            logTime);
    return LogEntry.seal(header, body);
  }
}
