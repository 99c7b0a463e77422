package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.GroupsView;
import io.raftlog.admin.internal.protocol.Route;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reports the consumer groups' lag and pending dead letters for a command's output. The report's
 * warnings never change the command's exit code.
 */
final class GroupReport {
  private final GroupsView view;
  private final List<String> gaps;

  private GroupReport(GroupsView view, List<String> gaps) {
    this.view = view;
    this.gaps = gaps;
  }

  /** Queries the nodes in order. If none responds, the report is empty and says why. */
  static GroupReport fetch(List<Endpoint> nodes) {
    List<String> gaps = List.of();
    for (Endpoint node : nodes) {
      try {
        return new GroupReport(node.call(Endpoint.Query.of(Route.GROUPS)), List.of());
      } catch (Failure e) {
        gaps = List.of("cannot check for dead letters or paused groups: " + e.getMessage());
      }
    }
    return new GroupReport(new GroupsView(List.of(), List.of(), List.of()), gaps);
  }

  /**
   * Prints why the groups could not be fetched, for example because the nodes are unreachable.
   * Prints nothing if they were fetched.
   */
  void printGaps(Terminal terminal) {
    gaps.forEach(terminal::note);
  }

  /** Whether the groups could be fetched. */
  boolean isComplete() {
    return gaps.isEmpty();
  }

  Optional<GroupsView.Group> group(String log, String name) {
    return view.group(log, name);
  }

  /** Returns the groups with waiting keys of one log, or of all logs if {@code log} is null. */
  List<GroupsView.Group> withWaitingKeys(@Nullable String log) {
    return view.groups().stream()
        .filter(each -> each.waitingKeys() != null && (log == null || each.log().equals(log)))
        .toList();
  }

  @Nullable String lagTime(String log, String name) {
    return group(log, name).map(GroupsView.Group::lagMillis).map(Values::age).orElse(null);
  }

  /** Returns a group's number of pending dead-letter records, or null if it is unknown. */
  @Nullable Long deadLetters(String log, String name) {
    return !gaps.isEmpty() || !view.unmeasured().isEmpty()
        ? null
        : view.deadLetters().stream()
            .filter(each -> each.log().equals(log) && each.name().equals(name))
            .mapToLong(GroupsView.DeadLetters::count)
            .sum();
  }

  GroupsView view() {
    return view;
  }
}
