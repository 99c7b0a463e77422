package io.raftlog.cli;

import static io.raftlog.cli.OrdersNodeTest.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.LogRecord;
import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.RetryLaterException;
import io.raftlog.StateMachine;
import io.raftlog.admin.internal.protocol.Finding;
import io.raftlog.admin.internal.protocol.Overview;
import io.raftlog.cli.FaultyMember.Disk;
import io.raftlog.memory.MemoryNetwork;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the verdict of the console and of {@code raftlog status} in both directions, by querying
 * each member of a cluster on its own. Every situation lasts until its test ends, so the test can
 * wait out the elections of a busy machine.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class VerdictTest {
  private static final ConsumeOptions QUICK =
      ConsumeOptions.DEFAULT.withBackoff(Duration.ofMillis(1), Duration.ofMillis(50));
  private static final String STOPPED = "n3 (has stopped:|is unhealthy: it has stopped)";

  private enum Verdict {
    /** A problem, for which a rolling update must wait. */
    UNSAFE_TO_RESTART,
    /** A problem that {@code status --wait} tolerates. */
    PROBLEM,
    WARNING,
    /** No problem or warning, but a line that explains a lag. */
    WAITING,
    HEALTHY
  }

  private final MemoryNetwork network = new MemoryNetwork();
  private final List<FaultyMember> members = new ArrayList<>();
  private final List<FaultyMember> answering = new ArrayList<>();
  private final CompletableFuture<Void> testEnded = new CompletableFuture<>();

  static Stream<Arguments> situations() {
    Verdict unsafe = Verdict.UNSAFE_TO_RESTART;
    return Stream.of(
        row("a failed disk", test -> test.breakDisk(Disk.FAILED), unsafe, STOPPED),
        row("a hung disk", test -> test.breakDisk(Disk.HUNG), unsafe, "n3 (hangs|is unhealthy)"),
        row("a full disk", test -> test.breakDisk(Disk.FULL), unsafe, "n3 has (only|a full disk)"),
        row("a failed disk without a majority", VerdictTest::loseMajority, unsafe, STOPPED),
        row("a learner's failed disk", VerdictTest::breakLearner, unsafe, "n4 .*has stopped"),
        row(
            "a stopped catalog",
            VerdictTest::breakCatalog,
            unsafe,
            "n3 is unhealthy: it.* stopped"),
        row("a closed member", test -> test.stop(2), unsafe, "cannot reach n3"),
        row("a partition", VerdictTest::partition, unsafe, "cannot reach n3|n3 cannot reach"),
        row("a silent member", VerdictTest::silence, unsafe, "it does not respond"),
        row("a stopped state machine", VerdictTest::stopMachine, unsafe, "n3(: | is unhealthy)"),
        row("a bad record", test -> test.failAlways(QUICK), Verdict.PROBLEM, "blocked.*offset 0"),
        row("a handler's outage", VerdictTest::retryLater, Verdict.PROBLEM, "no database"),
        row(
            "a missing dead-letter log",
            test -> test.failAlways(QUICK.withDeadLetters("missing")),
            Verdict.PROBLEM,
            "logs create missing"),
        row("trimmed records", VerdictTest::trimPastGroup, Verdict.PROBLEM, "has lost records"),
        row("a paused group", VerdictTest::pause, Verdict.WARNING, "is paused"),
        row(
            "a pending dead letter",
            test -> test.failAlways(QUICK.withDeadLetters("failed")),
            Verdict.WARNING,
            "1 pending dead letter"),
        row("a short retry", VerdictTest::failTwice, Verdict.WAITING, "retries offset 0"),
        row("a short requested wait", VerdictTest::retrySoon, Verdict.WAITING, "rate limit"),
        row("a delayed group", VerdictTest::delay, Verdict.WAITING, "waiting for the delay"),
        row("idle logs", VerdictTest::idle, Verdict.HEALTHY, "^$"),
        row("a transfer of leadership", VerdictTest::transfer, Verdict.HEALTHY, "^$"),
        row("a rebalance", VerdictTest::rebalance, Verdict.HEALTHY, "^$"),
        row("a learner", VerdictTest::addLearner, Verdict.HEALTHY, "^$"));
  }

  private static Arguments row(
      String name, Consumer<VerdictTest> cause, Verdict verdict, String findingPattern) {
    return argumentSet(name, cause, verdict, findingPattern);
  }

  @BeforeEach
  void start() {
    Stream.of("n1", "n2", "n3").forEach(this::startMember);
    until(() -> members.stream().allMatch(member -> member.node.isReady()));
    retry(() -> orders(0).append("shop", 0, new byte[1]));
  }

  private FaultyMember startMember(String id) {
    String list = "n1=n1,n2=n2,n3=n3" + (id.equals("n4") ? ",n4=n4" : "");
    FaultyMember member = new FaultyMember(id, list, network);
    members.add(member);
    answering.add(member);
    return member;
  }

  @AfterEach
  void close() {
    testEnded.complete(null);
    network.heal();
    members.forEach(member -> member.isSilent = false);
    members.forEach(FaultyMember::close);
  }

  @ParameterizedTest
  @MethodSource("situations")
  void shouldGiveTheSameVerdictOnEveryMemberThatAnswers(
      Consumer<VerdictTest> cause, Verdict verdict, String findingPattern) {
    cause.accept(this);

    for (FaultyMember member : answering) {
      eventually(() -> assertFindings(member.findings(), verdict, findingPattern));
      boolean isUnsafe = verdict == Verdict.UNSAFE_TO_RESTART;
      eventually(() -> assertExit(member, "status --wait 1ms", isUnsafe));
      eventually(() -> assertExit(member, "status", isUnsafe || verdict == Verdict.PROBLEM));
    }
  }

  private static void assertFindings(Overview.Findings found, Verdict verdict, String pattern) {
    List<Finding> expected =
        switch (verdict) {
          case UNSAFE_TO_RESTART, PROBLEM -> found.problems();
          case WARNING -> found.warnings();
          case WAITING, HEALTHY -> found.waiting();
        };
    assertThat(String.join("\n", Finding.texts(expected))).as("%s", found).containsPattern(pattern);
    if (verdict.compareTo(Verdict.PROBLEM) > 0) {
      assertThat(found.problems()).isEmpty();
    }
    if (verdict.compareTo(Verdict.WARNING) > 0) {
      assertThat(found.warnings()).isEmpty();
    }
  }

  private static void assertExit(FaultyMember member, String command, boolean hasProblem) {
    new Shell()
        .fails(hasProblem ? Exit.PROBLEM_FOUND : Exit.OK, command, "--node", member.address());
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .atMost(Duration.ofSeconds(45))
        .ignoreExceptions()
        .untilAsserted(assertion);
  }

  /** Repeats an idempotent call, which an election may have failed. */
  private static void retry(Supplier<CompletableFuture<?>> call) {
    eventually(() -> call.get().join());
  }

  private RaftLog orders(int member) {
    return members.get(member).node.log("orders");
  }

  private void breakDisk(Disk fault) {
    members.get(2).disk = fault;
    retry(() -> orders(0).append("shop", 1, new byte[1]));
  }

  private void breakCatalog() {
    RaftLogNode n3 = members.get(2).node;
    retry(() -> n3.createLog("first", Shell.QUICK));
    members.get(2).affectsOnlyCatalog = true;
    members.get(2).disk = Disk.FAILED;
    retry(() -> members.get(0).node.createLog("second", Shell.QUICK));
    until(() -> members.get(2).findings().toString().contains("members has stopped: I/O error"));
  }

  private void loseMajority() {
    breakDisk(Disk.FAILED);
    until(() -> !members.get(2).node.isAlive());
    stop(1);
  }

  private void stop(int member) {
    answering.remove(members.get(member));
    members.get(member).node.close();
  }

  private void partition() {
    network.isolate(new NodeId("n3"));
  }

  private void silence() {
    members.get(2).isSilent = true;
    answering.remove(members.get(2));
  }

  private void addLearner() {
    startMember("n4");
    retry(() -> members.get(0).node.members().addLearner("n4", "n4"));
  }

  private void breakLearner() {
    addLearner();
    members.get(3).disk = Disk.FAILED;
    retry(() -> orders(0).append("shop", 1, new byte[1]));
  }

  private void stopMachine() {
    members.forEach(
        member -> member.node.replicated("shared", () -> new Machine(member == members.get(2))));
    retry(() -> members.get(0).node.findReplicated("shared").orElseThrow().submit(new byte[1]));
  }

  private void failAlways(ConsumeOptions options) {
    var unused =
        orders(2)
            .consume(
                "mails",
                options,
                record -> {
                  throw new IOException();
                });
  }

  private void retryLater() {
    var unused =
        orders(2)
            .consume(
                "mails",
                record -> {
                  throw new RetryLaterException("no database", Duration.ofMinutes(1));
                });
  }

  /** Requests one short wait, and holds the next call until the test ends. */
  private void retrySoon() {
    AtomicInteger calls = new AtomicInteger();
    var unused =
        orders(2)
            .consume(
                "mails",
                QUICK.withLease(Duration.ofMinutes(1)),
                record -> {
                  if (calls.incrementAndGet() == 1) {
                    throw new RetryLaterException("rate limit", Duration.ofMillis(100));
                  }
                  testEnded.get();
                });
    until(() -> calls.get() > 1);
  }

  /** Fails two calls, and holds the third, so that the retry lasts until the test ends. */
  private void failTwice() {
    AtomicInteger calls = new AtomicInteger();
    var unused =
        orders(2)
            .consume(
                "mails",
                QUICK.withLease(Duration.ofMinutes(1)),
                record -> {
                  if (calls.incrementAndGet() <= 2) {
                    throw new IOException();
                  }
                  testEnded.get();
                });
    until(() -> calls.get() > 2);
  }

  private void createIdleGroup() {
    retry(() -> orders(0).subscription("mails").thenAccept(subscription -> subscription.close()));
  }

  private void trimPastGroup() {
    createIdleGroup();
    retry(() -> orders(0).trimBefore(1));
  }

  private void pause() {
    createIdleGroup();
    retry(() -> orders(0).pause("mails"));
  }

  private void delay() {
    var unused = orders(2).consume("mails", QUICK.withDelay(Duration.ofHours(1)), record -> {});
  }

  /** Waits for more heartbeats than an idle log sends before it sleeps. */
  private void idle() {
    long before = members.get(0).sentFrames.get();
    until(() -> members.get(0).sentFrames.get() > before + 100);
  }

  private void transfer() {
    for (String next : List.of("n1", "n2")) {
      eventually(
          () -> {
            String leader = orders(0).status().leader().orElseThrow().value();
            if (!leader.equals(next)) {
              orders(Integer.parseInt(leader.substring(1)) - 1).transferLeadership(next).join();
            }
          });
    }
  }

  /** Also checks the group at every step of the rebalance, because it ends by itself. */
  private void rebalance() {
    ConsumeOptions options = QUICK.withSlices(4).withLease(Duration.ofMinutes(1));
    ConsumerFeed first = orders(1).consume("mails", options, record -> {});
    until(() -> first.status().slices().size() == 4);
    ConsumerFeed second = orders(2).consume("mails", options, record -> {});
    until(
        () -> {
          assertThat(members.get(0).findings().problems()).noneMatch(each -> each.group() != null);
          return second.status().slices().size() == 2;
        });
  }

  private record Machine(boolean isBroken) implements StateMachine {
    @Override
    public byte[] apply(LogRecord command) {
      if (isBroken) {
        throw new IllegalStateException("a bug");
      }
      return new byte[0];
    }

    @Override
    public void save(DataOutputStream out) {}

    @Override
    public void load(DataInputStream in) {}
  }
}
