package io.raftlog.simulation.operations;

import io.raftlog.Members;
import io.raftlog.internal.cluster.catalog.Catalog;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The operator's membership changes, as docs/operate/logs-and-members.md describes them. */
final class MemberWork {
  private final Site site;
  private final Script script;
  private final SeededRandom random;

  /** The statically configured logs of the current application release. */
  private final Set<String> release;

  MemberWork(Site site, Script script, Set<String> release) {
    this.site = site;
    this.script = script;
    this.random = script.random;
    this.release = release;
  }

  /** Whether the cluster has a server to add. */
  boolean hasSpare() {
    return !spares().isEmpty();
  }

  private List<Server> spares() {
    return site.where(one -> one.role == Server.Role.UNUSED || one.role == Server.Role.REMOVED);
  }

  /** Wipes a spare server, and configures it with some of the members. */
  private Server prepare() {
    Server server = random.pick(spares());
    server.empty();
    server.role = Server.Role.CHANGING;
    server.logs.clear();
    server.logs.addAll(release);
    listAllMembers(server);
    Server known = random.pick(site.members());
    if (random.chance(0.5)) {
      server.members.retainAll(Set.of(server.id, known.id));
    }
    return server;
  }

  void listAllMembers(Server server) {
    server.members.clear();
    server.members.add(server.id);
    site.members().forEach(member -> server.members.add(member.id));
  }

  void add(Server.Role role) {
    Server server = prepare();
    server.switchOn();
    script.note(site.isFar(server) ? "addFar" : "add", server.id + " as " + role);
    assign(server, role);
  }

  /** Promotes a learner to a voter, or demotes a voter to a learner. */
  void changeRole(Server server) {
    Server.Role role = server.role == Server.Role.VOTER ? Server.Role.LEARNER : Server.Role.VOTER;
    script.note("changeRole", server.id + " to " + role);
    assign(server, role);
  }

  private void assign(Server server, Server.Role role) {
    String id = server.id.value();
    String address = Server.address(server.id);
    change(
        "add " + id + " as " + role,
        members ->
            role == Server.Role.VOTER ? members.add(id, address) : members.addLearner(id, address));
    server.role = role;
    maybeUpdateLists();
  }

  /** Begins to add a server that never starts, and then cancels the change. */
  void addAndCancel() {
    Server server = prepare();
    script.note("cancel", server.id);
    Script.Call add =
        script.begin(
            "add " + server.id,
            site::members,
            agent -> agent.members().add(server.id.value(), Server.address(server.id)));
    boolean hadEnded = false;
    while (!hadEnded) {
      script.sleep(random.logUniform(10 * Site.MILLI, 2 * Site.SECOND));
      hadEnded = add.hasEnded();
      change("cancel", Members::cancel);
    }
    Violation.unless(!script.end(add), "AddedNodesRun", () -> server.id + " was added while off");
    server.role = Server.Role.UNUSED;
  }

  void remove(Server server) {
    script.note("remove", server.id);
    leave(server, "remove " + server.id, members -> members.remove(server.id.value()));
    maybeUpdateLists();
  }

  void replace(Server old) {
    Server server = prepare();
    server.switchOn();
    script.note(old.isOn() ? "replace" : "replaceLost", old.id + " by " + server.id);
    leave(
        old,
        "replace " + old.id + " by " + server.id,
        members -> members.replace(old.id.value(), server.id.value(), Server.address(server.id)));
    server.role = Server.Role.VOTER;
    maybeUpdateLists();
  }

  private void leave(Server server, String what, Function<Members, CompletableFuture<?>> call) {
    server.role = Server.Role.CHANGING;
    script.insist(
        what,
        () ->
            site.where(
                one -> one.isMember() || (one.role == Server.Role.CHANGING && one.isReady())),
        agent -> call.apply(agent.members()));
    server.role = Server.Role.REMOVED;
    if (random.chance(0.5)) {
      server.switchOn(); // a host that was believed lost may come back
    }
  }

  private void change(String what, Function<Members, CompletableFuture<?>> call) {
    script.insist(what, site::members, agent -> call.apply(agent.members()));
  }

  /**
   * Updates the configured member lists, but only half of the time, because operators forget this
   * step. Skips nodes that have not caught up with the catalog.
   */
  private void maybeUpdateLists() {
    if (random.chance(0.5)) {
      site.members().stream()
          .filter(
              member ->
                  member
                      .process()
                      .flatMap(process -> process.logs.replica(Catalog.LOG_ID))
                      .filter(catalog -> catalog.status().caughtUp())
                      .isPresent())
          .forEach(this::listAllMembers);
    }
  }
}
