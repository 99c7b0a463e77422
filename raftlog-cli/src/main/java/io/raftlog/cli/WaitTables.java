package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.GroupsView;
import io.raftlog.admin.internal.protocol.NodeView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Prints the waiting keys and the next attempts of consumer groups. Omits an empty table. */
final class WaitTables {
  private WaitTables() {}

  static void print(Collection<NodeView.Log> logs, GroupReport groups, Terminal terminal) {
    List<List<?>> keyRows = new ArrayList<>();
    List<List<?>> attemptRows = new ArrayList<>();
    for (NodeView.Log log : logs) {
      for (GroupsView.Group group : groups.withWaitingKeys(log.log())) {
        GroupsView.WaitingKeys keys = Objects.requireNonNull(group.waitingKeys());
        keyRows.add(
            Arrays.asList(
                log.log(),
                group.name(),
                keys.count(),
                keys.oldestOffset(),
                age(keys.oldestMillis()),
                time(keys.nextAttemptMillis()),
                keys.aheadLag(),
                age(keys.aheadLagMillis())));
      }
      for (NodeView.Consumer each : log.consumers()) {
        if (each.nextAttemptMillis() != null) {
          attemptRows.add(
              Arrays.asList(
                  log.log(),
                  each.name(),
                  each.node(),
                  each.blockedOffset(),
                  time(each.nextAttemptMillis())));
        }
      }
    }
    print(
        "LOG SUBSCRIPTION WAITING-KEYS OLDEST AGE NEXT-ATTEMPT AHEAD-LAG AHEAD-LAG-TIME",
        keyRows,
        terminal);
    print("LOG SUBSCRIPTION CONSUMER OFFSET NEXT-ATTEMPT", attemptRows, terminal);
  }

  private static void print(String titles, List<List<?>> rows, Terminal terminal) {
    if (!rows.isEmpty()) {
      terminal.text("");
      terminal.table(titles, rows);
    }
  }

  private static @Nullable String age(@Nullable Long millis) {
    return millis == null ? null : Values.age(millis);
  }

  private static @Nullable String time(@Nullable Long epochMillis) {
    return epochMillis == null ? null : Values.time(epochMillis);
  }
}
