package io.raftlog.admin.internal.protocol;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The consumer groups and pending dead letters of all logs of a node.
 *
 * @param unmeasured the logs whose backlog could not be read in time
 */
public record GroupsView(
    List<Group> groups, List<DeadLetters> deadLetters, List<String> unmeasured) {
  /**
   * A consumer group. {@code lagMillis} is null if its log's backlog could not be read, and {@code
   * waitingKeys} is null if no key waits.
   */
  public record Group(
      String log,
      String name,
      boolean paused,
      @Nullable Long lagMillis,
      List<Slice> slices,
      @Nullable WaitingKeys waitingKeys) {
    /** Returns the lag of the keys that do not wait, as a time, or null if it is unknown. */
    public @Nullable Long millisBehind() {
      return waitingKeys == null ? lagMillis : waitingKeys.aheadLagMillis();
    }

    /** Returns the committed offset of the slowest slice. */
    public long committedOffset() {
      return slices.stream().mapToLong(Slice::position).min().orElse(0);
    }
  }

  /**
   * The JSON form of {@link io.raftlog.GroupStatus.WaitingKeys}. The two ages are null if the log's
   * backlog could not be read.
   */
  public record WaitingKeys(
      int count,
      long oldestOffset,
      @Nullable Long oldestMillis,
      @Nullable Long nextAttemptMillis,
      List<Long> aheadOffsets,
      long aheadLag,
      @Nullable Long aheadLagMillis) {}

  /** A slice's committed offset, and its distance from the end of the log. */
  public record Slice(int slice, long position, long lag) {}

  /**
   * The pending records of one group in one dead-letter log, all before {@code endOffset}. {@code
   * sourceRemoved} means that the source log was removed from the node's builder.
   *
   * @param redelivered how many of them need no replay, because a seek redelivers their records; 0
   *     if there are too many to check
   */
  public record DeadLetters(
      String log,
      String name,
      String deadLetterLog,
      long count,
      long endOffset,
      boolean sourceRemoved,
      long redelivered) {
    public DeadLetters withRedelivered(long newRedelivered) {
      return new DeadLetters(
          log, name, deadLetterLog, count, endOffset, sourceRemoved, newRedelivered);
    }
  }

  public Optional<Group> group(String log, String name) {
    return groups.stream()
        .filter(each -> each.log().equals(log) && each.name().equals(name))
        .findAny();
  }

  /** Leaves out the entries of {@code deadLetters} whose count is 0. */
  public GroupsView withOnlyPendingDeadLetters() {
    return new GroupsView(
        groups, deadLetters.stream().filter(each -> each.count() > 0).toList(), unmeasured);
  }
}
