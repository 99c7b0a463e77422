package io.raftlog.internal.replica.memory;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The share of one read in a {@link ReadBudget}. Any thread. */
public final class ReadLease {
  /** Who reads, which decides what happens when the budget is tight. */
  public enum Kind {
    /** A caller of {@code read}. It fails instead of waiting. */
    CALLER,
    /** A subscriber that was quick with its last records. */
    PROMPT,
    /** Any other subscriber, also a new one. */
    SLOW
  }

  private final Kind kind;
  final Consumer<ReadBudget> onWait;

  /** Guarded by the budget's lock, like {@link #waiter}. */
  ReadBudget.@Nullable Hold hold;

  ReadBudget.@Nullable Waiter waiter;
  private volatile @Nullable ReadBudget budget;
  private volatile boolean isReleased;

  public ReadLease(Kind kind) {
    this(kind, full -> {});
  }

  /** A lease whose listener is told when the read begins to wait for room. */
  public ReadLease(Kind kind, Consumer<ReadBudget> onWait) {
    this.kind = kind;
    this.onWait = onWait;
  }

  public Kind kind() {
    return kind;
  }

  /** Returns false if the lease is released already: its reader may end during the read. */
  boolean joins(ReadBudget joined) {
    budget = joined; // first, so that a release which is not seen here finds the budget
    return !isReleased;
  }

  /** The bytes that the result keeps in memory. To be called when the read has completed. */
  public long heldBytes() {
    ReadBudget.Hold held = hold;
    return held == null ? 0 : held.cost().bytes();
  }

  /** Whether the budget that has counted this read now gives other readers only short results. */
  public boolean isBudgetTight() {
    ReadBudget joined = budget;
    return joined != null && joined.heldBytes() > joined.capacityBytes() / 2;
  }

  /** Gives back what the read holds, or will hold. Idempotent. */
  public void release() {
    isReleased = true;
    ReadBudget joined = budget;
    if (joined != null) {
      joined.release(this);
    }
  }
}
