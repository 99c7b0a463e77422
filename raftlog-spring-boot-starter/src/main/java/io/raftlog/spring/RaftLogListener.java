package io.raftlog.spring;

import io.raftlog.OnTrimmed;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Calls a method of a singleton bean with each record of a log, in order. The method may block.
 *
 * <pre>
 * &#64;RaftLogListener(log = "orders", subscription = "billing", deadLetterLog = "failed")
 * void bill(Order order) { ... }
 * </pre>
 *
 * <p>The method takes the payload, as the {@link PayloadConverter} reads it, or the {@link
 * io.raftlog.LogRecord}, or both, and may take the {@link RaftLogKey} and any {@link
 * RaftLogHeader}. It returns nothing, or a {@link java.util.concurrent.CompletionStage}, which is
 * awaited. When it fails, it is called again with the same record. All strings may have <code>
 * ${placeholders}</code> and <code>#{expressions}
 * </code>.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface RaftLogListener {
  /** {@return the id of the log, for which the listener waits while this node does not have it} */
  String log();

  /**
   * The name of a durable subscription. The method runs in one of the instances that have it, and
   * gets each record at least once. Without a name it runs in every instance, and begins anew with
   * each process.
   */
  String subscription() default "";

  /** {@return where a new subscription begins, or a listener without one} */
  Start start() default Start.EARLIEST;

  /**
   * The log that gets a record, exactly once, when all attempts have failed or the payload cannot
   * be converted. Needs a subscription. Without this log, a record is repeated until it succeeds.
   */
  String deadLetterLog() default "";

  /**
   * {@return the calls before a record becomes a dead letter; 0 for {@code
   * raftlog.listener.attempts}}
   */
  int attempts() default 0;

  /**
   * {@return what to do when the next record was trimmed; {@code FAIL} logs errors and skips
   * nothing}
   */
  OnTrimmed onTrimmed() default OnTrimmed.FAIL;

  /**
   * Whether the method gets several records in one call. Each parameter is then a {@code List} with
   * one element for each record. A batch never waits to fill. After a failure its records come in
   * batches of one, so that only a bad record blocks or becomes a dead letter.
   */
  boolean batch() default false;

  /** {@return the most records in a batch, up to 1,024; 0 for 256} */
  int maxBatch() default 0;

  /**
   * How many calls may run at once in all instances together, from 1 to 256. Needs a subscription.
   * The records are {@linkplain io.raftlog.ConsumeOptions#withSlices shared by key}, and only those
   * of one key stay in order.
   */
  String concurrency() default "1";

  /**
   * The only failures that get further attempts; empty for all. After any other, the record becomes
   * a dead letter at once. A class matches its subclasses, and the causes of a failure too. Needs a
   * dead letter log.
   */
  Class<? extends Throwable>[] retryOn() default {};

  /** {@return failures that get no further attempt, even if {@link #retryOn} matches them} */
  Class<? extends Throwable>[] noRetryOn() default {};

  /**
   * {@return what to do with a record of an unknown type; overrides {@code
   * raftlog.listener.unknown-types}}
   */
  UnknownTypes unknownTypes() default UnknownTypes.DEFAULT;

  /**
   * What a listener does with a record of an unknown type. A type is unknown if the record's
   * {@value RaftLogType#HEADER} header names a class that none of the application's listeners on
   * that log accepts. Records without the header are not affected.
   */
  enum UnknownTypes {
    /**
     * Uses {@code raftlog.listener.unknown-types}. If that is not set, a class with {@link
     * RaftLogType} ignores the record, and a sealed type fails. Any other class receives the record
     * if the JSON has more than half of the class's fields. Otherwise the record goes to the
     * dead-letter log, or is skipped with a warning if there is no such log.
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
     * Converts the payload to the parameter's class, even if fields are missing. A class with
     * {@link RaftLogType} still ignores the record, and a sealed type still fails.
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
