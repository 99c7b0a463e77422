package io.raftlog.internal.replica.append;

import org.jspecify.annotations.Nullable;

/**
 * Keeps pending appends in the order of their calls, and knows which of them were sent to the
 * current leader. Owned by the loop thread.
 *
 * <p>It is an intrusive linked list, because appends are often removed from the middle when other
 * producers' appends are slower.
 */
final class CallOrder {
  private @Nullable PendingAppend first;
  private @Nullable PendingAppend last;

  /** The first append that was not sent to the current leader; null when all were sent. */
  private @Nullable PendingAppend unsent;

  void add(PendingAppend append) {
    append.previous = last;
    if (last == null) {
      first = append;
    } else {
      last.next = append;
    }
    last = append;
    if (unsent == null) {
      unsent = append;
    }
  }

  /**
   * Removes an append and clears its links. Otherwise a removed append in the old GC generation
   * would keep all later appends alive.
   */
  void remove(PendingAppend append) {
    if (append.previous == null) {
      first = append.next;
    } else {
      append.previous.next = append.next;
    }
    if (append.next == null) {
      last = append.previous;
    } else {
      append.next.previous = append.previous;
    }
    if (unsent == append) {
      unsent = append.next;
    }
    append.previous = null;
    append.next = null;
  }

  @Nullable PendingAppend first() {
    return first;
  }

  @Nullable PendingAppend firstUnsent() {
    return unsent;
  }

  /** Marks all appends as not sent. */
  void rewind() {
    unsent = first;
  }

  /** Marks an append, and all before it, as sent. */
  void sentUpTo(PendingAppend append) {
    unsent = append.next;
  }
}
