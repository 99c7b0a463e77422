package io.raftlog.simulation.operations;

import io.raftlog.LogStatus;
import io.raftlog.internal.replica.Replica;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Checks {@code closeWaitsForMajority} in both directions: closing members never cost a serving
 * cluster its majority, and a member that the majority does not need stops promptly.
 */
public final class ShutdownScenario {
  private static final String LOG = "orders";
  private static final int ROUNDS = 3;
  private static final long PROBE_NANOS = 10 * Site.MILLI;

  /** Longer than any run. */
  private static final Duration LIMIT = Duration.ofHours(1);

  /** Enough for an election, and for a faulty member to become unready. */
  private static final long SETTLE_NANOS = 5 * Site.SECOND;

  /** Enough for several collisions of claims, and for the close itself. */
  private static final long PROMPT_NANOS = 8 * Site.SECOND;

  private final World world;
  private final Site site;
  private final Script script;
  private final SeededRandom random;
  private final Application application;
  private final int majority;

  private ShutdownScenario(World world, int members) {
    this.world = world;
    this.site = new Site(world);
    this.script = new Script(world, site, "shutdown");
    this.random = world.newRandom();
    this.application = new Application(world, site);
    this.majority = members / 2 + 1;
    site.isHealed = true;
    site.majorityWait = LIMIT;
  }

  /** Runs the scenario with the given number of voters, and throws the first violation. */
  public static void run(World world, int members) {
    ShutdownScenario run = new ShutdownScenario(world, members);
    run.script.runToEnd(
        () -> {
          // Idle logs sleep only on a node with three or more logs.
          run.site.startMembers(
              members, run.random.chance(0.5) ? List.of(LOG) : List.of(LOG, "payments", "refunds"));
          // A bootstrap needs every member, and readiness waits for it only for a limited time.
          run.site.members().forEach(run::awaitBootstrap);
          for (int round = 0; round < ROUNDS; round++) {
            run.closeSome(run.disableMinority());
          }
          run.disableMinority();
          run.closeAll();
        });
  }

  /** Takes up to a minority of the members out of service, and returns the other members. */
  private List<Server> disableMinority() {
    List<Server> healthy = new ArrayList<>(site.members());
    healthy.forEach(member -> member.delayStart(0));
    awaitReady(healthy);
    for (int faults = random.nextInt(majority); faults > 0; faults--) {
      Server victim = healthy.remove(random.nextInt(healthy.size()));
      world.counters.add("fault.outages");
      if (random.chance(0.3) && replicaOn(victim).status().role() == LogStatus.Role.FOLLOWER) {
        starve(victim, healthy.get(0));
      } else if (random.chance(0.3)) {
        script.note("partition", victim.id);
        site.network.isolate(victim.id);
      } else {
        crash(victim);
      }
      appendOn(healthy.get(0));
    }
    script.sleep(SETTLE_NANOS);
    awaitReady(healthy);
    return healthy;
  }

  /**
   * Makes a follower fall behind. Until it lacks an entry, a leadership transfer can still elect
   * it. It then crashes instead, because a starved leader would lose all forwarded appends.
   */
  private void starve(Server follower, Server other) {
    script.note("starve", follower.id);
    site.starved.add(follower.id);
    script.end(script.begin("append", () -> List.of(other), agent -> append(other)));
    if (replicaOn(follower).status().role() == LogStatus.Role.LEADER) {
      crash(follower);
    }
  }

  private void crash(Server member) {
    script.note("crash", member.id);
    member.crash(LIMIT.toNanos());
  }

  /** Closes some of the healthy members, but not all. */
  private void closeSome(List<Server> healthy) {
    List<Server> staying = new ArrayList<>(healthy);
    List<Server> closing = new ArrayList<>();
    for (int count = 1 + random.nextInt(healthy.size() - 1); count > 0; count--) {
      closing.add(staying.remove(random.nextInt(staying.size())));
    }
    site.isHealed = false;
    site.gossipLoss = random.pick(List.of(0.0, 0.5, 0.9, 1.0));
    close(closing);
    script.sleep(3 * Site.SECOND);
    site.gossipLoss = 0;
    site.isHealed = true;

    int needed = Math.max(majority, staying.size());
    requirePromptly("UnneededMembersStop", () -> running(healthy).size() <= needed);
    script.sleep(2 * Site.SECOND);
    if (!running(closing).isEmpty()) {
      interruptReadiness(staying);
    }
    // No closed member has restarted yet, so one check covers the whole time since the closes.
    Violation.unless(
        running(healthy).size() >= majority,
        "ClosesKeepTheMajority",
        () -> "too many members have stopped" + site);
    appendOn(staying.get(0));
    replace(running(closing));
  }

  /** Makes members unready for longer than a closing member's backoff. They keep replicating. */
  private void interruptReadiness(List<Server> members) {
    script.note("unready", members.size());
    List<Runnable> releases =
        members.stream()
            .map(member -> member.process().orElseThrow().runtime.blockCallbacks())
            .toList();
    script.await(
        "LastingFaultsMakeMembersUnready",
        () -> "the blocked members",
        () -> members.stream().noneMatch(Server::isReady));
    script.sleep(3 * Site.SECOND);
    releases.forEach(Runnable::run);
  }

  /** Restores all other members, so that the waiting members can stop in turn. */
  private void replace(List<Server> waiting) {
    site.network.heal();
    site.starved.clear();
    if (waiting.isEmpty()) {
      return;
    }
    script.note("waited", waiting.size());
    List<Server> others = site.where(server -> server.isMember() && !waiting.contains(server));
    others.forEach(member -> member.delayStart(0));
    awaitReady(others);
    requirePromptly("UnneededMembersStop", () -> running(waiting).isEmpty());
  }

  private void closeAll() {
    close(running(site.members()));
    requirePromptly("WholeClusterStops", () -> running(site.members()).isEmpty());
  }

  /** Closes members at the same instant or in quick succession, and keeps them down. */
  private void close(List<Server> members) {
    boolean isSimultaneous = random.chance(0.5);
    for (Server member : members) {
      member.delayStart(LIMIT.toNanos());
      member.process().orElseThrow().close();
      if (!isSimultaneous) {
        script.sleep(random.logUniform(Site.MILLI / 10, Site.SECOND));
      }
    }
  }

  private void requirePromptly(String rule, BooleanSupplier condition) {
    long dueNanos = world.now() + PROMPT_NANOS;
    while (!condition.getAsBoolean()) {
      Violation.unless(world.now() < dueNanos, rule, () -> "a member still waits" + site);
      script.sleep(PROBE_NANOS);
    }
  }

  private void awaitReady(List<Server> members) {
    script.await(
        "MembersBecomeReady",
        () -> "the running members",
        () -> members.stream().allMatch(Server::isReady));
  }

  private void awaitBootstrap(Server member) {
    awaitReady(List.of(member));
    script.await(
        "LogsBootstrap",
        () -> "the logs of " + member.id,
        () ->
            member.process().orElseThrow().logs.replicas().allMatch(log -> log.status().formed()));
  }

  private void appendOn(Server member) {
    script.insist("append", () -> List.of(member), agent -> append(member));
  }

  private CompletableFuture<?> append(Server member) {
    return application.append(member.process().orElseThrow(), replicaOn(member));
  }

  private static Replica replicaOn(Server member) {
    return member.process().orElseThrow().logs.replica(LOG).orElseThrow();
  }

  private static List<Server> running(List<Server> members) {
    return members.stream().filter(member -> member.process().isPresent()).toList();
  }
}
