package io.raftlog.internal.raft;

import io.raftlog.internal.raft.state.Invariants;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the writes that are not durable yet, each with the last index that it makes durable. Holds
 * messages until the write on which they depend is durable. Owned by the loop thread.
 *
 * <p>The dangerous case: entries 5 to 9 are being written when a new leader replaces 7 to 9. The
 * completion of the first write then proves only 5 and 6 durable. So a truncation from 7 lowers the
 * last index of every pending write to at most 6.
 */
final class PendingWrites {
  /**
   * The maximum number of held messages. While a disk hangs, peers keep sending requests. The
   * oldest responses are then dropped, as a network might drop them.
   */
  static final int MAX_HELD = 1000;

  private record Pending(long writeId, long lastIndex) {}

  private record Held(long writeId, Send send) {}

  private final ArrayDeque<Pending> writes = new ArrayDeque<>();
  private final ArrayDeque<Held> held = new ArrayDeque<>();
  private long lastWriteId;
  private long durableWriteId;
  private long durableIndex;

  PendingWrites(long durableIndex) {
    this.durableIndex = durableIndex;
  }

  /** The id that the next write will get. */
  long nextWriteId() {
    return lastWriteId + 1;
  }

  /** The id of the last write that was issued, which may not be durable yet. */
  long lastWriteId() {
    return lastWriteId;
  }

  long add(long lastIndex) {
    lastWriteId++;
    writes.add(new Pending(lastWriteId, lastIndex));
    return lastWriteId;
  }

  void truncate(long fromIndex) {
    durableIndex = Math.min(durableIndex, fromIndex - 1);
    List<Pending> clamped = new ArrayList<>();
    for (Pending write : writes) {
      clamped.add(new Pending(write.writeId(), Math.min(write.lastIndex(), fromIndex - 1)));
    }
    writes.clear();
    writes.addAll(clamped);
  }

  /**
   * Records that all writes up to writeId are durable. Returns the messages that waited for them,
   * in order.
   */
  List<Send> persisted(long writeId) {
    Invariants.check(
        writeId <= lastWriteId, "the storage reported an unknown write as durable", writeId);
    while (!writes.isEmpty() && writes.peek().writeId() <= writeId) {
      durableIndex = Math.max(durableIndex, writes.remove().lastIndex());
    }
    durableWriteId = Math.max(durableWriteId, writeId);
    List<Send> released = new ArrayList<>();
    while (!held.isEmpty() && held.peek().writeId() <= durableWriteId) {
      released.add(held.remove().send());
    }
    return released;
  }

  /**
   * Holds a message until the write is durable. Beyond {@link #MAX_HELD} messages, drops the
   * oldest.
   */
  void hold(long writeId, Send send) {
    if (held.size() == MAX_HELD) {
      held.remove();
    }
    held.add(new Held(writeId, send));
  }

  boolean isDurable(long writeId) {
    return writeId <= durableWriteId;
  }

  /** The last index up to which the current log is durable on this node. */
  long durableIndex() {
    return durableIndex;
  }

  /** Whether a message waits for a write to become durable. */
  boolean holdsMessages() {
    return !held.isEmpty();
  }
}
