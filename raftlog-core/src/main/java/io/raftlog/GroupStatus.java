package io.raftlog;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group's committed offsets and whether the group is paused, as last seen by this member
 * or client. Immutable.
 */
public final class GroupStatus {
  private final String name;
  private final boolean isPaused;
  private final List<Long> committedOffsets;

  private GroupStatus(String name, boolean isPaused, List<Long> committedOffsets) {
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
    return new GroupStatus(name, isPaused, committedOffsets);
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

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GroupStatus that
        && name.equals(that.name)
        && isPaused == that.isPaused
        && committedOffsets.equals(that.committedOffsets);
  }

  @Override
  public int hashCode() {
    return Objects.hash(name, isPaused, committedOffsets);
  }

  @Override
  public String toString() {
    return "GroupStatus[name=%s, paused=%s, committedOffsets=%s]"
        .formatted(name, isPaused, committedOffsets);
  }
}
