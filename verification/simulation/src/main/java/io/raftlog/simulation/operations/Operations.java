package io.raftlog.simulation.operations;

import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Runs an application, consumer groups and an operator against whole nodes, first under faults and
 * then until the cluster has settled.
 */
public final class Operations {
  private static final long STEP_NANOS = 100 * Site.MILLI;

  private final World world;
  private final Site site;
  private final Application application;
  private final Groups groups;
  private final Rules rules;
  private final List<Script> scripts = new ArrayList<>();

  private Operations(World world) {
    this.world = world;
    this.site = new Site(world);
    this.application = new Application(world, site);
    this.groups = new Groups(world, site);
    this.rules = new Rules(world, site, application);
  }

  /**
   * Runs to the end.
   *
   * @param seconds the virtual time under faults
   * @throws io.raftlog.simulation.checkers.Violation when a rule is broken
   */
  public static void run(World world, long seconds) {
    Operations operations = new Operations(world);
    try {
      operations.run(seconds * Site.SECOND);
    } finally {
      operations.scripts.forEach(Script::unwind);
      operations.site.servers.forEach(Server::switchOff);
    }
  }

  private void run(long faultNanos) {
    Script users = newScript("application");
    Script script = newScript("operator");
    Operator operator = new Operator(site, script, application);
    operator.install();
    users.start(() -> application.changeLogs(users));
    script.start(
        () -> {
          operator.work();
          // No time limit is needed here, because the application's script enforces its own.
          while (!users.isDone()) {
            script.sleep(Site.SECOND);
          }
          SortedSet<String> names = new TreeSet<>(operator.release);
          names.addAll(application.created.keySet());
          rules.awaitSettled(script, names);
          groups.checkAndClose(script, names);
          rules.checkSettled(script, names);
          operator.loseAllVoters();
        });
    application.keepAppending();
    groups.keepConsuming();
    new Outages(world, site).start();
    runWhile(() -> world.now() < faultNanos);
    site.isHealed = true;
    world.trace("healed", "site", 0, () -> "");
    runWhile(() -> !script.isDone());
  }

  private Script newScript(String name) {
    Script script = new Script(world, site, name);
    scripts.add(script);
    return script;
  }

  private void runWhile(BooleanSupplier condition) {
    while (condition.getAsBoolean()) {
      world.queue.runUntil(world.now() + STEP_NANOS);
      world.check();
      rules.checkNow();
      site.servers.forEach(Server::supervise);
    }
  }
}
