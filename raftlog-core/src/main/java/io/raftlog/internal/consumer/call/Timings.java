package io.raftlog.internal.consumer.call;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.raftlog.internal.support.Backoff;
import java.time.Duration;

/**
 * The fixed durations of consumer groups. Most depend on each other, in this order:
 *
 * <ol>
 *   <li>A {@linkplain #TICK_NANOS tick} is the precision of all longer durations. Only shorter
 *       durations get a timer task, because a pending task keeps the timer of a closed node alive.
 *   <li>A {@linkplain #WRITE_NANOS write} normally ends within a second, even across an election.
 *       The pauses that give another instance time to write are that long.
 *   <li>The default lease of 3 s spans {@linkplain #RENEWALS several renewals} and a write.
 *   <li>After 5 s, which exceeds the default lease, a crashed owner has been replaced. The waits
 *       for other slices, for a last write and for a lagging replica end then.
 *   <li>After {@linkplain #SLOW_NANOS 10 s}, all those waits are over, so whatever has not advanced
 *       is reported as stalled. The instance becomes unfit, and its slices are reassigned.
 *   <li>The instance stays unfit for {@linkplain #PROBATION_NANOS 30 s}, three times as long as
 *       such a stall, so a faulty instance has no slices most of the time.
 *   <li>A handler call is reported as hung only after {@linkplain #HUNG_NANOS a minute}.
 * </ol>
 *
 * <p>The status messages and the manual mention several of these values.
 */
public final class Timings {
  /**
   * The interval of the periodic check (the tick), which detects an expired lease, a finished
   * backoff, a new leader and a seek.
   */
  public static final long TICK_NANOS = MILLISECONDS.toNanos(100);

  /**
   * The time within which a write to the log normally completes. Used as the length of pauses that
   * give another instance time to write.
   */
  public static final long WRITE_NANOS = SECONDS.toNanos(1);

  /**
   * The delay before a client's heartbeat is processed, which bounds the work that a client can
   * cause.
   */
  public static final long CLIENT_HEARTBEAT_DELAY_NANOS = MILLISECONDS.toNanos(10);

  /** How often a lease is renewed within its duration, so that it survives lost heartbeats. */
  public static final int RENEWALS = 5;

  /** The maximum heartbeat interval, which keeps the consumer statuses in the heartbeats fresh. */
  public static final long LONGEST_RENEWAL_NANOS = SECONDS.toNanos(1);

  /** The backoff after a failed claim, and after a transient read failure. */
  public static final long RETRY_PAUSE_NANOS = 2 * TICK_NANOS;

  /**
   * The shortened commit interval for a slice whose committed offset must stay close to a failing
   * record; see {@code CommitSchedule}.
   */
  public static final long URGENT_COMMIT_NANOS = MILLISECONDS.toNanos(20);

  /**
   * The commit interval of a slice that has handled no record, but whose offset has advanced past
   * the records of other slices.
   */
  public static final long SWEEP_NANOS = SECONDS.toNanos(1);

  /**
   * The minimum interval at which a consumer starts further reads of a backlog while it already has
   * such a read in flight.
   */
  public static final long PARALLEL_SCAN_NANOS = 2 * TICK_NANOS;

  /**
   * The time after which a handler counts as slow. A handler that needs this long for the records
   * of one read gets smaller reads. After a crash, records are at first delivered one at a time to
   * find the cause; if those deliveries take this long in total, {@code Attempts} may switch to
   * small batches.
   */
  public static final long SLOW_HANDLER_NANOS = SECONDS.toNanos(1);

  /**
   * The long-poll timeout of a read. Another read follows, so this only bounds the read's lifetime.
   */
  public static final Duration READ_WAIT = Duration.ofHours(1);

  /** How long a write may delay the release of a slice. Fencing makes it safe to stop waiting. */
  public static final long LAST_WRITE_NANOS = SECONDS.toNanos(5);

  /**
   * How long a database transaction waits for its handler's writes while none of them ends. The
   * transaction holds a connection and locks, so it then rolls back.
   */
  public static final long TRANSACTION_WAIT_NANOS = SECONDS.toNanos(5);

  /**
   * A write that is younger than this when its handler throws a timeout was begun after the wait
   * that has timed out, for example to report that timeout.
   */
  public static final long NEW_WRITE_NANOS = MILLISECONDS.toNanos(20);

  /**
   * The maximum time for which a record that is suspected of a crash waits for other handler calls
   * to end, and for which other deliveries wait for that record.
   */
  public static final long EXCLUSIVE_TURN_NANOS = SECONDS.toNanos(5);

  /**
   * How long a consumer may be idle because its group still has a different slice count, before its
   * status reports the wait.
   */
  public static final long COUNT_CHANGE_WAIT_NANOS = SECONDS.toNanos(5);

  /** How long a replica may lag before the consumers that it serves are unfit. */
  public static final long MAX_LAG_NANOS = SECONDS.toNanos(5);

  /**
   * The time after a consumer has left during which recently started consumers receive no slices;
   * see {@code Seniority}.
   */
  public static final long DEPARTURE_COOLDOWN_NANOS = SECONDS.toNanos(5);

  /**
   * A backoff longer than this is stored when it begins, so that it survives a crash. A shorter
   * backoff is stored only when the slice is released, because a takeover takes about as long.
   */
  public static final long STORED_WAIT_NANOS = SECONDS.toNanos(5);

  /**
   * The interval between checks of an external store. It bounds the time until an idle consumer
   * notices that its database has lost commits.
   */
  public static final long STORE_CHECK_NANOS = SECONDS.toNanos(5);

  /** The time after which a read, a write or a wait for a handler thread is reported as stalled. */
  public static final long SLOW_NANOS = SECONDS.toNanos(10);

  /**
   * How long a log may lack a leader before its consumers log a warning. Members that start one
   * after the other normally need less time.
   */
  public static final long RESTART_NANOS = MINUTES.toNanos(1);

  /**
   * How long a consumer stays unfit after a stall. Without slices, it cannot tell whether the stall
   * is over.
   */
  public static final long PROBATION_NANOS = 3 * SLOW_NANOS;

  /**
   * The uptime after which a consumer is assumed not to be in a crash loop; see {@code Seniority}.
   */
  public static final long ESTABLISHED_NANOS = PROBATION_NANOS;

  /**
   * How long a handler's target log may be missing before its records use attempts. A log that is
   * being created appears sooner.
   */
  public static final long MISSING_LOG_NANOS = SECONDS.toNanos(30);

  /** A handler call that takes longer is reported, unless the consumer has a handler timeout. */
  public static final long HUNG_NANOS = MINUTES.toNanos(1);

  /**
   * How long another leader may still renew the leases of a member that this node knows as removed.
   * That leader may learn of the removal later, and then keeps the member for up to six election
   * timeouts while the member closes its logs.
   */
  public static final long REMOVAL_NANOS = MINUTES.toNanos(1);

  /** Replaces {@link #SLOW_NANOS} for a read while records keep arriving over a slow link. */
  public static final long DOWNLOAD_NANOS = MINUTES.toNanos(2);

  /** How long a closed consumer waits for its handler before it releases the slice. */
  public static final long FEED_CLOSE_NANOS = SECONDS.toNanos(30);

  /** Replaces {@link #FEED_CLOSE_NANOS} when the node or client is closing. */
  public static final long NODE_CLOSE_CALL_NANOS = SECONDS.toNanos(3);

  /** How long a closing node or client waits for its consumers to release their slices. */
  public static final long NODE_CLOSE_NANOS = NODE_CLOSE_CALL_NANOS + WRITE_NANOS;

  /** The longest wait that a handler can request. It equals the limit of the maximum backoff. */
  public static final long MAX_RETRY_LATER_NANOS = DAYS.toNanos(1);

  /**
   * The backoff after a dead letter or a handler's write has failed. It stays below {@link
   * #SLOW_NANOS}.
   */
  public static final Backoff WRITE_BACKOFF = Backoff.ofMillis(200, 5_000);

  /** The backoff between attempts to change the slice count. It stays below {@link #SLOW_NANOS}. */
  public static final Backoff COUNT_CHANGE_BACKOFF = Backoff.ofMillis(50, 4_000);

  private Timings() {}
}
