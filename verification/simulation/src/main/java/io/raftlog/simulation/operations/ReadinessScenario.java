package io.raftlog.simulation.operations;

import io.raftlog.ClusterStatus;
import io.raftlog.LogStatus;
import io.raftlog.internal.replica.Replica;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Checks readiness in both directions: ordinary changes never make a ready member unready, and a
 * lasting fault always does.
 */
public final class ReadinessScenario {
  private static final List<Consumer<ReadinessScenario>> FAULTS =
      List.of(
          ReadinessScenario::partition,
          ReadinessScenario::loseMajority,
          ReadinessScenario::starve,
          ReadinessScenario::hangDisk,
          ReadinessScenario::blockCallbacks,
          ReadinessScenario::wipeDisk);

  /** The number of faults. Any run of this many consecutive seeds covers each fault once. */
  public static final int COUNT = FAULTS.size();

  private static final String LOG = "orders";
  private static final List<String> TENANTS = List.of("tenant-a", "tenant-b", "tenant-c");
  private static final int CHANGES = 10;
  private static final long PROBE_NANOS = 2 * Site.MILLI;
  private static final long ELECTION_NANOS = Site.OPTIONS.electionTimeout().toNanos();

  /** Four election timeouts to notice a fault, even in a sleeping log, and four of grace. */
  private static final long DETECTION_NANOS = 8 * ELECTION_NANOS;

  private final World world;
  private final Site site;
  private final Script script;
  private final SeededRandom random;
  private final Application application;
  private boolean mustStayReady;

  private ReadinessScenario(World world) {
    this.world = world;
    this.site = new Site(world);
    this.script = new Script(world, site, "readiness");
    this.random = world.newRandom();
    this.application = new Application(world, site);
    site.isHealed = true; // disable random faults
  }

  /** Runs the changes and then the fault that a seed selects, and throws the first violation. */
  public static void run(World world, long seed) {
    ReadinessScenario run = new ReadinessScenario(world);
    run.script.runToEnd(
        () -> {
          run.site.startMembers(List.of(LOG));
          run.awaitReady();
          run.restartWithOneWayLinks();
          run.awaitReady();
          run.makeOrdinaryChanges();
          FAULTS.get(Math.floorMod(seed, COUNT)).accept(run);
          run.awaitReady();
        });
  }

  private void awaitReady() {
    script.await(
        "MembersBecomeReady",
        () -> "all members",
        () -> site.members().stream().allMatch(Server::isReady));
  }

  private void makeOrdinaryChanges() {
    mustStayReady = true;
    probe();
    poll();
    for (int i = 0; i < CHANGES; i++) {
      switch (random.nextInt(4)) {
        case 0 -> application.delete(script, random.pick(TENANTS));
        case 1 -> transferLeadership();
        default -> application.create(script, random.pick(TENANTS), site::members);
      }
      script.sleep(random.logUniform(Site.MILLI, 300 * Site.MILLI));
    }
    script.sleep(DETECTION_NANOS / 2);
    mustStayReady = false;
  }

  private void transferLeadership() {
    NodeProcess process = random.pick(site.running());
    for (Replica replica : process.logs.replicas().toList()) {
      if (replica.status().role() == LogStatus.Role.LEADER) {
        script.note("transfer", replica.config().logId());
        replica.transferLeadership(replica.members().peers(), false);
      }
    }
  }

  private void probe() {
    if (mustStayReady) {
      for (Server member : site.members()) {
        Violation.unless(
            member.isReady(), "ChangesKeepMembersReady", () -> member.id + " is unready" + site);
      }
      world.queue.after(PROBE_NANOS, () -> world.watch(this::probe));
    }
  }

  /** Polls the members, as the status does. */
  private void poll() {
    CompletableFuture<ClusterStatus> status =
        random.pick(site.running()).agent().orElseThrow().members().status();
    var unused = status.thenAccept(found -> world.watch(() -> checkPoll(found)));
  }

  private void checkPoll(ClusterStatus status) {
    if (mustStayReady) {
      Violation.unless(
          status.members().stream().allMatch(member -> member.problem().isEmpty()),
          "ChangesKeepMembersReady",
          () -> "a poll found " + status + site);
      world.counters.add("readiness.polls");
      world.queue.after(PROBE_NANOS, this::poll);
    }
  }

  private void partition() {
    Server victim = random.pick(site.members());
    site.network.isolate(victim.id);
    requireUnready("partition", victim, DETECTION_NANOS);
    site.network.heal();
  }

  private void loseMajority() {
    Server survivor = random.pick(site.members());
    site.members().stream().filter(member -> !member.equals(survivor)).forEach(Server::switchOff);
    requireUnready("loseMajority", survivor, DETECTION_NANOS);
    site.members().forEach(Server::switchOn);
  }

  /** A follower receives heartbeats, but no entries. */
  private void starve() {
    Server victim = follower();
    site.starved.add(victim.id);
    appendWithout(victim);
    requireUnready("starve", victim, DETECTION_NANOS);
    site.starved.clear();
  }

  private void hangDisk() {
    Server victim = follower();
    victim.extraSyncNanos = 10 * Site.SECOND;
    appendWithout(victim);
    requireUnready("hangDisk", victim, LogStatus.MAX_STORAGE_DELAY.toNanos() + Site.SECOND);
    victim.extraSyncNanos = 0;
  }

  private void blockCallbacks() {
    Server victim = random.pick(site.members());
    Runnable release = victim.process().orElseThrow().runtime.blockCallbacks();
    requireUnready("blockCallbacks", victim, DETECTION_NANOS);
    release.run();
  }

  /** A wiped member that cannot catch up gets no grace period. */
  private void wipeDisk() {
    Server victim = random.pick(site.members());
    victim.empty();
    site.starved.add(victim.id);
    victim.switchOn();
    requireUnready("wipeDisk", victim, 0);
    site.starved.clear();
  }

  /** A follower of an idle log restarts, and then receives messages but cannot send any. */
  private void restartWithOneWayLinks() {
    script.sleep(ELECTION_NANOS);
    Server victim = follower();
    victim.switchOff();
    if (random.chance(0.5)) {
      site.muted.add(victim.id);
    } else {
      site.members().forEach(peer -> site.network.cut(victim.id, peer.id));
    }
    victim.switchOn();
    requireUnready("oneWayLinks", victim, 0);
    // Probe again, because the wait for the peers' declarations ends after six election timeouts.
    requireUnready("oneWayLinks", victim, 0);
    site.muted.clear();
    site.network.heal();
  }

  /** Returns a follower of {@link #LOG}. */
  private Server follower() {
    return random.pick(
        site.members().stream()
            .filter(member -> replicaOn(member).status().role() == LogStatus.Role.FOLLOWER)
            .toList());
  }

  private static Replica replicaOn(Server member) {
    return member.process().orElseThrow().logs.replica(LOG).orElseThrow();
  }

  private void appendWithout(Server victim) {
    Server other = random.pick(site.where(one -> one.isMember() && !one.equals(victim)));
    script.insist(
        "append",
        () -> List.of(other),
        agent -> application.append(other.process().orElseThrow(), replicaOn(other)));
  }

  /** Requires a member to be unready from the given time on, for longer than a grace period. */
  private void requireUnready(String fault, Server member, long afterNanos) {
    script.note(fault, member.id);
    world.counters.add("fault.outages");
    script.sleep(afterNanos);
    for (int probes = 0; probes < 50; probes++) {
      Violation.unless(
          !member.isReady(),
          "LastingFaultsMakeMembersUnready",
          () -> member.id + " is ready despite " + fault + site);
      script.sleep(ELECTION_NANOS / 10);
    }
  }
}
