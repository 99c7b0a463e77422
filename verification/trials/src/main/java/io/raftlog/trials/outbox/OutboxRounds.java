package io.raftlog.trials.outbox;

import io.raftlog.examples.outbox.BillingTable;
import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.Console;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.audit.Findings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/** Runs the steps of {@link OutboxTrial} in order. Used by one thread. */
final class OutboxRounds implements AutoCloseable {
  private static final String PRODUCER_NODE = "n1";
  private static final String FIRST_CONSUMER_NODE = "n2";
  private static final String NEXT_CONSUMER_NODE = "n3";

  /** The time limit for each event. The trial fails after it. */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final double PROGRESS_SECONDS = 1;

  private final Console console;
  private final ProcessCluster processes;
  private final Input input;
  private final Application application;
  private String consumerNode = FIRST_CONSUMER_NODE;
  private double nextProgress = PROGRESS_SECONDS;

  OutboxRounds(Console console, ProcessCluster processes, Input input) {
    this.console = console;
    this.processes = processes;
    this.input = input;
    this.application = new Application(NodeProcess.outbox(processes.directory()), input);
  }

  Report run(int kills) throws InterruptedException {
    console.say("three processes, each with a node, in %s", processes.directory());
    processes.addresses().keySet().forEach(processes::start);
    List<Action> plan = Action.plan(kills);
    console.say(
        "%s produces from the outbox, %s consumes for billing", PRODUCER_NODE, consumerNode);
    producer().command(NodeProcess.PRODUCE);
    consumer().command(NodeProcess.CONSUME);
    for (int i = 0; i < plan.size(); i++) {
      // The application may already write the next share of lines, so that the action happens while
      // it writes.
      application.allow(share(i + 2, plan.size() + 1));
      act(plan.get(i), share(i + 1, plan.size() + 1));
    }
    awaitTold(PRODUCER_NODE, NodeProcess.ACKNOWLEDGED, input.count());
    awaitTold(consumerNode, NodeProcess.COMMITTED, input.count());
    awaitTold(FIRST_CONSUMER_NODE, NodeProcess.STOPPED, 1);
    double seconds = console.seconds();
    console.say("all lines are in the log, counted and committed; the old consumer has stopped");
    return verify(plan, seconds);
  }

  private int share(int parts, int of) {
    return Math.toIntExact((long) input.count() * parts / of);
  }

  private void act(Action action, int lines) throws InterruptedException {
    switch (action) {
      case KILL_PRODUCER -> {
        awaitTold(PRODUCER_NODE, NodeProcess.ACKNOWLEDGED, lines);
        restart(PRODUCER_NODE, NodeProcess.ACKNOWLEDGED, NodeProcess.PRODUCE, NodeProcess.RESUMED);
      }
      case KILL_CONSUMER -> {
        awaitTold(consumerNode, NodeProcess.COMMITTED, lines);
        restart(consumerNode, NodeProcess.COMMITTED, NodeProcess.CONSUME, NodeProcess.CLAIMED);
      }
      case MOVE_CONSUMER -> {
        awaitTold(consumerNode, NodeProcess.COMMITTED, lines);
        moveConsumer();
      }
    }
  }

  private void restart(String nodeId, String progress, String command, String resumed)
      throws InterruptedException {
    ChildProcess killed = processes.node(nodeId);
    processes.kill(killed);
    long before = killed.told(progress);
    console.say(
        "kill -9 %d: %s, which had printed \"%s %,d\"", killed.pid(), nodeId, progress, before);
    processes.start(nodeId).command(command);
    awaitTold(nodeId, resumed, before);
    console.say(
        "  %s goes on at %,d; counted are %,d",
        nodeId, processes.node(nodeId).told(resumed), counts().getOrDefault(BillingTable.NEXT, 0L));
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
    console.say("  %s goes on at %,d", consumerNode, consumer().told(NodeProcess.CLAIMED));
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
            application.tick();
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
    console.say(
        "%,d of %,d lines written, %,d acknowledged, %,d counted and committed",
        application.written(),
        input.count(),
        Math.max(0, producer().told(NodeProcess.ACKNOWLEDGED)),
        Math.max(0, consumer().told(NodeProcess.COMMITTED)));
  }

  private Report verify(List<Action> plan, double seconds) throws InterruptedException {
    processes.killAll();
    console.say("killed all three; their directories are now opened in this process");
    Verifier verifier = new Verifier(console, input);
    Findings log = verifier.logs(processes.directory(), processes.addresses());
    SortedMap<String, Long> counts = counts();
    return new Report(
        application.written(),
        Collections.frequency(plan, Action.KILL_PRODUCER),
        Collections.frequency(plan, Action.KILL_CONSUMER),
        Collections.frequency(plan, Action.MOVE_CONSUMER),
        counts.getOrDefault(BillingTable.REPEATED, 0L),
        log,
        verifier.miscounted(counts),
        seconds);
  }

  private SortedMap<String, Long> counts() {
    return NodeProcess.billingTable(processes.directory()).counts();
  }

  @Override
  public void close() {
    application.close();
  }
}
