package io.raftlog.examples.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.examples.jobs.Job.State;
import io.raftlog.examples.web.Refusal;
import io.raftlog.examples.web.Reply;
import io.raftlog.memory.StateMachineCheck;
import io.raftlog.memory.TypedCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobsTest {
  private static final long CAPACITY_BYTES = 300_000;
  private static final Job.Policy THREE_ATTEMPTS = new Job.Policy(0, 3, 100);

  private final List<String> steps = new ArrayList<>();
  private final Jobs jobs =
      new Jobs(CAPACITY_BYTES, CAPACITY_BYTES, (step, job) -> steps.add(step + " " + job.state()));

  @Test
  void shouldLeaseByPriorityAndThenByAgeWithinOneQueue() {
    jobs.submit("other", "", new Job.Policy(9, 1, 0), 0, 0);
    for (int priority : List.of(0, 5, -1, 5, 0)) {
      jobs.submit("q", "", new Job.Policy(priority, 1, 0), 0, 0);
    }

    assertThat(Stream.generate(() -> lease(10).id()).limit(5)).containsExactly(3L, 5L, 2L, 6L, 4L);
    assertThat(jobs.lease("q", 10)).isEmpty();
  }

  @Test
  void shouldDelayAJobAndBackOffUntilItsAttemptsAreExhausted() {
    jobs.submit("q", "work", THREE_ATTEMPTS, 50, 0);
    for (long due : List.of(50L, 150L, 350L)) {
      jobs.advance(due - 1);
      assertThat(jobs.lease("q", 1000)).isEmpty();
      jobs.advance(due);
      jobs.fail(1, lease(1000).lease(), "broken", false, due);
    }

    assertThat(jobs.table.jobsAfter("q", State.DEAD, 0))
        .extracting(Job::note)
        .containsExactly("broken");
    jobs.revive(1, 400);
    assertThat(lease(1000))
        .extracting(Job::payload, Job::attempts, Job::lease)
        .containsExactly("work", 1, 4L);
    assertRejected("not DEAD", () -> jobs.revive(1, 400));
  }

  @Test
  void shouldCapTheBackOff() {
    for (int attempts = 23; attempts <= Command.MAX_ATTEMPTS; attempts++) {
      for (long first : List.of(1L, Job.MAX_BACKOFF_MILLIS)) {
        assertThat(new Job.Policy(0, 1000, first).backoffAfter(attempts))
            .isEqualTo(Job.MAX_BACKOFF_MILLIS);
      }
    }
  }

  @Test
  void shouldFenceAWorkerWhoseLeaseHasExpired() {
    submit("");
    long stale = lease(10).lease();
    jobs.advance(110);
    assertRejected("READY", () -> jobs.complete(1, stale, "late", 110));
    long current = lease(200).lease();

    assertRejected("does not hold", () -> jobs.complete(1, stale, "late", 120));
    assertRejected("does not hold", () -> jobs.fail(1, stale, "late", true, 120));
    assertRejected("does not hold", () -> jobs.extend(1, stale, 999));
    Job done = jobs.complete(1, current, "first", 120);
    assertThat(jobs.complete(1, current, "second", 130)).isEqualTo(done);
    assertRejected("DONE", () -> jobs.complete(1, stale, "late", 130));
    assertThat(jobs.table.nextTimer()).isEmpty();
  }

  @Test
  void shouldExtendALeaseAndCountItsExpiryAsAFailure() {
    jobs.submit("q", "", new Job.Policy(0, 1, 0), 0, 0);
    jobs.extend(1, lease(10).lease(), 20);
    jobs.extend(1, 1, 15);

    jobs.advance(19);
    assertThat(jobs.job(1).state()).isEqualTo(State.LEASED);
    jobs.advance(20);
    assertThat(jobs.job(1).state()).isEqualTo(State.DEAD);
    jobs.delete(1);
    assertThat(jobs.table.queuesAfter("")).isEmpty();
    assertThat(jobs.table.unfinishedBytes()).isZero();
  }

  @Test
  void shouldRejectJobsWhileFullButServeWorkers() {
    String payload = "x".repeat(1000);
    long fitting = CAPACITY_BYTES / submit(payload).weightBytes();
    for (long i = 1; i < fitting; i++) {
      submit(payload);
    }

    assertRejected("full", () -> submit(payload));
    jobs.complete(1, lease(10).lease(), "", 0);
    assertThat(submit(payload).id()).isEqualTo(fitting + 1);
    assertThat(jobs.table.jobsAfter("q", State.READY, 5))
        .hasSize(JobTable.PAGE_SIZE)
        .startsWith(jobs.job(6).withoutPayload());
  }

  @Test
  void shouldEvictTheOldestCompletedJobs() {
    String result = "x".repeat(Job.MAX_NOTE_BYTES);
    long bytes = 0;
    while (bytes <= CAPACITY_BYTES) {
      bytes += jobs.complete(submit("").id(), lease(10).lease(), result, 0).weightBytes();
    }

    assertRejected("no job 1", () -> jobs.job(1));
    assertThat(jobs.job(2).note()).isEqualTo(result);
  }

  @Test
  void shouldReportEachTransitionOnce() {
    submit("");
    jobs.extend(1, lease(10).lease(), 20);
    jobs.advance(120);
    jobs.fail(1, lease(200).lease(), "", true, 130);
    jobs.revive(1, 140);
    long lease = lease(200).lease();
    jobs.complete(1, lease, "", 150);
    jobs.complete(1, lease, "", 150);
    jobs.delete(1);

    assertThat(String.join(", ", steps))
        .isEqualTo(
            "submitted READY, leased LEASED, extended LEASED, expired DELAYED, due READY, "
                + "leased LEASED, failed DEAD, revived READY, leased LEASED, completed DONE, "
                + "deleted DONE");
  }

  @Test
  void shouldNotLogTransitionsFromBeforeStartup() {
    List<String> lines = new ArrayList<>();
    JobsMachine machine = new JobsMachine(100, lines::add);

    machine.jobs.submit("q", "secret", THREE_ATTEMPTS, 99, 0);
    machine.jobs.submit("q", "secret", THREE_ATTEMPTS, 100, 0);
    machine.onTime(99);
    machine.onTime(100);

    assertThat(lines).containsExactly("job=2 due queue=q state=READY attempts=0 lease=0");
  }

  @Test
  void shouldBeDeterministicThroughSnapshots() {
    TypedCheck<Command, Reply> check =
        StateMachineCheck.ofTyped(() -> new JobsMachine(0, line -> {}));
    for (Command command :
        List.of(
            new Command.Submit("q", "é", 0, 0, 2L, 100L),
            new Command.Submit("q", "b", 1, 1500, 1L, 0L),
            new Command.Lease("q", 1500L),
            new Command.Extend("1", 1, 900L),
            new Command.Lease("q", 5000L),
            new Command.Lease("q", 5000L),
            new Command.Fail("2", 2, "no", false),
            new Command.Complete("1", 3, "yes"),
            new Command.Revive("2"),
            new Command.Delete("2"),
            new Command.Submit("q", "c", 0, 0, 1L, 0L))) {
      check.command(command).pass(Duration.ofSeconds(1));
    }

    assertThat(check.run()).allMatch(answer -> answer.status() <= 201);
  }

  private Job submit(String payload) {
    return jobs.submit("q", payload, THREE_ATTEMPTS, 0, 0);
  }

  private Job lease(long untilMillis) {
    return jobs.lease("q", untilMillis).orElseThrow();
  }

  private static void assertRejected(String reason, Runnable call) {
    assertThatThrownBy(call::run).isInstanceOf(Refusal.class).hasMessageContaining(reason);
  }
}
