package io.raftlog.admin.internal.node;

import io.raftlog.Consistency;
import io.raftlog.DeadLetter;
import io.raftlog.GroupStatus;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.internal.protocol.GroupsView;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.internal.shared.Backlog;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.internal.shared.deadletters.Redeliveries;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Collects the state of all consumer groups of a node. Thread-safe. */
public final class Groups {
  private Groups() {}

  public static GroupsView view(RaftLogNode node, AdminCall request) throws IOException {
    GroupsView view = new GroupsView(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (var each : backlogs(node, request).entrySet()) {
      RaftLog log = each.getKey();
      Optional<Backlog> backlog = each.getValue();
      backlog.ifPresentOrElse(
          known -> view.deadLetters().addAll(deadLetters(node, log, known)),
          () -> view.unmeasured().add(log.id()));
      log.groups().stream()
          .filter(group -> !DeadLetter.isReplayBookmark(group.name()))
          .forEach(group -> view.groups().add(group(log, group, backlog)));
    }
    view.deadLetters()
        .sort(
            Comparator.comparing(GroupsView.DeadLetters::log)
                .thenComparing(GroupsView.DeadLetters::name));
    return view;
  }

  /**
   * Measures the backlogs of all logs in at most half of the request's remaining time. A log maps
   * to an empty {@code Optional} if its backlog could not be read.
   */
  public static Map<RaftLog, Optional<Backlog>> backlogs(RaftLogNode node, AdminCall request)
      throws IOException {
    long deadlineNanos = System.nanoTime() + request.remaining().toNanos() / 2;
    Map<RaftLog, CompletableFuture<Backlog>> backlogs = new LinkedHashMap<>();
    node.logs().stream()
        .flatMap(name -> node.findLog(name).stream())
        .forEach(
            log ->
                backlogs.put(
                    log,
                    CompletableFuture.completedFuture(log.id())
                        .thenCompose(NodeInternals.of(node)::backlog)));
    Map<RaftLog, Optional<Backlog>> results = new LinkedHashMap<>();
    for (var each : backlogs.entrySet()) {
      results.put(each.getKey(), await(each.getValue(), deadlineNanos));
    }
    return results;
  }

  /** Returns the groups of a log that {@linkplain SubscriptionKind#isReader handle its records}. */
  public static List<GroupStatus> processing(RaftLog log) {
    return log.groups().stream()
        .filter(group -> SubscriptionKind.of(group.name()).isReader())
        .toList();
  }

  /**
   * Rejects a replay to a group that does not exist. The replay would end the dead letters' pending
   * state, and every reader would skip the copies.
   */
  public static void checkReceivesCopies(RaftLog log, AdminCall request) throws IOException {
    String name = request.required("name");
    request.await(log.endOffset(Consistency.LINEARIZABLE));
    if (log.subscriptions().stream().noneMatch(each -> each.name().equals(name))) {
      throw new ProblemException(
          Problem.Kind.NOT_FOUND,
          "log %s has no subscription \"%s\", so no consumer would receive the copies; see `raftlog subscriptions`. If the group was removed, start one of its consumers first, or discard its dead letters"
              .formatted(log.id(), name));
    }
  }

  public static Redeliveries redeliveries(RaftLogNode node, RaftLog log, String group) {
    try {
      return NodeInternals.of(node).redeliveries(log.id(), group);
    } catch (IOException e) {
      throw new ProblemException(Problem.Kind.UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  private static Optional<Backlog> await(CompletableFuture<Backlog> backlog, long deadlineNanos)
      throws IOException {
    try {
      return Optional.of(
          ModuleWaits.get(backlog, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      throw AdminCall.interrupted();
    }
  }

  /**
   * Counts the pending dead-letter records of a log. Omits those of deleted source logs, which
   * cannot be replayed.
   */
  private static List<GroupsView.DeadLetters> deadLetters(
      RaftLogNode node, RaftLog deadLetterLog, Backlog backlog) {
    List<GroupsView.DeadLetters> all = new ArrayList<>();
    long end = deadLetterLog.status().endOffset();
    backlog
        .deadLetters()
        .forEach(
            (source, groups) ->
                groups.forEach(
                    (name, count) ->
                        all.add(
                            new GroupsView.DeadLetters(
                                source,
                                name,
                                deadLetterLog.id(),
                                count,
                                end,
                                node.findLog(source).isEmpty(),
                                0))));
    all.removeIf(each -> !backlog.storedSources().contains(each.log()));
    return all;
  }

  private static GroupsView.Group group(RaftLog log, GroupStatus group, Optional<Backlog> backlog) {
    long end = log.status().endOffset();

    List<GroupsView.Slice> slices = new ArrayList<>();
    for (long offset : group.committedOffsets()) {
      slices.add(new GroupsView.Slice(slices.size(), offset, Math.max(0, end - offset)));
    }
    return new GroupsView.Group(
        log.id(),
        group.name(),
        group.isPaused(),
        backlog
            .map(known -> known.lagTimes().get(group.name()))
            .map(Duration::toMillis)
            .orElse(null),
        slices,
        group
            .waitingKeys()
            .map(keys -> waitingKeys(keys, backlog.map(known -> known.keyAges().get(group.name()))))
            .orElse(null));
  }

  private static GroupsView.WaitingKeys waitingKeys(
      GroupStatus.WaitingKeys keys, Optional<Backlog.KeyAges> ages) {
    return new GroupsView.WaitingKeys(
        keys.count(),
        keys.oldestOffset(),
        ages.map(known -> known.oldest().toMillis()).orElse(null),
        keys.nextAttempt().map(Instant::toEpochMilli).orElse(null),
        keys.aheadOffsets(),
        keys.aheadLag(),
        ages.map(known -> known.aheadLag().toMillis()).orElse(null));
  }
}
