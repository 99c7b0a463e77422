package io.raftlog.simulation.operations;

import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs consumer groups on the logs, and checks that they catch up and become idle. */
final class Groups {
  private static final long STEP_NANOS = 100 * Site.MILLI;

  /** How long idle groups must write nothing. This is longer than any consumer's lease. */
  private static final long IDLE_NANOS = 3_200 * Site.MILLI;

  /**
   * The number of attempts to observe an idle period. The last outage and the expiring leases of
   * dead processes may still cause writes during the first attempts.
   */
  private static final int IDLE_WAITS = 4;

  private final World world;
  private final Site site;
  private final SeededRandom random;
  private final Map<String, List<Group>> byStorageId = new TreeMap<>();
  private boolean isClosed;

  Groups(World world, Site site) {
    this.world = world;
    this.site = site;
    this.random = world.newRandom();
  }

  /** Keeps driving every group on every running node, including removed nodes. */
  void keepConsuming() {
    world.queue.after(
        random.exponential(STEP_NANOS),
        () -> {
          if (isClosed) {
            return;
          }
          for (NodeProcess process : site.running()) {
            process
                .logs
                .replicas()
                .filter(log -> log.config().isApplicationLog() && log.status().isAlive())
                .forEach(log -> of(log).forEach(one -> world.watch(() -> one.step(process, log))));
          }
          keepConsuming();
        });
  }

  private List<Group> of(Replica log) {
    return byStorageId.computeIfAbsent(
        log.config().storageId(),
        id ->
            Stream.of("mails", "index")
                .limit(byStorageId.isEmpty() ? 2 : random.nextInt(2))
                .map(name -> new Group(world, site, log, name, name.equals("index")))
                .toList());
  }

  /**
   * Waits until the groups of these logs are idle, checks their histories, and closes all
   * consumers.
   */
  void checkAndClose(Script script, Set<String> names) {
    NodeProcess witness = site.members().get(0).process().orElseThrow();
    List<Group> groups =
        names.stream()
            .flatMap(name -> of(witness.logs.replica(name).orElseThrow()).stream())
            .toList();
    awaitIdle(script, witness, groups);
    for (Group group : groups) {
      GroupHistory history =
          new GroupHistory(world, site, group, witness.logs.entries(group.logId));
      history.check();
      site.members().forEach(member -> history.checkTable(member.id, log(member, group)));
    }
    isClosed = true;
    byStorageId.values().stream()
        .flatMap(List::stream)
        .flatMap(group -> group.open().stream())
        .forEach(instance -> instance.feed().close());
  }

  private void awaitIdle(Script script, NodeProcess witness, List<Group> groups) {
    for (int waits = 1; !groups.isEmpty(); waits++) {
      for (Group group : groups) {
        script.await("EveryCallCompletes", group::toString, () -> haveCallsEnded(group));
        script.await("GroupsReachTheEnd", group::toString, () -> isAtTheEnd(group));
        script.await("SlicesEvenOut", group::toString, () -> isEven(group));
      }
      long before = writes(witness, groups);
      script.sleep(IDLE_NANOS);
      if (writes(witness, groups) == before) {
        return;
      }
      Violation.unless(waits < IDLE_WAITS, "IdleGroupsWriteNothing", () -> groups + "" + site);
    }
  }

  private static boolean haveCallsEnded(Group group) {
    return group.orders.stream().allMatch(one -> one.future().isDone() || !one.process().isAlive())
        && group.instances.stream()
            .allMatch(
                one -> one.isOpen() || !one.process().isAlive() || one.feed().stopped().isDone());
  }

  private boolean isAtTheEnd(Group group) {
    return site.members().stream()
        .map(member -> log(member, group))
        .allMatch(
            log ->
                IntStream.range(0, group.slices)
                    .mapToObj(index -> group.id.slice(index, group.slices))
                    .allMatch(slice -> isAtTheEnd(log, slice)));
  }

  private static boolean isAtTheEnd(Replica log, SubscriptionId slice) {
    return log.positions().positionOf(slice) == log.reader().endOffset();
  }

  private boolean isEven(Group group) {
    List<NodeProcess> members =
        site.members().stream().map(member -> member.process().orElseThrow()).toList();
    List<Group.Instance> open =
        group.open().stream().filter(one -> members.contains(one.process())).toList();
    List<List<Integer>> shares = open.stream().map(one -> one.feed().status().slices()).toList();
    IntSummaryStatistics sizes = shares.stream().mapToInt(List::size).summaryStatistics();
    return open.stream().map(Group.Instance::process).toList().containsAll(members)
        && sizes.getMax() - sizes.getMin() <= 1
        && shares.stream()
            .flatMap(List::stream)
            .sorted()
            .toList()
            .equals(IntStream.range(0, group.slices).boxed().toList());
  }

  private static long writes(NodeProcess witness, List<Group> groups) {
    return groups.stream()
        .flatMap(group -> witness.logs.entries(group.logId).stream())
        .map(LogEntry::header)
        .filter(header -> header.kind() == EntryKind.RECORDS)
        .count();
  }

  private static Replica log(Server member, Group group) {
    return member.process().orElseThrow().logs.replica(group.logId).orElseThrow();
  }
}
