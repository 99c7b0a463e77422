package io.raftlog.admin.internal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The consumer groups and pending dead letters of all logs of a node.
 *
 * @param unmeasured the logs whose backlog could not be read in time
 */
public record GroupsView(
    List<Group> groups, List<DeadLetters> deadLetters, List<String> unmeasured) {
  /** A consumer group. {@code lagMillis} is null if its log's backlog could not be read. */
  public record Group(
      String log, String name, boolean paused, @Nullable Long lagMillis, List<Slice> slices) {}

  /** A slice's committed offset, and its distance from the end of the log. */
  public record Slice(int slice, long position, long lag) {}

  /** The pending records of one group in one dead-letter log, all before {@code endOffset}. */
  public record DeadLetters(
      String log, String name, String deadLetterLog, long count, long endOffset) {}
}
