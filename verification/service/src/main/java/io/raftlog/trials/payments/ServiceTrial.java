package io.raftlog.trials.payments;

import io.raftlog.harness.Console;
import io.raftlog.harness.JavaProcess;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.Scratch;
import io.raftlog.harness.TrialException;
import io.raftlog.trials.payments.app.Payment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * Runs a payment service under faults: {@code mvn -q -Pservice -Dminutes=N [-Dseed=S]}. Until the
 * time is over, it repeats this round:
 *
 * <ol>
 *   <li>Start the {@link Customers}, and repair what the previous fault has left broken.
 *   <li>Inject a {@link Fault}. Every kind occurs once before any kind is repeated.
 *   <li>Stop the customers, and wait until the service has drained. Nothing is restarted meanwhile,
 *       because a restart would hide a stuck listener.
 *   <li>Pass the whole history to the {@link Checker}.
 * </ol>
 *
 * <p>The seed determines the faults and the payments, but not the timing of the processes.
 */
public final class ServiceTrial {
  private static final int DEFAULT_MINUTES = 4;
  private static final int LOAD_BEFORE_FAULT_MILLIS = 4_000;
  private static final int LOAD_AFTER_FAULT_MILLIS = 2_000;

  private final Console console = Console.standard();
  private final long minutes = option("minutes", DEFAULT_MINUTES, 1);
  private final long seed = option("seed", new Random().nextInt(1_000_000), 0);

  /** The seed is scrambled, because the first numbers of similar seeds are almost equal. */
  private final Random random = new Random(new SplittableRandom(seed).nextLong());

  private ServiceTrial() {}

  public static void main(String[] arguments) {
    System.exit(new ServiceTrial().run() ? 0 : 1);
  }

  private static long option(String name, long byDefault, long min) {
    String value = System.getProperty(name, "");
    if (value.isEmpty()) {
      return byDefault;
    }
    TrialException.unless(
        value.matches("\\d{1,18}") && Long.parseLong(value) >= min,
        "-D%s must be a whole number of at least %d, but was \"%s\"".formatted(name, min, value));
    return Long.parseLong(value);
  }

  private boolean run() {
    Path directory = Scratch.create("service-").toAbsolutePath();
    // A killed process leaves RocksDB's native library in its temporary directory.
    JavaProcess jvm =
        JavaProcess.QUICK
            .withNativeAccess()
            .with(
                "-Xmx256m",
                "-XX:MetaspaceSize=128m",
                "-Dlog.level=INFO",
                "-Djava.io.tmpdir=" + directory);
    var cluster =
        new ProcessCluster(
            directory, jvm, InstanceMain.class, Deployment.INSTANCES.size(), console);
    console.say("seed %d, %d minutes; the instances log to %s", seed, minutes, directory);
    boolean passed =
        cluster.verify(
            () -> {
              try (Deployment deployment = new Deployment(cluster)) {
                deployment.repair();
                try (Auditor auditor = new Auditor(deployment)) {
                  runRounds(deployment, auditor);
                }
              }
            });
    if (!passed) {
      console.say(
          "seed %d failed; replay it with: mvn -q -Pservice -Dminutes=%d -Dseed=%d",
          seed, minutes, seed);
    }
    return passed;
  }

  private void runRounds(Deployment deployment, Auditor auditor)
      throws IOException, InterruptedException {
    Customers customers = new Customers(deployment.cluster());
    List<Fault> faults = Arrays.asList(Fault.values());
    double endSeconds = console.seconds() + 60.0 * minutes;
    int round = 0;
    do {
      if (round % faults.size() == 0) {
        Collections.shuffle(faults, random);
      }
      if (round == 0) {
        // The failovers come first, so that even a short run includes them.
        faults.sort(Comparator.comparing(fault -> !fault.isFailover()));
      }
      customers.start(round, random);
      deployment.repair();
      Thread.sleep(LOAD_BEFORE_FAULT_MILLIS);
      faults.get(round % faults.size()).inject(deployment, random, console);
      Thread.sleep(LOAD_AFTER_FAULT_MILLIS);
      drainAndCheck(customers, auditor);
      round++;
    } while (console.seconds() < endSeconds);
    console.say("no anomaly after %d faults", round);
    if (round < faults.size()) {
      console.say("the time was too short for %s", faults.subList(round, faults.size()));
    }
  }

  private void drainAndCheck(Customers customers, Auditor auditor) throws InterruptedException {
    double beganSeconds = console.seconds();
    List<Payment> accepted = customers.finish();
    auditor.awaitDrained();
    double drainSeconds = console.seconds() - beganSeconds;
    History history = auditor.read(accepted);
    List<Checker.Finding> findings = Checker.check(history);
    findings.forEach(finding -> console.say("  %s", finding));
    TrialException.unless(findings.isEmpty(), "the history has the anomalies listed above");
    console.say(
        "  drained in %.0f s; %d payments are correct, including %d declined and %d invalid",
        drainSeconds,
        accepted.size(),
        history.events().stream().filter(entry -> entry.cents() == 0).count() / 2,
        history.deadLetters().size() / History.GROUPS.size());
  }
}
