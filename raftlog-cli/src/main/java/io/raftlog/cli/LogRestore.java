package io.raftlog.cli;

import io.raftlog.NodeId;
import io.raftlog.admin.internal.protocol.Words;
import io.raftlog.internal.backup.LogReplacement;
import io.raftlog.internal.backup.restore.RestoreTime;
import io.raftlog.internal.replica.port.FeatureLevels;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Previews and runs {@code restore --log}. */
record LogRestore(String log, NewMember member, Terminal terminal) {
  private static final String AFTER_UNDO =
      "First correct any retention in the builder that would trim these records again. Consumer groups and outboxes continue where they were. If a group has skipped the trimmed records, rewind it, or call Database.rebuild if it is transactional.";

  /** A consumer group of another log, with its committed offset at the restored time. */
  record Group(String log, String group, long offset) {}

  record Report(
      StoredLogs.Summary log,
      long droppedRecords,
      List<Group> groups,
      boolean replaced,
      @Nullable String saved) {}

  /** Restores from a folder at {@code time}, or with null from an export. */
  void run(Path backup, @Nullable RestoreTime time, boolean undoTrims, boolean yes)
      throws IOException {
    String cluster;
    NodeId node;
    LogReplacement replacement;
    LogReplacement.Effect effect;
    try (StoredLogs logs = new StoredLogs(member.directory, terminal)) {
      cluster = member.cluster.isEmpty() ? logs.directory.clusterId() : member.cluster;
      node = member.id.isEmpty() ? logs.directory.nodeId() : new NodeId(member.id);
      replacement =
          time == null ? LogReplacement.of(backup, log) : time.replacement(log, undoTrims);
      effect = replacement.preview(logs.names().contains(log) ? logs.storage(log) : null);
    }
    StoredLogs.Summary contents = StoredLogs.Summary.of(replacement.contents);
    List<Group> groups = new ArrayList<>();
    if (time != null && !undoTrims) {
      time.committedOffsetsExcept(log)
          .forEach(
              (other, offsets) ->
                  offsets.forEach((name, offset) -> groups.add(new Group(other, name, offset))));
    }
    print(contents, time, groups);
    if (replacement.recordsUnchangedEnd()) {
      terminal.text(
          "The log has a transactional consumer or an outbox, so this raises its feature level to %s. If a member runs an earlier release than this command, use that release's command instead."
              .formatted(FeatureLevels.EARLIER_FORMATIONS));
    }
    if (!yes) {
      terminal.data(new Report(contents, effect.droppedRecords(), groups, false, null));
    }
    Action.announce(yes, Optional.of(cluster), describe(effect, node), terminal);
    try (RocksDbStorage storage = RocksDbStorage.at(member.directory)) {
      storage.open(cluster, node);
      effect = replacement.apply(storage, node.value());
    }
    String saved = effect.saved() == null ? null : effect.saved().toString();
    terminal.data(new Report(contents, effect.droppedRecords(), groups, true, saved));
    if (saved != null) {
      terminal.text("The replaced log is saved as %s.".formatted(saved));
    } else if (effect.droppedRecords() > 0) {
      terminal.text(
          "The backup folder has the dropped records; `raftlog read --backup` prints them, with --at and the LAST-POINT that `raftlog verify` shows for the replaced log.");
    }
    terminal.text("Do the same for every member, and compare the checksums. Then start them all.");
    terminal.text(undoTrims ? AFTER_UNDO : NewMember.OFFSET_WARNING);
    terminal.text("Restart the log's clients, because they treat it as a different log.");
  }

  private void print(StoredLogs.Summary contents, @Nullable RestoreTime time, List<Group> groups) {
    StoredLogs.Summary.printTable(List.of(contents), terminal);
    terminal.text("Checksum: " + contents.checksum());
    if (time != null) {
      terminal.text(
          "Restore point: %s of cluster %s"
              .formatted(time.point().file().name(), time.point().clusterId()));
    }
    if (!groups.isEmpty()) {
      terminal.text(
          "If one of these groups appends to %s, pause it before you stop the members. After the start, rewind it to the listed offset, and then resume it:"
              .formatted(log));
      terminal.table(
          "LOG GROUP OFFSET",
          groups.stream().map(each -> List.of(each.log(), each.group(), each.offset())).toList());
    }
  }

  private String describe(LogReplacement.Effect effect, NodeId node) {
    return "this replaces log %s of node %s, and drops %s"
        .formatted(
            log,
            node,
            effect.droppedRecords() == 0
                ? "no record"
                : "%s from offset %s on"
                    .formatted(
                        Words.count(effect.droppedRecords(), "acknowledged record"),
                        effect.droppedFrom()));
  }
}
