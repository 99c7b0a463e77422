package io.raftlog.trials.outbox;

import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.Console;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.audit.Findings;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Runs the steps of {@link OutboxTrial} in order. Used by one thread. */
final class OutboxRounds {
  private static final String PRODUCER_NODE = "n1";
  private static final String FIRST_CONSUMER_NODE = "n2";
  private static final String NEXT_CONSUMER_NODE = "n3";

  /** How long to wait for each expected event before the test fails. */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final double PROGRESS_SECONDS = 1;

  private final Console console;
  private final ProcessCluster processes;
  private final Input input;
  private final OrderDatabase database;
  private int allowed;
  private long logged;
  private long invoiced;
  private String consumerNode = FIRST_CONSUMER_NODE;
  private double nextProgress = PROGRESS_SECONDS;

  OutboxRounds(Console console, ProcessCluster processes, Input input, OrderDatabase database) {
    this.console = console;
    this.processes = processes;
    this.input = input;
    this.database = database;
  }

  Report run(int kills) throws InterruptedException, IOException, SQLException {
    input.writeTo(NodeProcess.inputFile(processes.directory()));
    console.say("three processes, each with a node, in %s", processes.directory());
    processes.addresses().keySet().forEach(processes::start);
    List<Action> plan = Action.plan(kills);
    console.say("%s places orders, and %s creates invoices", PRODUCER_NODE, consumerNode);
    startProducer();
    startConsumer();
    for (int i = 0; i < plan.size(); i++) {
      // Allows the next share of orders too, so that the action interrupts work in progress.
      allowed = share(i + 2, plan.size() + 1);
      producer().command(NodeProcess.ALLOW + " " + allowed);
      act(plan.get(i), share(i + 1, plan.size() + 1));
    }
    awaitTold(PRODUCER_NODE, NodeProcess.ACKNOWLEDGED, input.count());
    awaitTold(consumerNode, NodeProcess.COMMITTED, input.count());
    awaitTold(FIRST_CONSUMER_NODE, NodeProcess.STOPPED, 1);
    double seconds = console.seconds();
    console.say("all orders are in the log and invoiced; the old consumer has stopped");
    return verify(plan, seconds);
  }

  private void startProducer() {
    producer().command(NodeProcess.PRODUCE + " " + input.count());
    producer().command(NodeProcess.ALLOW + " " + allowed);
  }

  private void startConsumer() {
    consumer().command(NodeProcess.CONSUME);
  }

  private int share(int parts, int of) {
    return Math.toIntExact((long) input.count() * parts / of);
  }

  private void act(Action action, int lines) throws InterruptedException {
    switch (action) {
      case KILL_PRODUCER -> {
        awaitTold(PRODUCER_NODE, NodeProcess.ACKNOWLEDGED, lines);
        restart(PRODUCER_NODE, NodeProcess.ACKNOWLEDGED, this::startProducer, NodeProcess.RESUMED);
      }
      case KILL_CONSUMER -> {
        awaitTold(consumerNode, NodeProcess.COMMITTED, lines);
        restart(consumerNode, NodeProcess.COMMITTED, this::startConsumer, NodeProcess.CLAIMED);
      }
      case MOVE_CONSUMER -> {
        awaitTold(consumerNode, NodeProcess.COMMITTED, lines);
        moveConsumer();
      }
    }
  }

  private void restart(String nodeId, String progress, Runnable start, String resumed)
      throws InterruptedException {
    ChildProcess killed = processes.node(nodeId);
    processes.kill(killed);
    long before = killed.told(progress);
    console.say(
        "kill -9 %d: %s, which had printed \"%s %,d\"", killed.pid(), nodeId, progress, before);
    processes.start(nodeId);
    start.run();
    awaitTold(nodeId, resumed, before);
    console.say("  %s continues at %,d", nodeId, processes.node(nodeId).told(resumed));
  }

  private void moveConsumer() throws InterruptedException {
    long before = consumer().told(NodeProcess.COMMITTED);
    console.say(
        "%s stands by, and %s closes its feed; it has printed \"%s %,d\"",
        NEXT_CONSUMER_NODE, consumerNode, NodeProcess.COMMITTED, before);
    processes.node(NEXT_CONSUMER_NODE).command(NodeProcess.CONSUME);
    consumer().command(NodeProcess.STOP);
    consumerNode = NEXT_CONSUMER_NODE;
    awaitTold(consumerNode, NodeProcess.CLAIMED, before);
    console.say("  %s continues at %,d", consumerNode, consumer().told(NodeProcess.CLAIMED));
  }

  private ChildProcess producer() {
    return processes.node(PRODUCER_NODE);
  }

  private ChildProcess consumer() {
    return processes.node(consumerNode);
  }

  /** Waits until a process has printed a number of at least {@code least}. */
  private void awaitTold(String nodeId, String name, long least) throws InterruptedException {
    try {
      processes.await(
          nodeId + " to print \"" + name + " " + least + "\"",
          LIMIT,
          () -> {
            if (processes.node(nodeId).told(name) >= least) {
              return true;
            }
            showProgress();
            return false;
          });
    } catch (TrialException e) {
      throw new TrialException(
          e.getMessage() + "; " + nodeId + " printed " + processes.node(nodeId).told(name), e);
    }
  }

  private void showProgress() {
    if (console.seconds() < nextProgress) {
      return;
    }
    nextProgress = console.seconds() + PROGRESS_SECONDS;
    // A process that has just started has not reported its progress yet.
    logged = Math.max(logged, producer().told(NodeProcess.ACKNOWLEDGED));
    invoiced = Math.max(invoiced, consumer().told(NodeProcess.COMMITTED));
    console.say(
        "of %,d orders, %,d are in the log and %,d are invoiced", input.count(), logged, invoiced);
  }

  private Report verify(List<Action> plan, double seconds)
      throws InterruptedException, SQLException {
    processes.killAll();
    console.say("killed all three; their directories are now opened in this process");
    Verifier verifier = new Verifier(console, input);
    Findings log = verifier.logs(processes.directory(), processes.addresses());
    return new Report(
        input.count(),
        Collections.frequency(plan, Action.KILL_PRODUCER),
        Collections.frequency(plan, Action.KILL_CONSUMER),
        Collections.frequency(plan, Action.MOVE_CONSUMER),
        log,
        database.compare(),
        seconds);
  }
}
