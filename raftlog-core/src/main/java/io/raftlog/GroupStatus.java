package io.raftlog;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group's committed offsets, its waiting keys and whether it is paused, as last seen by
 * this member or client. Immutable.
 */
public final class GroupStatus {
  /**
   * The keys that wait after {@link RetryLaterException#forKey}, as of the group's last commits.
   *
   * @param count the number of waiting keys in all slices
   * @param oldestOffset the offset of the oldest waiting record. Read that record for its key and
   *     its age
   * @param nextAttempt when the key of that record is retried; empty if its wait is short, or was
   *     ended early
   * @param aheadOffsets for each slice, the offset before which it has handled all records except
   *     those of its waiting keys
   * @param aheadLag the number of records from the lowest of these offsets to the end of the log,
   *     which is the lag of the keys that do not wait
   */
  public record WaitingKeys(
      int count,
      long oldestOffset,
      Optional<Instant> nextAttempt,
      List<Long> aheadOffsets,
      long aheadLag) {
    /** Copies the list. */
    public WaitingKeys {
      aheadOffsets = List.copyOf(aheadOffsets);
    }
  }

  private final String name;
  private final boolean isPaused;
  private final List<Long> committedOffsets;
  private final @Nullable WaitingKeys waitingKeys;

  private GroupStatus(
      String name,
      boolean isPaused,
      List<Long> committedOffsets,
      @Nullable WaitingKeys waitingKeys) {
    this.waitingKeys = waitingKeys;
    this.name = Objects.requireNonNull(name, "name must not be null");
    this.isPaused = isPaused;
    this.committedOffsets = List.copyOf(committedOffsets);
  }

  /**
   * Creates a status, for implementations of {@link RaftLog} and for tests.
   *
   * @param name the group's name
   * @param isPaused whether the group is paused
   * @param committedOffsets the committed offset of each slice
   * @return the status
   */
  public static GroupStatus of(String name, boolean isPaused, List<Long> committedOffsets) {
    return new GroupStatus(name, isPaused, committedOffsets, null);
  }

  /**
   * Returns a copy with waiting keys, for implementations of {@link RaftLog} and for tests.
   *
   * @param keys the group's waiting keys
   * @return the copy
   */
  public GroupStatus withWaitingKeys(WaitingKeys keys) {
    return new GroupStatus(
        name, isPaused, committedOffsets, Objects.requireNonNull(keys, "keys must not be null"));
  }

  /** {@return the group's name} */
  public String name() {
    return name;
  }

  /** {@return whether the group is {@linkplain RaftLog#pause paused}} */
  public boolean isPaused() {
    return isPaused;
  }

  /** {@return the committed offset of each slice, indexed by the slice's number} */
  public List<Long> committedOffsets() {
    return committedOffsets;
  }

  /** {@return the group's waiting keys, or empty if no key waits} */
  public Optional<WaitingKeys> waitingKeys() {
    return Optional.ofNullable(waitingKeys);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GroupStatus that
        && name.equals(that.name)
        && isPaused == that.isPaused
        && committedOffsets.equals(that.committedOffsets)
        && Objects.equals(waitingKeys, that.waitingKeys);
  }

  @Override
  public int hashCode() {
    return Objects.hash(name, isPaused, committedOffsets, waitingKeys);
  }

  @Override
  public String toString() {
    return "GroupStatus[name=%s, paused=%s, committedOffsets=%s, waitingKeys=%s]"
        .formatted(name, isPaused, committedOffsets, waitingKeys);
  }
}
