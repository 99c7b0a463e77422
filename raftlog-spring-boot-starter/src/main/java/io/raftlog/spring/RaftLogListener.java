package io.raftlog.spring;

import io.raftlog.OnTrimmed;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a singleton bean as a listener, which receives the records of a log in order.
 * The method may block.
 *
 * <pre>
 * &#64;RaftLogListener(log = "orders", subscription = "billing", deadLetterLog = "failed",
 *     unknownTypes = UnknownTypes.FAIL)
 * void bill(Order order) { ... }
 * </pre>
 *
 * <p>The method takes the payload, converted by the {@link PayloadConverter}, or the {@link
 * io.raftlog.LogRecord}, or both. Further parameters need {@link RaftLogKey} or {@link
 * RaftLogHeader}. It returns {@code void}, or a {@link java.util.concurrent.CompletionStage} that
 * the starter waits for. If the method fails, the record is redelivered. During an outage, throw
 * {@link io.raftlog.RetryLaterException}, which makes the listener wait and retry without counting
 * a failed attempt.
 *
 * <p>For one listener with a method for each record type, annotate the class, and mark the methods
 * with {@link RaftLogHandler}. Methods of one bean that have the same log and subscription also
 * form one listener; their other attributes must then be equal.
 *
 * <p>String attributes may contain <code>${placeholders}</code> and <code>#{expressions}</code>.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE, ElementType.ANNOTATION_TYPE})
public @interface RaftLogListener {
  /**
   * {@return the id of the log to consume} If the log does not exist yet, the listener waits for
   * it.
   */
  String log();

  /**
   * The name of the consumer group. Instances with the same name share the records, and each record
   * is delivered at least once. Without a name, every instance receives all records, commits no
   * offset, and begins at {@link #start} after each restart. Write {@code ""} to choose that
   * behavior. Omitting the attribute has the same effect, but logs a warning at startup.
   */
  String subscription() default "\0";

  /** {@return where the listener begins if it has no committed offset} */
  Start start() default Start.EARLIEST;

  /**
   * The dead-letter log. It receives a record, exactly once, when all delivery attempts have failed
   * or the payload cannot be converted. Without this log, a failing record is retried indefinitely.
   * Requires a {@link #subscription}.
   */
  String deadLetterLog() default "";

  /**
   * {@return the number of delivery attempts before a record goes to the dead-letter log, or 0 to
   * use {@code raftlog.listener.attempts}}
   */
  int attempts() default 0;

  /**
   * {@return what to do if retention has deleted the next record} With {@code FAIL}, the listener
   * blocks and logs errors.
   */
  OnTrimmed onTrimmed() default OnTrimmed.FAIL;

  /**
   * Whether the method receives several records per call. Each parameter is then a {@code List}
   * with one element per record. The listener never waits for a batch to fill. If a batch fails,
   * its records are redelivered in smaller batches, so that only a bad record blocks or goes to the
   * dead-letter log.
   *
   * <p>With a {@link #subscription}, a parameter of type {@link io.raftlog.Batch} receives the
   * slice and all records of the batch, including records of types that the listener ignores.
   */
  boolean batch() default false;

  /** {@return the maximum number of records per batch, up to 1,024, or 0 for the default of 256} */
  int maxBatch() default 0;

  /**
   * The maximum number of concurrent calls across all instances, from 1 to 256. The records are
   * divided by key into this many {@linkplain io.raftlog.ConsumeOptions#withSlices slices}, and
   * only records with the same key stay in order. Requires a {@link #subscription}.
   */
  String concurrency() default "1";

  /**
   * The exceptions that are retried; empty to retry all. After any other exception, the record goes
   * to the dead-letter log immediately. Subclasses and causes match too. Requires a {@link
   * #deadLetterLog}.
   */
  Class<? extends Throwable>[] retryOn() default {};

  /** {@return the exceptions that are never retried, even if {@link #retryOn} matches them} */
  Class<? extends Throwable>[] noRetryOn() default {};

  /**
   * {@return what to do with a record of an unknown type; overrides {@code
   * raftlog.listener.unknown-types}}
   */
  UnknownTypes unknownTypes() default UnknownTypes.DEFAULT;

  /**
   * The minimum age of a record before it is delivered, such as {@code 15m} or {@code PT15M}; empty
   * for no delay. A number without a unit means milliseconds. Requires a {@link #subscription}.
   *
   * @see io.raftlog.ConsumeOptions#withDelay
   */
  String delay() default "";

  /**
   * The time limit of one call, such as {@code 30s}; empty for no limit. A call that exceeds the
   * limit is interrupted, and counts as a failed attempt. The limit includes the wait for a
   * returned {@code CompletionStage}, which is not cancelled. Requires a {@link #subscription}.
   *
   * @see io.raftlog.ConsumeOptions#withHandlerTimeout
   */
  String handlerTimeout() default "";

  /**
   * How often a busy listener commits its offsets, such as {@code "1s"}. After a crash, the records
   * handled since the last commit are redelivered. Requires a subscription, and may contain
   * placeholders.
   *
   * @return a duration from 1 ms to 10 seconds; empty for the default of 100 ms
   * @see io.raftlog.ConsumeOptions#withCommitInterval
   */
  String commitInterval() default "";

  /**
   * Whether each call runs in a database transaction that also stores the listener's offset, so
   * that each record changes the database exactly once. {@code JdbcTemplate}, JPA,
   * {@code @Transactional} methods and the {@link RaftLogOutbox} join that transaction. During a
   * database outage the listener waits, and the failures do not count as delivery attempts.
   *
   * <p>Requires a {@link #subscription}, a {@code void} method, and a {@code DataSource} for
   * PostgreSQL or H2 with its transaction manager.
   */
  boolean transactional() default false;

  /**
   * What a listener does with a record of an unknown type. A type is unknown if the record's
   * {@value RaftLogType#HEADER} header names a class that none of the application's listeners on
   * that log accepts. Records without the header are not affected.
   */
  enum UnknownTypes {
    /**
     * Uses {@code raftlog.listener.unknown-types}. If that is not set, the result depends on the
     * listener's payload parameter. If its class has {@link RaftLogType}, the record is ignored. If
     * it is a sealed type, or the listener has a method for each type, the record is handled as
     * with {@link #FAIL}. With any other class, the listener receives the record if the JSON has
     * more than half of the class's fields, unless the record is another subclass of the same
     * sealed type. Otherwise the record goes to the dead-letter log, or is skipped with a warning
     * if there is no such log.
     */
    DEFAULT,
    /**
     * Sends the record to the dead-letter log. Without such a log, the listener blocks at the
     * record.
     */
    FAIL,
    /** Skips the record, and counts it in {@link RaftLogListeners#skipped}. */
    SKIP,
    /**
     * Converts the payload to the parameter's class, even if fields are missing. As with {@link
     * #DEFAULT}, the record is still ignored if that class has {@link RaftLogType}, and still fails
     * for a sealed type or a listener with a method for each type.
     */
    CONVERT
  }

  /** Where a listener begins. */
  enum Start {
    /** At the first retained record. */
    EARLIEST,
    /** At the end of the log when the listener first runs. */
    LATEST
  }
}
