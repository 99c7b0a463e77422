package io.raftlog.trials.jdbc;

import static io.raftlog.trials.jdbc.InstanceMain.CONSUMER;
import static io.raftlog.trials.jdbc.InstanceMain.RELAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.ClusterBackup;
import io.raftlog.Retention;
import io.raftlog.StartAt;
import io.raftlog.harness.database.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that each committed order gets exactly one invoice, using separate processes and a real
 * PostgreSQL server.
 */
@Tag("long")
class ExactlyOnceIT {
  private static final String BREAK_AFTER_APPEND = "break relay before executing DELETE";
  private static final String BREAK_BEFORE_LOCK = "break consumer before connecting";
  private static final String BREAK_IN_HANDLER =
      "break consumer after executing INSERT INTO invoices";

  /**
   * Matches the steps at which to kill a process: after a write, after its commit, and after the
   * relay's append, which follows the commit of a SELECT. Reads are skipped, because a kill after a
   * read leaves the same state as a kill before it.
   */
  private static final String AFTER_WRITES =
      "^after \\w+ .*(INSERT|UPDATE|DELETE)|^before connecting, after committing SELECT";

  /**
   * Matches the steps at which to pause a process. These include reads, because a pause makes their
   * results stale, but not statements that only change settings.
   */
  private static final String AFTER_ALL_CALLS =
      "^after (?!executing SET(?!.*raftlog_))|^before connecting, after (the start|committing SELECT|SELECT formation, mark FROM)";

  private static PostgresServer server;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private Deployment shop;

  @BeforeAll
  static void startServer(@TempDir Path serverDirectory) {
    server = PostgresServer.tryStart(serverDirectory).orElse(null);
    assumeTrue(server != null, "PostgreSQL is not installed");
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void deploy() throws SQLException {
    shop = new Deployment(directory, server.createDatabase());
  }

  @AfterEach
  void undeploy() {
    shop.close();
  }

  @Test
  void shouldSurviveAKillAtEveryStep() throws Exception {
    Instance owner = shop.startInstance();
    Instance successor = shop.startInstance();
    while (runToUntriedStep(owner, AFTER_WRITES)) {
      owner.run("add-uncommitted");
      owner.kill();
      owner = successor;
      successor = shop.startInstance();
    }

    shop.verify();
    assertCriticalStepsWereTried();
  }

  @Test
  void shouldSurviveAPauseAtEveryStep() throws Exception {
    Instance owner = shop.startInstance();
    Instance successor = shop.startInstance();
    while (runToUntriedStep(owner, AFTER_ALL_CALLS)) {
      owner.pause();
      shop.placeOrders();
      successor.run("open 1");
      shop.await(
          "the new relay and the new consumer to finish, or to wait for the paused owner's locks",
          () -> shop.lockWaits() >= (shop.isOutboxEmpty() ? 0 : 1) + (isLogInvoiced() ? 0 : 1));
      owner.resume();
      shop.awaitInvoices();
      owner.run("close");
      successor.run("close");
      shop.awaitInvoices(); // The resumed threads have now finished their transactions.
    }

    shop.verify();
    assertCriticalStepsWereTried();
  }

  /**
   * Lets an instance take over, and suspends its relay and its consumer, each at a step that this
   * test has not tried yet. Returns false if both finish their work without reaching such a step.
   */
  private boolean runToUntriedStep(Instance instance, String steps) throws Exception {
    Callable<Boolean> suspendedOrIdle =
        () ->
            (instance.isSuspended(RELAY) || shop.isOutboxEmpty())
                && (instance.isSuspended(CONSUMER) || isLogInvoiced());
    Deployment.OpenTransaction late = shop.beginOrders();
    shop.placeOrders();
    instance.run(
        "break relay " + Breakpoint.UNTRIED + steps,
        "break consumer " + Breakpoint.UNTRIED + steps,
        "open 1");
    shop.await("the first orders", suspendedOrIdle);
    late.commit(); // Its rows have lower numbers than the rows that the relay has just selected.
    shop.placeOrders();
    shop.await("the late orders", suspendedOrIdle);
    instance.run("clear");
    return instance.isSuspended(RELAY) || instance.isSuspended(CONSUMER);
  }

  private boolean isLogInvoiced() throws SQLException {
    return shop.invoices().size() >= shop.log().status().endOffset();
  }

  private void assertCriticalStepsWereTried() throws IOException {
    String relay = Files.readString(Breakpoint.triedSteps(directory, RELAY));
    String consumer = Files.readString(Breakpoint.triedSteps(directory, CONSUMER));
    System.out.printf("Steps of the relay:%n%sSteps of the consumer:%n%s", relay, consumer);
    assertThat(relay)
        .contains("before connecting, after committing SELECT", "after committing DELETE");
    assertThat(consumer)
        .contains("after executing INSERT INTO invoices")
        .containsPattern("after executing .* FOR NO KEY UPDATE")
        .containsPattern("after committing .* with invoices");
  }

  @Test
  void shouldChangeAndRevertTheSliceCountWhileTheOwnerIsPaused() throws Exception {
    Instance four = shop.startInstance();
    Instance seven = shop.startInstance();
    four.run("idle-timeout PT2S", "open 4");
    placeAndAwaitInvoices();

    // The paused owner holds a batch of the old slices, and tries to apply it after the change.
    seven.run("idle-timeout PT2S");
    pauseConsumer(four, BREAK_BEFORE_LOCK);
    seven.run("open 7");
    placeAndAwaitInvoices();
    four.resume();
    four.run("close");
    placeAndAwaitInvoices();

    // This paused owner also holds a row lock, until PostgreSQL ends its idle transaction.
    pauseConsumer(seven, BREAK_IN_HANDLER);
    four.run("open 4");
    placeAndAwaitInvoices();
    seven.resume();
    seven.run("close");

    shop.placeOrders();
    shop.verify();
  }

  private void pauseConsumer(Instance instance, String breakpoint) throws Exception {
    instance.run(breakpoint);
    shop.placeOrders();
    instance.awaitSuspended(CONSUMER);
    instance.pause();
  }

  @Test
  void shouldRetainTheRecordsThatATakeoverNeeds() throws Exception {
    Instance owner = shop.startInstance();
    Instance successor = shop.startInstance();
    owner.run("open 1");
    placeAndAwaitInvoices();
    long relayed = shop.log().status().endOffset();
    owner.run(BREAK_AFTER_APPEND);
    shop.beginOrders().commit();
    owner.awaitSuspended(RELAY);
    shop.awaitCommittedOffset();

    // Only the outbox still needs the last records, because their rows have not been deleted.
    shop.log().changeRetention(Retention.NEEDED).join();
    shop.await("a trim", () -> shop.log().status().startOffset() > 0);
    owner.kill();
    assertThat(shop.log().status().startOffset()).isLessThanOrEqualTo(relayed);
    successor.run("open 1");

    shop.placeOrders();
    shop.verify();
    shop.await("a trim after the takeover", () -> shop.log().status().startOffset() > relayed);
  }

  @Test
  void shouldWaitForACrashedDatabaseWithoutDeadLetters() throws Exception {
    Instance instance = shop.startInstance();
    instance.run("dead-letters", "open 4");
    placeAndAwaitInvoices();
    instance.run(BREAK_AFTER_APPEND, BREAK_IN_HANDLER);
    shop.placeOrders();
    instance.awaitSuspended(RELAY);
    instance.awaitSuspended(CONSUMER);

    server.crash();
    try {
      instance.run("release");
      awaitProblem(instance, CONSUMER, "database");
      awaitProblem(instance, RELAY, ".+");
    } finally {
      server.restart();
    }
    shop.reconnect();

    shop.placeOrders();
    shop.verify();
    assertThat(shop.node().log(Deployment.DEAD_LETTERS).status().endOffset()).isZero();
  }

  @Test
  void shouldBlockAfterADatabaseRestoreUntilTheAdvisedSeek() throws Exception {
    Instance instance = shop.startInstance();
    instance.run("open 4");
    placeAndAwaitInvoices();
    // The backup contains outbox rows that are already in the log, and lacks the later invoices.
    instance.run(BREAK_AFTER_APPEND);
    shop.placeOrders();
    instance.awaitSuspended(RELAY);
    server.backUp();
    instance.run("release");
    shop.placeOrders();
    shop.verify();

    server.restore();
    shop.reconnect();
    shop.placeOrders();
    Matcher advice = awaitProblem(instance, CONSUMER, "seek\\D+(\\d+)");
    shop.log().seek(Deployment.GROUP, StartAt.offset(Long.parseLong(advice.group(1)))).join();

    shop.verify();
  }

  @Test
  void shouldBlockAnIdleConsumerThatRestartsAfterAFailoverToALaggingReplica() throws Exception {
    Instance before = shop.startInstance();
    before.run("open 4");
    placeAndAwaitInvoices();
    // The replica stops following while one slice is behind the others.
    before.run(BREAK_IN_HANDLER);
    shop.placeOrders();
    before.awaitSuspended(CONSUMER);
    server.backUp();
    before.run("release");
    shop.verify();
    before.kill();

    server.restore();
    shop.reconnect();
    Instance after = shop.startInstance();
    after.run("open 4");
    Matcher advice = awaitProblem(after, CONSUMER, "lost commits.*seek\\D+(\\d+)");
    assertThat(shop.isAllInvoiced()).isFalse();
    shop.log().seek(Deployment.GROUP, StartAt.offset(Long.parseLong(advice.group(1)))).join();

    shop.verify();
    assertThat(after.problem(CONSUMER)).isEmpty();
  }

  @Test
  void shouldBlockAfterALogRestoreUntilMoveTo() throws Exception {
    Instance before = shop.startInstance();
    before.run("open 4");
    placeAndAwaitInvoices();
    Path backup = directory.resolve("backup.zip");
    ClusterBackup.export(shop.node(), backup);
    long restoredEnd = shop.log().status().endOffset();
    placeAndAwaitInvoices();
    int invoiced = shop.invoices().size();
    before.kill();

    // The new orders reuse offsets that the database has recorded as done.
    shop.restoreLog(backup);
    Instance after = shop.startInstance();
    shop.placeOrders();
    after.run("open 4");
    awaitProblem(after, RELAY, "moveTo");
    awaitProblem(after, CONSUMER, "moveTo");
    assertThat(shop.isOutboxEmpty()).isFalse();
    assertThat(shop.invoices()).hasSize(invoiced);
    shop.database().moveTo(shop.log(), Deployment.OUTBOX, 0);
    shop.database().forceMoveTo(shop.log(), Deployment.GROUP, restoredEnd);

    shop.verify();
  }

  private void placeAndAwaitInvoices() throws SQLException {
    shop.placeOrders();
    shop.awaitInvoices();
  }

  private Matcher awaitProblem(Instance instance, String role, String regex) {
    Matcher matcher = Pattern.compile(regex).matcher("");
    shop.await(
        "the " + role + " to report a problem that matches " + regex,
        () -> matcher.reset(instance.problem(role)).find());
    return matcher;
  }
}
