package io.raftlog.simulation.operations;

import io.raftlog.ClientRights;
import io.raftlog.Decider;
import io.raftlog.RaftLog;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Decides payments on three members and two clients while nodes, links and key indexes fail, and
 * compares the results with {@link BankModel}. Each process makes one call at a time, because a
 * decider's key locks block real threads.
 */
public final class Bank {
  private static final String LOG = "accounts";
  private static final String SNAPSHOTS = "snapshots";
  private static final List<String> ACCOUNTS = List.of("a", "b", "c");

  /**
   * As many keys as a decider reads concurrently. In a request that has them between its accounts,
   * the two accounts are read at different moments.
   */
  private static final List<String> SPACERS = IntStream.range(0, 8).mapToObj(i -> "s" + i).toList();

  private final World world;
  private final Site site;
  private final Script script;
  private final SeededRandom random;
  private final List<ClientProcess> clients = new ArrayList<>();
  private final List<BankCall> calls = new ArrayList<>();
  private final Set<BankRequest> undecided = new LinkedHashSet<>();

  private Bank(World world) {
    this.world = world;
    this.site = new Site(world);
    this.script = new Script(world, site, "bank");
    this.random = world.newRandom();
    site.indexedLogs.addAll(List.of(LOG, SNAPSHOTS));
    site.clientRights = token -> ClientRights.of("service").allowAll("*");
  }

  /**
   * Runs to the end.
   *
   * @param seconds the virtual time under faults
   * @throws io.raftlog.simulation.checkers.Violation when a rule is broken
   */
  public static void run(World world, long seconds) {
    Bank bank = new Bank(world);
    try {
      bank.script.runToEnd(() -> bank.run(seconds * Site.SECOND));
    } finally {
      bank.clients.forEach(ClientProcess::kill);
    }
  }

  private void run(long faultNanos) {
    site.startMembers(List.of(LOG, SNAPSHOTS));
    site.isHealed = true; // limits the wait for the start
    awaitMembers();
    for (String name : List.of("c1", "c2")) {
      ClientProcess client = new ClientProcess(world, site, name, site.members());
      var unused = client.log(SNAPSHOTS); // keeps the garbage collector from closing the log
      clients.add(client);
    }
    site.isHealed = false;
    new Outages(world, site).start();
    repeat(30 * Site.MILLI, this::startCall);
    repeat(700 * Site.MILLI, this::disturb);
    script.sleep(faultNanos);
    site.isHealed = true;
    script.await(
        "EveryRequestIsDecided",
        undecided::toString,
        () -> undecided.isEmpty() && idle().size() == site.members().size() + clients.size());
    awaitMembers();
    world.counters.add("snapshots.saved", site.committedEnd(SNAPSHOTS));
    BankModel.check(calls, script.readAll(site.running().get(0), LOG));
  }

  private void awaitMembers() {
    script.await(
        "MembersBecomeReady",
        () -> "all members",
        () -> site.members().stream().allMatch(Server::isReady));
  }

  private void repeat(long meanNanos, Runnable task) {
    world.queue.after(
        random.exponential(meanNanos),
        () -> {
          world.watch(task);
          repeat(meanNanos, task);
        });
  }

  private List<Instance> idle() {
    List<Instance> instances = new ArrayList<>(site.running());
    instances.addAll(clients);
    instances.removeIf(instance -> instance.runtime().isInCall());
    return instances;
  }

  private void startCall() {
    List<Instance> idle = idle();
    if (idle.isEmpty() || (site.isHealed && undecided.isEmpty())) {
      return;
    }
    Instance instance = random.pick(idle);
    Decider<BankAccount> decider = newDecider(instance);
    BankCall call = new BankCall(nextRequest(), calls.size());
    calls.add(call);
    undecided.add(call.request);
    world.counters.add("client.appends");
    instance.trace("decide", "call " + call.number + " of " + call.request.id());
    instance
        .runtime()
        .call(
            () -> {
              call.run(decider, () -> site.committedEnd(LOG));
              onEnd(instance, call);
            });
  }

  private void onEnd(Instance instance, BankCall call) {
    instance.trace("decided", call.toString());
    world.counters.add("decisions." + call.result);
    world.counters.add("decisions.conflicts", Math.max(0, call.attempts - 1));
    if (call.result == BankCall.Result.STORED) {
      world.counters.add("client.acknowledged");
      world.counters.add(
          instance instanceof ClientProcess ? "decisions.byClients" : "decisions.byMembers");
    }
    if (call.isDecided()) {
      undecided.remove(call.request);
    }
  }

  private Decider<BankAccount> newDecider(Instance instance) {
    long timeoutNanos =
        !site.isHealed && random.chance(0.4)
            ? random.logUniform(5 * Site.MILLI, Site.SECOND)
            : 5 * Site.SECOND;
    Decider<BankAccount> decider =
        instance
            .decider(
                LOG,
                () -> BankAccount.EMPTY,
                (account, event) -> {
                  world.counters.add("client.reads.records");
                  return account.after(event.text());
                })
            .withTimeout(Duration.ofNanos(timeoutNanos));
    return random.chance(0.2) ? decider : decider.withSnapshots(SNAPSHOTS, "v1", BankAccount.CODEC);
  }

  /** Returns a new request, or a retry. The earlier call may be running, or may have any result. */
  private BankRequest nextRequest() {
    if (site.isHealed || random.nextInt(12) < undecided.size()) {
      return random.pick(List.copyOf(undecided));
    }
    if (!calls.isEmpty() && random.chance(0.3)) {
      BankRequest earlier = random.pick(calls).request;
      return random.chance(0.2) ? earlier.withAnotherAmount() : earlier;
    }
    List<String> others = new ArrayList<>(ACCOUNTS);
    List<String> keys = new ArrayList<>();
    keys.add(others.remove(random.nextInt(others.size())));
    if (random.chance(0.6)) {
      keys.addAll(random.chance(0.4) ? SPACERS : List.of());
      keys.add(random.pick(others));
    }
    boolean isDeposit = keys.size() == 1 && random.chance(0.5);
    return new BankRequest(
        "r" + calls.size(),
        keys,
        isDeposit ? random.between(1, 50) : -random.between(1, 100),
        random.chance(0.15) ? 70 : 0,
        random.chance(0.7),
        random.pick(List.of(BankRequest.Refusal.values())));
  }

  private void disturb() {
    if (site.isHealed || site.running().isEmpty()) {
      return;
    }
    NodeProcess member = random.pick(site.running());
    switch (random.nextInt(6)) {
      case 0 -> count("fault.transfers", member.log(LOG).transferLeadership());
      case 1 -> member.server.keyIndexes.corrupt();
      case 2 -> member.server.crash(random.logUniform(Site.MILLI, 500 * Site.MILLI));
      case 3 -> random.pick(clients).network.disconnect();
      case 4 -> {
        site.starved.add(member.id());
        world.queue.after(random.nextLong(Site.SECOND), () -> site.starved.remove(member.id()));
      }
      default -> {
        RaftLog snapshots = member.log(SNAPSHOTS);
        count("snapshots.trims", snapshots.trimBefore(snapshots.status().endOffset()));
      }
    }
  }

  private void count(String counter, CompletableFuture<?> call) {
    var unused = call.thenRun(() -> world.counters.add(counter));
  }
}
