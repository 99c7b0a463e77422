package io.raftlog.internal.replica.log;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.entry.TrimState;
import io.raftlog.internal.raft.TwoHistoriesException;
import io.raftlog.internal.raft.state.WantedControl;
import io.raftlog.internal.replica.port.ReplicaConfig;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the end of the log: the newest entries, which are in memory, and the offset and times for
 * the next entry. Each entry carries two times. Its timestamp comes from the leader's wall clock.
 * Its <i>log time</i> comes from a monotonic clock that runs only while the log has a leader. Owned
 * by the loop thread; other threads use only the {@link #cache}.
 */
public final class EntryTail {
  private final TailCache cache;
  private final Timestamps timestamps;

  /** The maximum advance of log time between two iterations (rounds) of the event loop. */
  private final long maxNanosPerRound;

  /** The end offset of the last applied entry. */
  private long appliedEndOffset;

  /** The highest log time of all entries seen, including those that were replaced. */
  private long lastLogTime;

  /** On a leader, the difference between log time and the monotonic clock. */
  private long logTimeMinusMonotonic;

  private long nowNanos;

  public EntryTail(
      ReplicaConfig config,
      TailCache cache,
      LongSupplier wallMillis,
      ReplicaLogger log,
      Checkpoint from) {
    this.cache = cache;
    this.timestamps = new Timestamps(wallMillis, log, from.timestamp());
    // A running leader does a round at least once per election timeout, so a gap of more than two
    // timeouts means that the process was paused.
    this.maxNanosPerRound = 2 * config.core().electionTimeoutNanos();
    this.appliedEndOffset = from.endOffset();
    this.lastLogTime = from.logTimeNanos();
  }

  public TailCache cache() {
    return cache;
  }

  /**
   * Sets the time of this round. A long pause between rounds does not count as log time: if all
   * processes are frozen together, no producer can append, so no producer should expire.
   */
  public void setNow(long now) {
    logTimeMinusMonotonic -= Math.max(0, now - nowNanos - maxNanosPerRound);
    nowNanos = now;
  }

  /**
   * Advances the log time by a period in which this idle replica was suspended. Otherwise {@link
   * #setNow} would mistake that period for a pause of the whole process, and would not count it.
   */
  public void slept(long nanos) {
    nowNanos += nanos;
  }

  /**
   * Called when this replica becomes leader. Resumes the log time at its last known value, so that
   * the time without a leader is not counted.
   */
  public void beginToLead() {
    logTimeMinusMonotonic = lastLogTime - nowNanos;
  }

  public long nextLogTime() {
    return Math.max(lastLogTime, nowNanos + logTimeMinusMonotonic);
  }

  /**
   * Estimates the leader's log time from the age of the last entry. Unlike {@link #nextLogTime}, it
   * works on a follower, but it depends on the wall clocks, so only previews may use it.
   */
  public long estimatedLogTime() {
    return lastLogTime + timestamps.nanosSinceLast();
  }

  public long nextTimestamp() {
    return timestamps.next(nowNanos);
  }

  /** The timestamp that this node would give to an entry now. */
  public long clockMillis() {
    return timestamps.current();
  }

  /** The offset that the next record gets. */
  public long endOffset() {
    LogEntry last = cache.get(cache.toIndex());
    return last == null ? appliedEndOffset : last.header().endOffset();
  }

  void applied(LogEntry entry) {
    appliedEndOffset = entry.header().endOffset();
  }

  /**
   * Drops all entries from memory when a snapshot is installed. The log continues after {@code
   * place}, which the snapshot covers.
   */
  void restartAfter(Mark place, Checkpoint snapshot) {
    cache.restartAt(place.index() + 1);
    appliedEndOffset = place.endOffset();
    timestamps.appended(snapshot.timestamp());
    lastLogTime = Math.max(lastLogTime, snapshot.logTimeNanos());
  }

  public long appliedEndOffset() {
    return appliedEndOffset;
  }

  long lastLogTime() {
    return lastLogTime;
  }

  public void append(LogEntry entry) {
    cache.append(entry);
    timestamps.appended(entry.header().timestamp());
    lastLogTime = Math.max(lastLogTime, entry.header().logTimeNanos());
  }

  /**
   * Appends an entry from the leader.
   *
   * @throws TwoHistoriesException if its offsets do not continue the previous entry, although the
   *     leader's previous entry has the same index and term
   */
  public void appendReceived(LogEntry entry) {
    LogEntry previous = cache.get(entry.index() - 1);
    long endOffset = previous == null ? appliedEndOffset : previous.header().endOffset();
    if (entry.header().firstOffset() != endOffset) {
      throw new TwoHistoriesException(
          "entry %s begins at offset %s on the leader, and would begin at %s here"
              .formatted(entry.index(), entry.header().firstOffset(), endOffset));
    }
    append(entry);
  }

  /**
   * Warns if the timestamp of an entry that the leader created is far ahead of this node's clock.
   */
  public void compareClocks(NodeId leader, LogEntry entry) {
    timestamps.received(leader, entry.header().timestamp(), nowNanos);
  }

  /** Creates the no-op or membership entry that the Raft core has requested. */
  public LogEntry control(WantedControl wanted, long index, long term) {
    Membership membership = wanted.membership();
    int bodyBytes = membership == null ? 0 : membership.encodedBytes();
    ByteBuffer entry = ByteBuffer.allocate(EntryLayout.HEADER_BYTES + bodyBytes);
    if (membership != null) {
      membership.encode(entry.duplicate().position(EntryLayout.HEADER_BYTES));
    }
    return seal(membership == null ? EntryKind.NO_OP : EntryKind.MEMBERSHIP, entry, index, term);
  }

  /**
   * Creates the first entry of a log that starts with a given set of voters instead of an election.
   * The entry has no timestamps, so every node creates identical bytes.
   */
  public static LogEntry founding(Membership founders) {
    ByteBuffer entry = ByteBuffer.allocate(EntryLayout.HEADER_BYTES + founders.encodedBytes());
    founders.encode(entry.duplicate().position(EntryLayout.HEADER_BYTES));
    return LogEntry.seal(
        new EntryHeader(EntryKind.MEMBERSHIP, entry.limit(), 0, 1, 1, 0, 0, 0), entry);
  }

  /** Creates an entry that sets the log's start offset and retention. */
  public LogEntry trim(TrimState state, long index, long term) {
    ByteBuffer entry = ByteBuffer.allocate(EntryLayout.HEADER_BYTES + state.encodedBytes());
    entry.duplicate().position(EntryLayout.HEADER_BYTES).put(state.encode());
    return seal(EntryKind.TRIM, entry, index, term);
  }

  /** Creates an entry with a single control operation that the leader itself issues. */
  public LogEntry single(ControlRun run, long index, long term) {
    EntryDraft draft = new EntryDraft(0);
    draft.append(run);
    return seal(EntryKind.RECORDS, draft.finish(), index, term);
  }

  private LogEntry seal(EntryKind kind, ByteBuffer entry, long index, long term) {
    return LogEntry.seal(
        new EntryHeader(
            kind, entry.limit(), 0, index, term, endOffset(), nextTimestamp(), nextLogTime()),
        entry);
  }

  public @Nullable LogEntry get(long index) {
    return cache.get(index);
  }
}
