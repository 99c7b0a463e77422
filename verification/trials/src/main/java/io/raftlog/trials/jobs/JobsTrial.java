package io.raftlog.trials.jobs;

import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.Console;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.trials.Options;
import io.raftlog.trials.jobs.Scenario.Kill;
import io.raftlog.trials.service.ServiceClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Runs the job queue in several processes under load, kills them, and checks every job. Owned by
 * the main thread.
 */
public final class JobsTrial {
  private static final int FEW = 200;
  private static final int SMALL_BYTES = 100;
  private static final int LARGE_BYTES = 16 << 10;

  /**
   * Limits the number of rounds, because the final audit needs the queue to still retain the
   * completed jobs of every round.
   */
  private static final int MAX_KILLS = 500;

  private static final int MAX_JOBS = 20_000;

  private final Console console;
  private final ProcessCluster cluster;
  private final ServiceClient client;
  private final List<Load> loads = new ArrayList<>();

  /** The terms in which a node was seen to lead. */
  private final Set<Long> terms = new HashSet<>();

  JobsTrial(Console console, int nodes) {
    TrialException.unless(nodes >= 3, "nodes must be at least 3, because one is killed");
    this.console = console;
    cluster = new ProcessCluster("jobs", JobsProcess.class, nodes, console);
    client = new ServiceClient(cluster.nodes());
  }

  /**
   * Runs the test with as many nodes as the system property {@code nodes} says. If {@code kills} is
   * set, it runs that many kill rounds. Otherwise it measures scenarios of up to {@code jobs} jobs,
   * and writes a report to {@code out}.
   */
  public static void main(String[] arguments) {
    try {
      String given = Options.given("kills");
      int kills = given == null ? 0 : Options.number("kills", given, MAX_KILLS);
      int many = Options.number("jobs", Options.given("jobs", "1500"), MAX_JOBS);
      TrialException.unless(many > FEW, "jobs must be over " + FEW);
      Path out = Path.of(Options.given("out", "target/jobs-evaluation"));
      JobsTrial trial =
          new JobsTrial(
              Console.standard(), Options.number("nodes", Options.given("nodes", "3"), 7));
      boolean verified = kills > 0 ? trial.killRounds(kills) : trial.evaluate(many, out);
      System.exit(verified ? 0 : 1);
    } catch (TrialException e) {
      System.err.println(e.getMessage());
      System.exit(2);
    }
  }

  /** Kills the leader, all nodes, and a random follower in turn, with frequent snapshots. */
  boolean killRounds(int kills) {
    List<Kill> turns = List.of(Kill.LEADER, Kill.ALL, Kill.FOLLOWER);
    return cluster.verify(
        () -> {
          open("snapshotBytes = 32768\n");
          for (int round = 0; round < kills; round++) {
            runRough(turns.get(round % turns.size()));
          }
          cluster.await("trimmed logs", () -> cluster.least("start") > 0);
          checkAll();
        });
  }

  private boolean evaluate(int many, Path out) {
    String conditions = EvaluationPage.conditions(cluster.addresses().size());
    return cluster.verify(
        () -> {
          Files.createDirectories(out);
          open("");
          runRough(Kill.LEADER);
          EvaluationPage page = new EvaluationPage(measure(many));
          checkAll();
          console.print("\n" + conditions + "\n\n" + page.table());
          console.say("the page is %s", page.write(out, conditions).toUri());
          try {
            page.plot(out);
          } catch (LinkageError | InternalError | RuntimeException e) {
            console.say("NO PLOTS; they need a JDK with AWT, and a font: %s", e);
          }
        });
  }

  private void open(String options) throws IOException, InterruptedException {
    StringBuilder settings = new StringBuilder(options);
    cluster
        .addresses()
        .forEach(
            (id, address) ->
                settings.append(id + ".raft = " + address + "\n" + id + ".http = 127.0.0.1:0\n"));
    Files.writeString(cluster.directory().resolve(JobsProcess.SETTINGS), settings);
    cluster.open();
  }

  private void runRough(Kill kill) throws InterruptedException {
    int completed = run(new Scenario(FEW, SMALL_BYTES, kill, true)).completedSeconds().size();
    console.say(
        "round %d: %d jobs completed once, %d after their worker vanished; %d dead letters",
        loads.size(), completed, loads.get(loads.size() - 1).abandonedLeases(), FEW - completed);
  }

  private List<Result> measure(int many) throws InterruptedException {
    List<Result> results = new ArrayList<>();
    run(new Scenario(many / 2, SMALL_BYTES, Kill.NONE, false)); // also warms up this JVM
    for (Kill kill : List.of(Kill.NONE, Kill.LEADER)) {
      for (int jobs : List.of(FEW, many)) {
        for (int bytes : List.of(SMALL_BYTES, LARGE_BYTES)) {
          results.add(measure(new Scenario(jobs, bytes, kill, false)));
        }
      }
    }
    results.add(measure(new Scenario(many, SMALL_BYTES, Kill.FOLLOWER, false)));
    return results;
  }

  private Result measure(Scenario scenario) throws InterruptedException {
    // Warms up a restarted node.
    run(new Scenario(FEW / 2, scenario.payloadBytes(), Kill.NONE, false));
    Result result = run(scenario);
    console.say(
        "%s, %s killed: %.0f jobs/s",
        scenario.label(), scenario.kill().label(), result.jobsPerSecond());
    return result;
  }

  private Result run(Scenario scenario) throws InterruptedException {
    noteTerm(cluster.leader());
    int termsBefore = terms.size();
    try (Load load = new Load(client, scenario, "q" + loads.size())) {
      loads.add(load);
      load.start();
      awaitProgress(load, 0.5);
      kill(scenario.kill());
      if (scenario.isRough()) {
        cluster.startMissing();
      }
      awaitProgress(load, 1);
      load.finish();
      noteTerm(cluster.leader());
      cluster.startMissing();
      return Result.of(scenario, load, terms.size() - termsBefore);
    }
  }

  private void awaitProgress(Load load, double share) throws InterruptedException {
    cluster.await(
        "jobs to be completed",
        () -> {
          cluster.nodes().forEach(this::noteTerm);
          return load.progress() >= share;
        });
  }

  private void noteTerm(ChildProcess node) {
    long term = node.told("leads");
    if (term > 0) {
      terms.add(term);
    }
  }

  private void kill(Kill kill) throws InterruptedException {
    ChildProcess leader = cluster.leader();
    List<ChildProcess> followers =
        cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
    List<ChildProcess> victims =
        switch (kill) {
          case NONE -> List.of();
          case FOLLOWER ->
              List.of(followers.get(ThreadLocalRandom.current().nextInt(followers.size())));
          case LEADER -> List.of(leader);
          case ALL -> List.copyOf(cluster.nodes());
        };
    for (ChildProcess victim : victims) {
      cluster.kill(victim);
      console.say(
          "kill -9 of the %s %s", victim.equals(leader) ? "leader" : "follower", victim.nodeId());
    }
  }

  /** Audits all queues again: a later kill must not lose the jobs of an earlier round. */
  private void checkAll() throws InterruptedException {
    int jobs = 0;
    for (Load load : loads) {
      load.audit();
      jobs += load.submittedNanos.length;
    }
    console.say(
        "%,d jobs: none lost, doubled or out of order; %,d requests without an answer were repeated",
        jobs, client.unanswered.get());
    cluster.checkStates();
  }
}
