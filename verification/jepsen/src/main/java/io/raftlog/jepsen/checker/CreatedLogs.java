package io.raftlog.jepsen.checker;

import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.Operation;
import io.raftlog.jepsen.history.RecordedRun;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Checks that logs created at runtime exist until they are deleted, and no longer. It examines the
 * results of {@code createLog}, and the logs that each node lists at the end.
 *
 * <p>Log names are reused. The history therefore identifies a log as {@code NAME#LIFE} in calls,
 * where LIFE counts the client's logs. Nodes report the log's id, {@code NAME@FORMATION}, where
 * FORMATION is the random id that the log received at bootstrap.
 */
final class CreatedLogs {
  private final RecordedRun run;
  private final Findings findings;

  /** The ids of the logs that no client has tried to delete, by {@code NAME#LIFE}. */
  private final Map<String, String> existing = new LinkedHashMap<>();

  /** The ids of the logs that a client has tried to delete, by {@code NAME#LIFE}. */
  private final Map<String, String> deleting = new HashMap<>();

  private final Set<String> deletedIds = new HashSet<>();

  /**
   * Names of logs that may or may not exist at the end, because a failed {@code createLog} call can
   * still take effect.
   */
  private final Set<String> uncertainNames = new HashSet<>();

  CreatedLogs(RecordedRun run, Findings findings) {
    this.run = run;
    this.findings = findings;
  }

  void check() {
    for (Operation operation : run.operations()) {
      if (operation.f().equals(Event.CREATE)) {
        created(operation);
      } else if (operation.f().equals(Event.DELETE)) {
        deleted(operation);
      }
    }
    for (Event event : run.nemesis()) {
      if (event.f().equals(Event.LOGS)) {
        checkNode(event);
      }
    }
    if (!run.operations(Event.CREATE).isEmpty()
        && run.createdLogs().values().stream().allMatch(log -> log.log().isEmpty())) {
      findings.add(Anomaly.NOTHING_DONE, () -> "no created log has a record");
    }
  }

  private void created(Operation create) {
    if (!create.ok()) {
      uncertainNames.add(create.argument().split("#", 2)[0]);
      return;
    }
    String id = create.result();
    String first = existing.computeIfAbsent(create.argument(), any -> id);
    if (!first.equals(id)) {
      findings.add(Anomaly.LOST_LOG, () -> "another call has found " + first + ": " + create);
    }
    if (deletedIds.contains(id)) {
      findings.add(Anomaly.UNDELETED_LOG, () -> "a deleted log was found: " + create);
    }
  }

  private void deleted(Operation delete) {
    String created = existing.remove(delete.argument());
    if (created != null) {
      deleting.put(delete.argument(), created);
    }
    String id = deleting.get(delete.argument());
    if (id != null && delete.ok()) {
      deletedIds.add(id);
    }
  }

  private void checkNode(Event listing) {
    String node = listing.text("node");
    Set<String> ids = new HashSet<>(listing.texts("led"));
    for (String id : listing.texts("leaderless")) {
      ids.add(id);
      findings.add(Anomaly.LEADERLESS_LOG, () -> id + " has no leader on " + node);
    }
    for (String id : existing.values()) {
      if (!ids.contains(id)) {
        findings.add(Anomaly.LOST_LOG, () -> id + " is not on " + node);
      }
    }
    for (String id : ids) {
      boolean mayExist =
          existing.containsValue(id)
              || deleting.containsValue(id)
              || uncertainNames.contains(id.split("@", 2)[0]);
      if (deletedIds.contains(id) || !mayExist) {
        findings.add(Anomaly.UNDELETED_LOG, () -> id + " is on " + node);
      }
    }
  }
}
