package io.raftlog.simulation.operations;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.replica.Replica;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Rolls out and undoes releases that add, drop or misspell a log, first under faults and then
 * without. The last release declares every log again, and must find every acknowledged record that
 * was not trimmed.
 */
public final class ReleaseScenario {
  private static final String MAIN_LOG = "orders";
  private static final String MISSPELLED = "ordres";

  /** The log that is added after the faults have ended. */
  private static final String LAST_LOG = "refunds";

  /** The names sort before and after the main log, because the first log identifies a cluster. */
  private static final List<String> OPTIONAL_LOGS = List.of("audit", "payments");

  private final World world;
  private final Site site;
  private final Script script;
  private final SeededRandom random;
  private final Application application;
  private final Rules rules;
  private final MemberWork members;

  /** The logs of the last release that reached every member. */
  private final NavigableSet<String> release = new TreeSet<>(Set.of(MAIN_LOG));

  /** The logs that any member has ever declared, except for the misspelled log. */
  private final NavigableSet<String> allLogs = new TreeSet<>(release);

  private ReleaseScenario(World world) {
    this.world = world;
    this.site = new Site(world);
    this.script = new Script(world, site, "release");
    this.random = script.random;
    this.application = new Application(world, site);
    this.rules = new Rules(world, site, application);
    this.members = new MemberWork(site, script, release);
  }

  /** Runs the scenario with {@code seconds} of faults, and throws the first violation. */
  public static void run(World world, int voters, long seconds) {
    ReleaseScenario run = new ReleaseScenario(world);
    run.script.runToEnd(
        () -> {
          run.install(voters);
          run.deployUnderFaults(seconds);
          run.rollOut(run.allLogs);
          if (run.random.chance(0.2)) {
            run.deployWithoutFaults();
          }
          run.rules.awaitSettled(run.script, run.allLogs);
          run.rules.checkSettled(run.script, run.allLogs);
        });
  }

  private void install(int voters) {
    site.isHealed = true;
    site.startMembers(voters, List.copyOf(release));
    keepChecking();
    awaitReplicated();
    if (random.chance(0.4)) {
      members.add(Server.Role.LEARNER);
    }
  }

  private void keepChecking() {
    rules.checkNow();
    Violation.unless(
        site.members().stream()
            .flatMap(member -> replicas(member, MISSPELLED))
            .noneMatch(log -> log.status().formed()),
        "MisspelledLogStaysEmpty",
        () -> "the log has bootstrapped" + site);
    world.queue.after(100 * Site.MILLI, () -> world.watch(this::keepChecking));
  }

  private void deployUnderFaults(long seconds) {
    site.isHealed = false;
    world.queue.after(seconds * Site.SECOND, () -> site.isHealed = true);
    application.keepAppending();
    new Outages(world, site).start();
    while (!site.isHealed) {
      Server canary = random.pick(site.members());
      switch (random.nextInt(8)) {
        case 0, 1 -> rollOut(nextRelease());
        case 2 -> misspell(canary);
        case 3 -> wipeBeside(canary);
        case 4 -> changeMembers(canary);
        default -> deployAndUndo(canary);
      }
    }
  }

  /** A member's readiness must now guarantee that the logs of both releases work. */
  private void deployWithoutFaults() {
    script.sleep(Outages.LONGEST_NANOS);
    awaitReplicated();
    Server canary = random.pick(site.members());
    restart(canary, misspelledRelease());
    script.sleep(3 * Site.SECOND);
    Violation.unless(!canary.isReady(), "MisspelledLogStaysUnready", site::toString);

    allLogs.add(LAST_LOG);
    deploy(canary, allLogs);
    Violation.unless(
        replicas(canary, LAST_LOG).anyMatch(log -> log.status().formed()),
        "NewLogWorksWhenReady",
        site::toString);
    rollOut(allLogs);
  }

  private Set<String> nextRelease() {
    Set<String> next = new TreeSet<>(release);
    String name = random.pick(OPTIONAL_LOGS);
    if (next.remove(name)) {
      script.note("dropLog", name);
    } else {
      script.note("addLog", name);
      next.add(name);
      allLogs.add(name);
    }
    return next;
  }

  private Set<String> misspelledRelease() {
    Set<String> next = new TreeSet<>(release);
    next.remove(MAIN_LOG);
    next.add(MISSPELLED);
    return next;
  }

  private void rollOut(Set<String> logs) {
    for (Server member : site.members()) {
      if (!member.logs.equals(logs)) {
        // The last member of the old release must still be able to use a dropped log.
        appendOn(member);
        deploy(member, logs);
      }
    }
    release.clear();
    release.addAll(logs);
  }

  /** The other members keep running, so they close and reopen their replicas of an added log. */
  private void deployAndUndo(Server canary) {
    Set<String> next = nextRelease();
    for (long times = random.between(1, 2); times > 0; times--) {
      if (random.chance(0.3)) {
        restart(canary, next);
        script.sleep(random.logUniform(100 * Site.MILLI, 2 * Site.SECOND));
      } else {
        deploy(canary, next);
        appendOn(canary);
        trimOn(canary);
      }
      script.note("undo", canary.id);
      deploy(canary, release);
    }
  }

  private void misspell(Server canary) {
    script.note("misspell", canary.id);
    restart(canary, misspelledRelease());
    script.sleep(random.logUniform(100 * Site.MILLI, 3 * Site.SECOND));
    deploy(canary, release);
  }

  /** The canary declares all logs, because nobody copies a log that no member declares. */
  private void wipeBeside(Server canary) {
    allLogs.add(random.pick(OPTIONAL_LOGS));
    deploy(canary, allLogs);
    appendOn(canary);
    trimOn(canary);
    awaitReplicated();
    Server wiped = random.pick(site.members());
    script.note("newDisk", wiped.id);
    wiped.empty();
    members.listAllMembers(wiped);
    wiped.switchOn();
    awaitReplicated();
    deploy(canary, release);
  }

  /** Replaces a lost canary, or else changes the members once they all declare the same logs. */
  private void changeMembers(Server canary) {
    allLogs.add(random.pick(OPTIONAL_LOGS));
    deploy(canary, allLogs);
    awaitReplicated();
    if (canary.role == Server.Role.LEARNER) {
      rollOut(allLogs);
      members.changeRole(canary);
      return;
    }
    if (random.chance(0.5)) {
      canary.switchOff();
    } else {
      rollOut(allLogs);
    }
    members.replace(canary);
  }

  private void deploy(Server member, Set<String> logs) {
    restart(member, logs);
    script.await("MembersBecomeReady", member.id::value, member::isReady);
  }

  private void restart(Server member, Set<String> logs) {
    script.note("restart", member.id + " with " + logs);
    member.logs.clear();
    member.logs.addAll(logs);
    NodeProcess old = member.process().orElse(null);
    if (old != null) {
      script.await(
          "NodesKeepRunning", old::session, () -> old.agent().isPresent() || !old.isAlive());
      old.close();
      script.await("NodesClose", old::session, () -> !old.isAlive());
    }
  }

  private void appendOn(Server member) {
    for (String name : member.logs) {
      script.insist(
          "append to " + name,
          () -> List.of(member),
          agent -> {
            NodeProcess process = member.process().orElseThrow();
            return application.append(process, process.logs.replica(name).orElseThrow());
          });
    }
  }

  /** Members that do not declare a trimmed log must later reopen it, or copy it to a new disk. */
  private void trimOn(Server member) {
    OPTIONAL_LOGS.stream()
        .filter(name -> member.logs.contains(name))
        .forEach(name -> rules.trim(script, member, name));
  }

  private void awaitReplicated() {
    script.await(
        "EveryMemberReplicatesEveryLog",
        allLogs::toString,
        () -> site.members().stream().allMatch(this::replicatesAllLogs));
  }

  private boolean replicatesAllLogs(Server member) {
    return member.isReady()
        && allLogs.stream()
            .allMatch(name -> replicas(member, name).anyMatch(log -> isSettled(member, log)));
  }

  private boolean isSettled(Server member, Replica log) {
    List<NodeId> voters = site.with(Server.Role.VOTER).stream().map(voter -> voter.id).toList();
    Membership committed = log.members().committed();
    return committed != null
        && committed.voterIds().equals(voters)
        && (member.role == Server.Role.VOTER ? log.status().isReady() : log.status().caughtUp());
  }

  private static Stream<Replica> replicas(Server member, String name) {
    return member.process().stream()
        .flatMap(process -> process.logs.withUndeclared())
        .filter(log -> log.config().logId().equals(name));
  }
}
