package io.raftlog.examples.jobs;

import io.raftlog.examples.jobs.Job.State;
import io.raftlog.examples.web.Refusal;
import java.util.Collection;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The job queue's business logic, which is independent of raftlog. Owned by the state machine's
 * thread.
 *
 * <p>Each method validates before it modifies anything, so a {@link Refusal} leaves the state
 * unchanged.
 */
final class Jobs {
  // These limits are not configurable, because all nodes must reject and evict the same jobs.
  static final long MAX_UNFINISHED_BYTES = 256L << 20;
  static final long MAX_DONE_BYTES = 64L << 20;

  /** The content of a snapshot. */
  record Contents(long lastId, long lastLease, Collection<Job> jobs) {}

  final JobTable table = new JobTable();

  private final long maxUnfinishedBytes;
  private final long maxDoneBytes;
  private final BiConsumer<String, Job> steps;
  private long lastId;

  /**
   * The latest lease number. Lease numbers only increase, so external systems can use them as
   * fencing tokens.
   */
  private long lastLease;

  /**
   * Creates empty queues. {@code steps} receives the name of each transition and the resulting job.
   */
  Jobs(long maxUnfinishedBytes, long maxDoneBytes, BiConsumer<String, Job> steps) {
    this.maxUnfinishedBytes = maxUnfinishedBytes;
    this.maxDoneBytes = maxDoneBytes;
    this.steps = steps;
  }

  Job submit(String queue, String payload, Job.Policy policy, long delayMillis, long nowMillis) {
    Job job = Job.submitted(lastId + 1, queue, payload, policy, nowMillis).delayedBy(delayMillis);
    Refusal.unless(
        table.unfinishedBytes() + job.weightBytes() <= maxUnfinishedBytes,
        429,
        "the queues are full; complete or delete jobs, and submit with a new key");
    lastId = job.id();
    return step("submitted", job);
  }

  /**
   * Leases the ready job with the highest priority. Ties go to the job that was submitted first.
   */
  Optional<Job> lease(String queue, long untilMillis) {
    return table.nextReady(queue).map(job -> step("leased", job.leased(++lastLease, untilMillis)));
  }

  Job extend(long id, long lease, long untilMillis) {
    return step("extended", held(id, lease).extended(untilMillis));
  }

  /**
   * Completes a job, which only the current lease holder may do. If that holder retries the call,
   * the retry succeeds and the first result is kept.
   */
  Job complete(long id, long lease, String result, long nowMillis) {
    Job job = job(id);
    if (job.state() == State.DONE && job.lease() == lease) {
      return job;
    }
    Job done = step("completed", held(id, lease).completed(result, nowMillis));
    table.trimDone(maxDoneBytes);
    return done;
  }

  Job fail(long id, long lease, String error, boolean isFatal, long nowMillis) {
    return step("failed", held(id, lease).failed(error, isFatal, nowMillis));
  }

  /** Makes a dead job ready again, and resets its attempt count. */
  Job revive(long id, long nowMillis) {
    Job job = job(id);
    Refusal.unless(
        job.state() == State.DEAD, 409, "job " + id + " is " + job.state() + ", not DEAD");
    return step("revived", job.revived(nowMillis));
  }

  /** Removes a job in any state. If a worker holds the job, its next call fails with status 404. */
  Job delete(long id) {
    Job job = job(id);
    table.remove(job);
    steps.accept("deleted", job);
    return job;
  }

  /** Expires the delays and leases that end by {@code nowMillis}, earliest first. */
  void advance(long nowMillis) {
    for (Optional<Job> next = table.nextTimer();
        next.isPresent() && next.get().at() <= nowMillis;
        next = table.nextTimer()) {
      step(next.get().state() == State.LEASED ? "expired" : "due", next.get().timedOut());
    }
  }

  private Job step(String name, Job job) {
    steps.accept(name, job);
    return table.put(job);
  }

  Job job(long id) {
    return table.find(id).orElseThrow(() -> new Refusal(404, "no job " + id));
  }

  /** Returns the job if {@code lease} still holds it, and otherwise throws {@link Refusal}. */
  Job held(long id, long lease) {
    Job job = job(id);
    Refusal.unless(
        job.state() == State.LEASED && job.lease() == lease,
        409,
        "lease " + lease + " does not hold job " + id + ", which is " + job.state());
    return job;
  }

  Contents contents() {
    return new Contents(lastId, lastLease, table.all());
  }

  void restore(Contents contents) {
    lastId = contents.lastId();
    lastLease = contents.lastLease();
    contents.jobs().forEach(table::put);
  }
}
