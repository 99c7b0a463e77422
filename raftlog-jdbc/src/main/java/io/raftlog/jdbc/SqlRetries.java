package io.raftlog.jdbc;

import io.raftlog.Batch;
import io.raftlog.ConsumeHandler;
import io.raftlog.LogRecord;
import io.raftlog.RetryLaterException;
import io.raftlog.UnfitInstanceException;
import io.raftlog.jdbc.SqlFailure.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Keeps database outages and migrations from sending good records to the dead-letter log. The
 * consumers of {@link Database} do this by themselves; use {@link #around} for a handler that runs
 * its own transactions. Thread-safe.
 */
public final class SqlRetries {
  /**
   * The number of consecutive failures with the SQL state of a lost connection after which the
   * status suspects the record. A failover can break two connections in a row.
   */
  private static final int SUSPICIOUS_FAILURES = 3;

  /**
   * A record's consecutive failures that {@linkplain SqlFailure#mayBeBadData bad data can cause}.
   */
  private record AmbiguousFailures(long offset, int count) {}

  /**
   * The times of a slice's first and latest schema error (such as a missing table) since its last
   * successful batch.
   */
  private record SchemaErrors(long firstNanos, long lastNanos) {}

  private final Reachability reachability;
  private final LongSupplier clockNanos;
  private final Map<Integer, SchemaErrors> schemaErrorsBySlice = new ConcurrentHashMap<>();
  private final Map<Integer, Long> idleTimeoutOffsetBySlice = new ConcurrentHashMap<>();
  private final Map<Integer, AmbiguousFailures> ambiguousBySlice = new ConcurrentHashMap<>();

  SqlRetries(Reachability reachability, LongSupplier clockNanos) {
    this.reachability = reachability;
    this.clockNanos = clockNanos;
  }

  /**
   * Wraps a handler, so that a database outage or a migration delays a record without using up its
   * delivery attempts. When the handler throws, the wrapper looks for an SQL state in the exception
   * and its causes, and handles the failure as follows.
   *
   * <ul>
   *   <li>If the handler could not get a connection, the wrapper throws {@link
   *       RetryLaterException}. After ten seconds without a connection, it throws {@link
   *       UnfitInstanceException} instead.
   *   <li>If a batch of one record failed because of a lost connection, a deadlock or a lock
   *       timeout, the wrapper throws {@code RetryLaterException}. It does the same for up to five
   *       minutes while a schema, table, column or privilege is missing.
   *   <li>Otherwise the wrapper rethrows the exception. A failed batch of several records is then
   *       redelivered in smaller batches.
   * </ul>
   *
   * <p>Records are still delivered at least once, and raftlog's tables are not needed.
   *
   * @param handler a handler that uses a database
   * @return a handler for one call of {@link io.raftlog.RaftLog#consumeBatches}. It must receive
   *     each batch as the log delivers it, not a copy
   */
  public static ConsumeHandler<List<LogRecord>> around(ConsumeHandler<List<LogRecord>> handler) {
    Objects.requireNonNull(handler, "handler must not be null");
    SqlRetries retries = new SqlRetries(new Reachability(System::nanoTime), System::nanoTime);
    return records -> retries.run(handler, Batch.of(records));
  }

  /**
   * Runs a handler that borrows its own connection, and classifies its failure. Only the handler's
   * exception shows whether it got a connection.
   */
  void run(ConsumeHandler<List<LogRecord>> handler, Batch batch) throws Exception {
    long startNanos = clockNanos.getAsLong();
    try {
      handler.handle(batch);
    } catch (Exception e) {
      boolean hadConnection = SqlFailure.of(e) != SqlFailure.NO_CONNECTION;
      reachability.record(hadConnection, startNanos);
      throwIfExemptFromAttempts(
          batch, hadConnection ? Phase.IN_HANDLER : Phase.BEFORE_HANDLER, e, false);
      throw e;
    }
    reachability.record(true, startNanos);
    recordSuccess(batch);
  }

  void recordSuccess(Batch batch) {
    schemaErrorsBySlice.remove(batch.slice());
    idleTimeoutOffsetBySlice.remove(batch.slice());
    ambiguousBySlice.remove(batch.slice());
  }

  /**
   * Throws a {@link RetryLaterException} if the failure must not count as a delivery attempt. If
   * this method returns, the caller rethrows the original failure. The caller must have run its own
   * statements around the handler, and passes their failure if they have failed.
   */
  void throwIfExemptFromAttempts(Batch batch, Phase phase, Throwable failure) {
    throwIfExemptFromAttempts(batch, phase, failure, true);
  }

  private void throwIfExemptFromAttempts(
      Batch batch, Phase phase, Throwable failure, boolean hasOwnStatements) {
    if (countAmbiguousFailures(batch, phase, failure) >= SUSPICIOUS_FAILURES) {
      // Use no attempt, because an outage of the handler's second database looks the same.
      throw Problems.suspectRecord(batch.get(0).offset(), hasOwnStatements, failure);
    }
    SqlFailure kind = SqlFailure.of(failure);
    SqlFailure.Situation situation =
        new SqlFailure.Situation(
            phase,
            batch.size(),
            reachability.isLost(),
            kind == SqlFailure.IDLE_TIMEOUT && batch.size() == 1 && recordIdleTimeout(batch),
            kind == SqlFailure.SCHEMA ? recordSchemaError(batch) : Duration.ZERO);
    SqlFailure.Outcome outcome = kind.outcome(situation);
    if (outcome != SqlFailure.Outcome.FAIL) {
      throw outcome == SqlFailure.Outcome.UNFIT
          ? Problems.unreachable(failure)
          : Problems.retryLater(failure);
    }
  }

  /**
   * Records a failure, and returns how many times in a row the handler has failed on this record in
   * a way that either an outage or bad data can cause.
   */
  private int countAmbiguousFailures(Batch batch, Phase phase, Throwable failure) {
    AmbiguousFailures before = ambiguousBySlice.remove(batch.slice());
    if (phase != Phase.IN_HANDLER || batch.size() > 1 || !SqlFailure.mayBeBadData(failure)) {
      return 0;
    }
    long offset = batch.get(0).offset();
    int count = before != null && before.offset == offset ? before.count + 1 : 1;
    ambiguousBySlice.put(batch.slice(), new AmbiguousFailures(offset, count));
    return count;
  }

  /**
   * Records that PostgreSQL's idle-in-transaction timeout ended the transaction of a single-record
   * batch, and returns whether the same record has timed out before. The first timeout does not
   * count as a delivery attempt, because a JVM pause may have caused it.
   */
  private boolean recordIdleTimeout(Batch batch) {
    long offset = batch.get(0).offset();
    return Objects.equals(idleTimeoutOffsetBySlice.put(batch.slice(), offset), offset);
  }

  /**
   * Records a schema error, and returns how long the slice has been failing with such errors. The
   * measurement restarts after a long time without an error, because the slice was idle or had
   * another owner in between.
   */
  private Duration recordSchemaError(Batch batch) {
    long now = clockNanos.getAsLong();
    SchemaErrors before = schemaErrorsBySlice.get(batch.slice());
    long first =
        before == null || now - before.lastNanos > SqlFailure.MAX_MIGRATION.toNanos()
            ? now
            : before.firstNanos;
    schemaErrorsBySlice.put(batch.slice(), new SchemaErrors(first, now));
    return Duration.ofNanos(now - first);
  }
}
