package io.raftlog.examples.jobs;

import static io.raftlog.examples.web.Refusal.checkId;
import static io.raftlog.examples.web.Refusal.checkRange;
import static io.raftlog.examples.web.Refusal.number;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.raftlog.examples.web.Refusal;
import io.raftlog.examples.web.Reply;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A change to the queues, stored in the log as JSON. The constructors validate the input and fill
 * in defaults before the command is submitted, so changing a default does not affect stored
 * commands.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
sealed interface Command {
  long DEFAULT_ATTEMPTS = 5;
  long DEFAULT_BACKOFF_MILLIS = 1000;
  long DEFAULT_LEASE_MILLIS = 30_000;
  long MAX_ATTEMPTS = 1000;
  long MAX_PRIORITY = 1000;
  long MAX_LEASE_MILLIS = Duration.ofDays(1).toMillis();
  long MAX_DELAY_MILLIS = Duration.ofDays(365).toMillis();

  /**
   * The result of a command. It omits the job's payload to save memory, because results are
   * retained for deduplicating retries.
   */
  record Receipt(long id, Job.State state, long at, long lease) {}

  Reply applyTo(Jobs jobs, long nowMillis);

  record Submit(
      String queue,
      String payload,
      long priority,
      long delayMillis,
      Long maxAttempts,
      Long backoffMillis)
      implements Command {
    public Submit {
      maxAttempts = requireNonNullElse(maxAttempts, DEFAULT_ATTEMPTS);
      backoffMillis = requireNonNullElse(backoffMillis, DEFAULT_BACKOFF_MILLIS);
      checkId("queue", queue);
      checkText("payload", payload, Job.MAX_PAYLOAD_BYTES);
      checkRange("priority", priority, -MAX_PRIORITY, MAX_PRIORITY);
      checkRange("delayMillis", delayMillis, 0, MAX_DELAY_MILLIS);
      checkRange("maxAttempts", maxAttempts, 1, MAX_ATTEMPTS);
      checkRange("backoffMillis", backoffMillis, 0, Job.MAX_BACKOFF_MILLIS);
    }

    @Override
    public Reply applyTo(Jobs jobs, long nowMillis) {
      Job.Policy policy = new Job.Policy(priority, maxAttempts, backoffMillis);
      return receipt(201, jobs.submit(queue, payload, policy, delayMillis, nowMillis));
    }
  }

  record Lease(String queue, Long leaseMillis) implements Command {
    public Lease {
      checkId("queue", queue);
      leaseMillis = requireNonNullElse(leaseMillis, DEFAULT_LEASE_MILLIS);
      checkRange("leaseMillis", leaseMillis, 1, MAX_LEASE_MILLIS);
    }

    @Override
    public Reply applyTo(Jobs jobs, long nowMillis) {
      return jobs.lease(queue, nowMillis + leaseMillis)
          .map(job -> receipt(200, job))
          .orElse(new Reply(204, ""));
    }
  }

  record Extend(String job, long lease, Long leaseMillis) implements Command {
    public Extend {
      checkHolder(job, lease);
      leaseMillis = requireNonNullElse(leaseMillis, DEFAULT_LEASE_MILLIS);
      checkRange("leaseMillis", leaseMillis, 1, MAX_LEASE_MILLIS);
    }

    @Override
    public Reply applyTo(Jobs jobs, long nowMillis) {
      return receipt(200, jobs.extend(id(job), lease, nowMillis + leaseMillis));
    }
  }

  record Complete(String job, long lease, String result) implements Command {
    public Complete {
      checkHolder(job, lease);
      result = requireNonNullElse(result, "");
      checkText("result", result, Job.MAX_NOTE_BYTES);
    }

    @Override
    public Reply applyTo(Jobs jobs, long nowMillis) {
      return receipt(200, jobs.complete(id(job), lease, result, nowMillis));
    }
  }

  record Fail(String job, long lease, String error, boolean fatal) implements Command {
    public Fail {
      checkHolder(job, lease);
      error = requireNonNullElse(error, "");
      checkText("error", error, Job.MAX_NOTE_BYTES);
    }

    @Override
    public Reply applyTo(Jobs jobs, long nowMillis) {
      return receipt(200, jobs.fail(id(job), lease, error, fatal, nowMillis));
    }
  }

  record Revive(String job) implements Command {
    public Revive {
      id(job);
    }

    @Override
    public Reply applyTo(Jobs jobs, long nowMillis) {
      return receipt(200, jobs.revive(id(job), nowMillis));
    }
  }

  record Delete(String job) implements Command {
    public Delete {
      id(job);
    }

    @Override
    public Reply applyTo(Jobs jobs, long nowMillis) {
      return receipt(200, jobs.delete(id(job)));
    }
  }

  /** Parses a job id from a request URL. */
  static long id(String job) {
    return number("the job's id", job, Long.MAX_VALUE);
  }

  private static Reply receipt(int status, Job job) {
    return new Reply(status, new Receipt(job.id(), job.state(), job.at(), job.lease()));
  }

  private static void checkHolder(String job, long lease) {
    id(job);
    Refusal.unless(lease > 0, 400, "lease must be the number that came with the job");
  }

  private static void checkText(String field, @Nullable String text, int maxBytes) {
    Refusal.unless(text != null, 400, field + " is required");
    byte[] utf8 = requireNonNullElse(text, "").getBytes(UTF_8);
    Refusal.unless(utf8.length <= maxBytes, 413, field + " is over " + maxBytes + " bytes");
    Refusal.unless(new String(utf8, UTF_8).equals(text), 400, field + " must be Unicode text");
  }
}
