package io.raftlog.simulation.operations;

import io.raftlog.simulation.cluster.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Simulates an operator who changes the membership, replaces disks and deploys releases, one
 * procedure at a time. Before discarding a disk, the operator relies only on the members' readiness
 * checks.
 */
final class Operator {
  /** A log that the first release configures statically, and a later release creates at runtime. */
  private static final String OLD_LOG = "legacy";

  /** Logs that later releases add. Their names sort before and after those of the initial logs. */
  private static final List<String> NEW_LOGS = List.of("audit", "payments");

  /** The statically configured logs of the current application release. */
  final SortedSet<String> release = new TreeSet<>();

  private final Site site;
  private final Script script;
  private final SeededRandom random;
  private final Application application;
  private final MemberWork members;

  Operator(Site site, Script script, Application application) {
    this.site = site;
    this.script = script;
    this.random = script.random;
    this.application = application;
    this.members = new MemberWork(site, script, release);
  }

  /** Starts the first members. */
  void install() {
    if (random.chance(0.85)) {
      release.add("orders");
      if (random.chance(0.4)) {
        release.add(OLD_LOG);
      }
    }
    List<Server> first = site.servers.subList(0, random.pick(List.of(1, 2, 3, 3, 3, 3, 4, 5)));
    first.forEach(server -> server.role = Server.Role.VOTER);
    for (Server server : first) {
      members.listAllMembers(server);
      server.logs.addAll(release);
      server.switchOn();
    }
  }

  /** Performs random procedures until the faults end. */
  void work() {
    awaitReady();
    while (!site.isHealed) {
      script.sleep(random.logUniform(10 * Site.MILLI, 3 * Site.SECOND));
      random.pick(choices()).run();
    }
  }

  private List<Runnable> choices() {
    List<Runnable> choices = new ArrayList<>();
    Server member = random.pick(site.members());
    int voters = site.with(Server.Role.VOTER).size();
    boolean isNeeded = member.role == Server.Role.VOTER && voters < 3;
    if (members.hasSpare()) {
      choices.add(() -> members.add(Server.Role.VOTER));
      choices.add(() -> members.add(Server.Role.LEARNER));
      choices.add(members::addAndCancel);
      choices.add(() -> replace(member, !isNeeded && random.chance(0.6)));
    }
    if (member.role == Server.Role.LEARNER || voters > 1) {
      choices.add(() -> members.changeRole(member));
      choices.add(() -> members.remove(member));
    }
    if (!isNeeded) {
      choices.add(() -> newDisk(member));
    }
    if (voters >= (member.role == Server.Role.LEARNER ? 3 : 5)) {
      choices.addAll(Collections.nCopies(3, () -> newDisksWithout(member)));
    }
    String added = random.pick(NEW_LOGS);
    if (!release.contains(added)) {
      choices.add(() -> addLog(added, member, !isNeeded && members.hasSpare()));
    }
    if (release.contains(OLD_LOG)) {
      choices.addAll(Collections.nCopies(2, this::createOldLog));
    }
    choices.add(() -> restart(member));
    return choices;
  }

  private void awaitReady() {
    script.await(
        "MembersBecomeReady",
        () -> "all members",
        () -> site.members().stream().filter(Server::isOn).allMatch(Server::isReady));
  }

  private void replace(Server member, boolean isLost) {
    if (isLost) {
      awaitReady();
      member.switchOff();
    }
    members.replace(member);
  }

  private void newDisk(Server member) {
    awaitReady();
    script.note("newDisk", member.id);
    member.empty();
    if (member.members.size() == 1) {
      // A wiped node that lists only itself would wait just briefly for its cluster.
      members.listAllMembers(member);
    }
    member.switchOn();
    awaitReady();
  }

  /**
   * Replaces the disks of most voters while one member is down. Then restarts that member, and
   * immediately creates a log through it.
   */
  private void newDisksWithout(Server absent) {
    application.create(script, "before", site::members);
    awaitReady();
    script.note("newDisksWithout", absent.id);
    absent.switchOff();
    List<Server> voters = site.with(Server.Role.VOTER);
    voters.stream()
        .filter(Server::isOn)
        .limit(voters.size() / 2 + 1)
        .toList()
        .forEach(this::newDisk);
    application.delete(script, "after");
    absent.switchOn();
    application.create(script, "after", () -> List.of(absent));
  }

  /** Closes a member. Its supervisor then restarts it with the current release. */
  private void restart(Server member) {
    script.note("restart", member.id);
    member.logs.clear();
    member.logs.addAll(release);
    NodeProcess old = member.process().orElse(null);
    if (old != null) {
      script.await(
          "NodesKeepRunning", old::session, () -> old.agent().isPresent() || !old.isAlive());
      old.close();
      script.await("NodesClose", old::session, () -> !old.isAlive());
    }
  }

  /**
   * Rolls out a release with one more statically configured log. Sometimes a log of that name is
   * first created and deleted at runtime.
   */
  private void addLog(String name, Server member, boolean mayLoseMember) {
    if (random.chance(0.6)) {
      application.create(script, name, site::members);
      application.delete(script, name);
      for (Server server : site.members()) {
        // A node that has missed the deletion would refuse to start with the new release.
        script.insist("delete " + name, () -> List.of(server), agent -> agent.logs().delete(name));
      }
    }
    script.note("addLog", name);
    release.add(name);
    boolean losesMember = mayLoseMember && random.chance(0.3);
    for (Server server : site.members()) {
      // Beside a lost voter, the new log keeps updated members unready until all are updated.
      if (member.isOn()) {
        awaitReady();
      }
      if (losesMember && server.equals(member)) {
        member.switchOff();
      } else {
        restart(server);
      }
    }
    if (losesMember) {
      members.replace(member);
    } else if (mayLoseMember && random.chance(0.7)) {
      newDisk(member);
    }
  }

  /**
   * Rolls out a release that calls {@code createLog} at startup for a log that the previous release
   * configured statically.
   */
  private void createOldLog() {
    awaitReady();
    script.note("createOldLog", OLD_LOG);
    release.remove(OLD_LOG);
    for (Server server : site.members()) {
      restart(server);
      var unused =
          script.end(
              script.begin(
                  "create " + OLD_LOG,
                  () -> List.of(server),
                  agent -> agent.logs().create(OLD_LOG, Site.OPTIONS)));
    }
    application.create(script, OLD_LOG, site::members);
  }

  /**
   * Wipes all voters while a learner keeps its data. Their member lists include the learner, so
   * they must not bootstrap the logs again.
   */
  void loseAllVoters() {
    if (site.with(Server.Role.LEARNER).isEmpty()) {
      return;
    }
    script.note("loseAllVoters", "");
    for (Server voter : site.with(Server.Role.VOTER)) {
      voter.empty();
      members.listAllMembers(voter);
    }
    site.members().forEach(Server::switchOn);
    script.sleep(4 * Site.SECOND);
  }
}
