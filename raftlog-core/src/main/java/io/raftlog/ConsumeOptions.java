package io.raftlog;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Options of {@link RaftLog#consume}. Immutable; begin with {@link #DEFAULT}. */
public final class ConsumeOptions {
  /** The most slices of a subscription. Each counts towards the log's 1,000 subscriptions. */
  public static final int MAX_SLICES = 256;

  /** The most records in a batch. */
  public static final int MAX_BATCH = 1_024;

  /** One active instance, from the earliest record on. A record is retried until it is handled. */
  public static final ConsumeOptions DEFAULT = new ConsumeOptions(new Values());

  /** Never changed once options have it. */
  private static final class Values {
    int slices = 1;
    int threads = 16;
    int maxBatch = 256;
    StartAt start = StartAt.earliest();
    OnTrimmed onTrimmed = OnTrimmed.FAIL;
    int attempts = 5;
    Predicate<? super Throwable> retryIf = failure -> true;
    Duration lease = Duration.ofSeconds(3);
    Duration backoff = Duration.ofMillis(200);
    Duration maxBackoff = Duration.ofSeconds(30);
    @Nullable String deadLetters;

    Values copy() {
      Values copy = new Values();
      copy.slices = slices;
      copy.threads = threads;
      copy.maxBatch = maxBatch;
      copy.start = start;
      copy.onTrimmed = onTrimmed;
      copy.attempts = attempts;
      copy.retryIf = retryIf;
      copy.lease = lease;
      copy.backoff = backoff;
      copy.maxBackoff = maxBackoff;
      copy.deadLetters = deadLetters;
      return copy;
    }
  }

  private final Values values;

  private ConsumeOptions(Values values) {
    this.values = values;
  }

  /**
   * Shares the records by key. Each slice has one owner, and keeps the order of its records. A
   * record without a key belongs to the slice of its offset. When all consumers ask for another
   * number, the subscription is divided anew.
   *
   * @param newSlices from 1 to {@value #MAX_SLICES}; 1 by default
   * @return the changed options
   */
  public ConsumeOptions withSlices(int newSlices) {
    check(
        newSlices >= 1 && newSlices <= MAX_SLICES,
        "slices must be from 1 to " + MAX_SLICES,
        newSlices);
    return with(copy -> copy.slices = newSlices);
  }

  /**
   * Limits the calls of the handler that run at once on this instance. A slice has at most one.
   *
   * @param newThreads at least 1; 16 by default
   * @return the changed options
   */
  public ConsumeOptions withThreads(int newThreads) {
    check(newThreads >= 1, "threads must be at least 1", newThreads);
    return with(copy -> copy.threads = newThreads);
  }

  /**
   * Limits the records in a call of a batch handler, which also has at most 4 MiB or one record. A
   * batch never waits to fill.
   *
   * @param newMaxBatch from 1 to {@value #MAX_BATCH}; 256 by default
   * @return the changed options
   */
  public ConsumeOptions withMaxBatch(int newMaxBatch) {
    check(
        newMaxBatch >= 1 && newMaxBatch <= MAX_BATCH,
        "maxBatch must be from 1 to " + MAX_BATCH,
        newMaxBatch);
    return with(copy -> copy.maxBatch = newMaxBatch);
  }

  /**
   * Sets where a subscription begins that does not exist yet. Its first owner creates it.
   *
   * @param newStart the earliest record by default
   * @return the changed options
   */
  public ConsumeOptions withStart(StartAt newStart) {
    Objects.requireNonNull(newStart, "start must not be null");
    return with(copy -> copy.start = newStart);
  }

  /**
   * Sets what happens when the next record was trimmed. A gap is logged.
   *
   * @param newOnTrimmed by default {@link OnTrimmed#FAIL}, which blocks the consumer until a {@link
   *     RaftLog#seek}
   * @return the changed options
   */
  public ConsumeOptions withOnTrimmed(OnTrimmed newOnTrimmed) {
    Objects.requireNonNull(newOnTrimmed, "onTrimmed must not be null");
    return with(copy -> copy.onTrimmed = newOnTrimmed);
  }

  /**
   * Sets how often the handler gets a record before that becomes a dead letter. Without dead
   * letters there is no limit. A new owner counts anew.
   *
   * @param newAttempts at least 1; 5 by default
   * @return the changed options
   */
  public ConsumeOptions withAttempts(int newAttempts) {
    check(newAttempts >= 1, "attempts must be at least 1", newAttempts);
    return with(copy -> copy.attempts = newAttempts);
  }

  /**
   * Sets which failures are worth another attempt. After any other, the record becomes a dead
   * letter at once. Without dead letters, every failure is retried.
   *
   * @param newRetryIf gets what the handler has thrown; true for all by default
   * @return the changed options
   */
  public ConsumeOptions withRetryIf(Predicate<? super Throwable> newRetryIf) {
    Objects.requireNonNull(newRetryIf, "retryIf must not be null");
    return with(copy -> copy.retryIf = newRetryIf);
  }

  /**
   * Sets how long an instance keeps its slices when the log's leader does not hear from it. The
   * node renews the lease, however long the handler takes.
   *
   * @param newLease from 500 ms to 5 minutes; 3 seconds by default
   * @return the changed options
   */
  public ConsumeOptions withLease(Duration newLease) {
    check(
        newLease.compareTo(Duration.ofMillis(500)) >= 0
            && newLease.compareTo(Duration.ofMinutes(5)) <= 0,
        "the lease must be from 500 ms to 5 minutes",
        newLease);
    return with(copy -> copy.lease = newLease);
  }

  /**
   * Sets the pauses before a record is tried again. Each is twice as long as the one before.
   *
   * @param first at least 1 ms; 200 ms by default
   * @param longest from the first to a day; 30 seconds by default
   * @return the changed options
   */
  public ConsumeOptions withBackoff(Duration first, Duration longest) {
    check(
        first.compareTo(Duration.ofMillis(1)) >= 0, "the first pause must be at least 1 ms", first);
    check(
        longest.compareTo(first) >= 0 && longest.compareTo(Duration.ofDays(1)) <= 0,
        "the longest pause must be from the first, " + first + ", to a day",
        longest);
    return with(
        copy -> {
          copy.backoff = first;
          copy.maxBackoff = longest;
        });
  }

  /**
   * Moves a record that has used up its attempts to another log, exactly once, with {@link
   * DeadLetter}'s headers. The instance stands by while its node lacks that log.
   *
   * @param logId the other log
   * @return the changed options
   */
  public ConsumeOptions withDeadLetters(String logId) {
    Names.logId(logId);
    return with(copy -> copy.deadLetters = logId);
  }

  private ConsumeOptions with(Consumer<Values> change) {
    Values copy = values.copy();
    change.accept(copy);
    return new ConsumeOptions(copy);
  }

  private static void check(boolean holds, String rule, Object value) {
    if (!holds) {
      throw new IllegalArgumentException(rule + ", is " + value);
    }
  }

  /** {@return see {@link #withSlices}} */
  public int slices() {
    return values.slices;
  }

  /** {@return see {@link #withThreads}} */
  public int threads() {
    return values.threads;
  }

  /** {@return see {@link #withMaxBatch}} */
  public int maxBatch() {
    return values.maxBatch;
  }

  /** {@return see {@link #withStart}} */
  public StartAt start() {
    return values.start;
  }

  /** {@return see {@link #withOnTrimmed}} */
  public OnTrimmed onTrimmed() {
    return values.onTrimmed;
  }

  /** {@return see {@link #withAttempts}} */
  public int attempts() {
    return values.attempts;
  }

  /** {@return see {@link #withRetryIf}} */
  public Predicate<? super Throwable> retryIf() {
    return values.retryIf;
  }

  /** {@return see {@link #withLease}} */
  public Duration lease() {
    return values.lease;
  }

  /** {@return see {@link #withBackoff}} */
  public Duration backoff() {
    return values.backoff;
  }

  /** {@return see {@link #withBackoff}} */
  public Duration maxBackoff() {
    return values.maxBackoff;
  }

  /** {@return see {@link #withDeadLetters}} */
  public Optional<String> deadLetters() {
    return Optional.ofNullable(values.deadLetters);
  }
}
