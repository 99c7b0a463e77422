package io.raftlog.admin.internal.deadletters;

import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.internal.node.AdminCall;
import io.raftlog.admin.internal.node.Groups;
import io.raftlog.admin.internal.node.ScanBudget;
import io.raftlog.admin.internal.protocol.GroupsView;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.shared.deadletters.Redeliveries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts each group's pending dead letters that are {@linkplain RedeliveredLetters redelivered}.
 * The console polls for these counts, so each is kept until its inputs change. Thread-safe.
 */
public final class RedeliveredCounts {
  /** What a count depends on. A trim of the source log can make a redelivery uncertain. */
  private record Inputs(GroupsView.DeadLetters letters, long lastSeekIndex, long sourceStart) {}

  private final RaftLogNode node;
  private volatile Map<Inputs, Long> known = Map.of();

  public RedeliveredCounts(RaftLogNode node) {
    this.node = node;
  }

  /** Adds the counts to a view. A count stays 0 if one scan's budget does not suffice for it. */
  public GroupsView addTo(GroupsView view, AdminCall request) throws IOException {
    ScanBudget budget = new ScanBudget(request);
    Map<Inputs, Long> current = new HashMap<>();
    List<GroupsView.DeadLetters> counted = new ArrayList<>();
    for (GroupsView.DeadLetters letters : view.deadLetters()) {
      counted.add(letters.withRedelivered(tryCount(letters, current, budget, request)));
    }
    known = current;
    return new GroupsView(view.groups(), counted, view.unmeasured());
  }

  private long tryCount(
      GroupsView.DeadLetters letters,
      Map<Inputs, Long> current,
      ScanBudget budget,
      AdminCall request)
      throws IOException {
    RaftLog log = node.findLog(letters.log()).orElse(null);
    RaftLog deadLetterLog = node.findLog(letters.deadLetterLog()).orElse(null);
    if (log == null || deadLetterLog == null || letters.count() == 0) {
      return 0;
    }
    try {
      long lastSeekIndex = NodeInternals.of(node).lastSeekIndex(log.id());
      Inputs inputs = new Inputs(letters, lastSeekIndex, log.status().startOffset());
      Long count = known.get(inputs);
      if (count == null) {
        if (lastSeekIndex == 0 || budget.isSpent()) {
          return 0;
        }
        count = count(letters, log, deadLetterLog, budget, request);
      }
      current.put(inputs, count);
      return count;
    } catch (RaftLogException | ProblemException | IllegalArgumentException e) {
      return 0; // The status must stay available while a log is unreadable, or is being deleted.
    }
  }

  private long count(
      GroupsView.DeadLetters letters,
      RaftLog log,
      RaftLog deadLetterLog,
      ScanBudget budget,
      AdminCall request)
      throws IOException {
    DeadLetterSource source = new DeadLetterSource(letters.log(), letters.name());
    Redeliveries seeks = Groups.redeliveries(node, log, letters.name());
    if (seeks.isEmpty()) {
      return 0;
    }
    ReplayProgress progress = ReplayProgress.of(deadLetterLog, source, request);
    RedeliveredLetters.Scan scan =
        new RedeliveredLetters(log, deadLetterLog, source, seeks, progress, request)
            .scanPending(budget);
    return scan.endOffset() < letters.endOffset() ? 0 : scan.offsets().size();
  }
}
