package io.raftlog.internal.raft;

import io.raftlog.internal.format.entry.Extent;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.raft.state.EntryLog;
import io.raftlog.internal.raft.state.HardState;
import io.raftlog.internal.raft.state.Recovered;
import io.raftlog.spi.StoredState.TermStart;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A simulated disk. Writes become durable atomically and in order, after a delay. A crash loses
 * pending writes.
 */
final class Disk {
  /** An entry, and a hash over it and everything before it. */
  record Entry(Extent extent, long hash) {
    static Entry after(@Nullable Entry previous, Extent extent) {
      long hash = previous == null ? 17 : previous.hash();
      Membership membership = extent.membership();
      hash = (hash ^ extent.index()) * 0x9e3779b97f4a7c15L;
      hash = (hash ^ extent.term()) * 0x9e3779b97f4a7c15L;
      hash = (hash ^ extent.bytes()) * 0x9e3779b97f4a7c15L;
      hash ^= hash >>> 29;
      return new Entry(extent, hash * 31 + (membership == null ? 0 : membership.hashCode()));
    }
  }

  private record Pending(
      Effects.Write write,
      List<Entry> entries,
      long commitIndex,
      long storedByAll,
      long dueNanos) {}

  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private final List<Entry> log = new ArrayList<>();
  private HardState hardState = HardState.EMPTY;
  private long commitIndex;
  private long storedByAll;
  private boolean stalled;

  /** Queues a write. The commit index is stored with it, as a checkpoint would store it. */
  void submit(
      Effects.Write write, List<Entry> entries, long commitIndex, long storedByAll, long dueNanos) {
    pending.add(new Pending(write, List.copyOf(entries), commitIndex, storedByAll, dueNanos));
  }

  /** Stops completing writes automatically until {@link #resume} is called. */
  void stall() {
    stalled = true;
  }

  void resume() {
    stalled = false;
  }

  /** Returns the cluster time at which the next write becomes durable. */
  long dueNanos() {
    Pending next = pending.peek();
    return stalled || next == null ? Long.MAX_VALUE : next.dueNanos();
  }

  int pendingWrites() {
    return pending.size();
  }

  /** Completes all writes that are due, and returns the id of the last, or 0 if none is due. */
  long complete(long nowNanos) {
    long last = 0;
    while (!pending.isEmpty() && pending.peek().dueNanos() <= nowNanos) {
      last = completeOne();
    }
    return last;
  }

  /** Completes the oldest pending write even if it is not due, and returns its id. */
  long completeOne() {
    Pending next = pending.remove();
    apply(next);
    return next.write().writeId();
  }

  private void apply(Pending next) {
    Effects.Write write = next.write();
    HardState state = write.hardState();
    check(state.term() >= hardState.term(), "the durable term decreased", state);
    check(
        state.term() > hardState.term()
            || hardState.votedFor() == null
            || Objects.equals(state.votedFor(), hardState.votedFor()),
        "the durable vote changed within a term",
        state);
    check(
        !hardState.isBootstrapped() || state.formation().equals(hardState.formation()),
        "the durable formation changed",
        state);
    hardState = state;
    if (write.truncateFrom() > 0) {
      check(write.truncateFrom() <= log.size(), "nothing to truncate", write);
      log.subList((int) write.truncateFrom() - 1, log.size()).clear();
    }
    if (write.toIndex() >= write.fromIndex()) {
      check(write.fromIndex() == log.size() + 1, "a write leaves a gap", write);
      log.addAll(next.entries());
    }
    check(next.commitIndex() <= log.size(), "committed, but not in this write", write);
    commitIndex = next.commitIndex();
    storedByAll = next.storedByAll();
  }

  private void check(boolean holds, String what, Object value) {
    if (!holds) {
      throw new AssertionError(what + ": " + value + " on a disk with " + hardState);
    }
  }

  /** Simulates a power failure that only the first {@code survivors} pending writes survive. */
  void crash(int survivors) {
    for (int i = 0; i < survivors && !pending.isEmpty(); i++) {
      completeOne();
    }
    pending.clear();
    stalled = false;
  }

  /** Puts a log on the disk, as if it had been written long ago. */
  void preset(HardState state, List<Extent> extents, long committed) {
    hardState = state;
    log.clear();
    for (Extent extent : extents) {
      log.add(Entry.after(log.isEmpty() ? null : log.get(log.size() - 1), extent));
    }
    commitIndex = committed;
  }

  /** Marks a preset log's entries up to an index as committed, and as stored by all voters. */
  void presetStoredByAll(long index) {
    commitIndex = index;
    storedByAll = index;
  }

  long storedByAll() {
    return storedByAll;
  }

  HardState hardState() {
    return hardState;
  }

  List<Entry> log() {
    return log;
  }

  long commitIndex() {
    return commitIndex;
  }

  boolean holds(long index, long hash) {
    return index == 0 || (index <= log.size() && log.get((int) index - 1).hash() == hash);
  }

  /** Returns the state that a replica recovers from this disk at startup. */
  Recovered recover() {
    List<TermStart> terms = new ArrayList<>();
    List<EntryLog.MembershipAt> memberships = new ArrayList<>();
    long term = 0;
    for (Entry entry : log) {
      Extent extent = entry.extent();
      if (extent.term() > term) {
        term = extent.term();
        terms.add(new TermStart(term, extent.index()));
      }
      if (extent.membership() != null) {
        if (extent.index() <= commitIndex) {
          memberships.clear();
        }
        memberships.add(new EntryLog.MembershipAt(extent.index(), extent.membership()));
      }
    }
    return new Recovered(hardState, 1, log.size(), terms, memberships, commitIndex, 0, storedByAll);
  }
}
