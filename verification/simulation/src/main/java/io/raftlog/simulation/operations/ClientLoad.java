package io.raftlog.simulation.operations;

import io.raftlog.AppendResult;
import io.raftlog.ConsumeOptions;
import io.raftlog.LogRecord;
import io.raftlog.Producer;
import io.raftlog.internal.support.Futures;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs three members and two clients that make calls steadily and form a consumer group. */
final class ClientLoad {
  private static final long STEP_NANOS = 200 * Site.MILLI;

  final ProgressGroup group;
  final ClientHistory history;
  final List<ClientCalls> callers = new ArrayList<>();

  private final World world;
  private final Site site;
  private final Script script;
  private final List<ClientProcess> clients = new ArrayList<>();
  private boolean isCalling = true;

  ClientLoad(World world, Site site, Script script, String groupName) {
    this.world = world;
    this.site = site;
    this.script = script;
    ConsumeOptions options =
        ConsumeOptions.DEFAULT
            .withSlices(script.random.pick(List.of(1, 2, 4)))
            .withMaxBatch(script.random.pick(List.of(1, 10, 500)));
    this.group = new ProgressGroup(world, site, groupName, "GroupsMakeProgress", options);
    this.history = new ClientHistory(world, group);
  }

  /** Starts the members, the clients and the calls, and returns when all of them work. */
  void start() {
    site.startMembers(List.of(ProgressLoad.LOG));
    awaitMembers();
    for (ClientProcess client : List.of(newClient(site.members()), newClient(site.members()))) {
      group.consume(client);
      Producer producer = await(client.log(ProgressLoad.LOG).producer(client.session()));
      callers.add(new ClientCalls(world, group, history, client, producer));
    }
    script.await("SlicesEvenOut", group::toString, group::isBalanced);
    step();
    script.sleep(script.random.nextLong(Site.SECOND));
  }

  ClientProcess newClient(List<Server> members) {
    ClientProcess client = new ClientProcess(world, site, "c" + (clients.size() + 1), members);
    clients.add(client);
    return client;
  }

  private void step() {
    group.check();
    if (isCalling) {
      script.random.pick(callers).callAny();
    }
    world.queue.after(script.random.nextLong(2 * STEP_NANOS), () -> world.watch(this::step));
  }

  void awaitMembers() {
    script.await(
        "MembersBecomeReady",
        () -> "all members",
        () -> site.members().stream().allMatch(Server::isReady));
  }

  /** Waits for a call that must succeed, and returns its result. */
  <T> T await(CompletableFuture<T> call) {
    Throwable failure = failureOf(call);
    Violation.unless(failure == null, "CallsSurviveTheFault", () -> group.name + ": " + failure);
    return call.join();
  }

  /** Waits for a call, and returns its failure, or null if it succeeds. */
  @Nullable Throwable failureOf(CompletableFuture<?> call) {
    script.await("EveryCallCompletes", this::toString, call::isDone);
    return Futures.failureOf(call);
  }

  /** Waits for a condition that must hold within a time limit. */
  void within(long nanos, String rule, BooleanSupplier condition) {
    long dueNanos = world.now() + nanos;
    script.await(rule, this::toString, () -> condition.getAsBoolean() || world.now() > dueNanos);
    group.require(
        condition.getAsBoolean(),
        rule,
        () -> "waited %d ms for %s".formatted(nanos / Site.MILLI, clients));
    world.check();
  }

  /**
   * Relaxes the checks for a failover: calls other than {@link Producer} appends may fail, records
   * may be redelivered, and the group gets extra time to reassign its slices.
   */
  void allowFailover(long seconds) {
    group.boundNanos += seconds * Site.SECOND;
    group.mayRedeliver = true;
    allowFailures(EnumSet.complementOf(EnumSet.of(ClientCalls.Kind.PRODUCE)));
  }

  void allowFailures(Set<ClientCalls.Kind> kinds) {
    callers.forEach(caller -> caller.mayFail.addAll(kinds));
  }

  /** Checks that every client can append, and that the group handles those records. */
  void requireService() {
    List<CompletableFuture<Long>> appends =
        callers.stream().map(caller -> caller.produce(ClientHistory.SMALLEST_PAYLOAD)).toList();
    within(
        group.boundNanos,
        "AppendsMakeProgress",
        () -> appends.stream().allMatch(CompletableFuture::isDone));
    script.await(
        "GroupsMakeProgress",
        this::toString,
        () ->
            appends.stream()
                .map(CompletableFuture::join)
                .allMatch(
                    offset -> offset == AppendResult.OFFSET_UNKNOWN || group.isFinished(offset)));
  }

  /** Stops the calls, and compares their outcomes and the group's work with the log. */
  void finish() {
    isCalling = false;
    script.await("EveryCallCompletes", this::toString, history::hasAllOutcomes);
    awaitMembers();
    List<LogRecord> records = script.readAll(site.running().get(0), ProgressLoad.LOG);
    history.check(records);
    script.await(
        "GroupsReachTheEnd",
        this::toString,
        () ->
            records.stream().allMatch(record -> group.isFinished(record.offset()))
                && group.subscriptions().allMatch(status -> status.lag() == 0));
    script.await(
        "StatusRecovers",
        this::toString,
        () ->
            !group.isBlockedBy("") && callers.stream().allMatch(caller -> caller.client.isReady()));
  }

  void killClients() {
    clients.forEach(ClientProcess::kill);
  }

  @Override
  public String toString() {
    return clients + " in " + group;
  }
}
