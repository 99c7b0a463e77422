package io.raftlog.spring.internal.observation;

import io.raftlog.AppendResult;
import io.raftlog.ConsumeHandler;
import io.raftlog.Decider;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Wraps appends and listener calls for timing and tracing. Refers to no Micrometer class, because
 * Micrometer is optional. Thread-safe.
 */
public interface Observations {
  Observations NONE = new Observations() {};

  /** Sends the messages, with trace headers if tracing is enabled. */
  default CompletableFuture<AppendResult> append(
      String logId,
      List<Message> messages,
      Function<List<Message>, CompletableFuture<AppendResult>> send) {
    return send.apply(messages);
  }

  /** Sends the message of a request, with only those trace headers that may differ in a retry. */
  default CompletableFuture<Long> appendRequest(
      String logId, Message message, Function<Message, CompletableFuture<Long>> send) {
    return send.apply(message);
  }

  /** One call of {@link Decider#decide}. */
  interface DeciderCall {
    /** Makes the call, and passes each event of each run of the decision through {@code trace}. */
    Decider.Outcome run(UnaryOperator<Message> trace) throws InterruptedException;
  }

  /** Runs a decider's request as one observation, however often its decision runs. */
  default Decider.Outcome decide(String logId, DeciderCall call) throws InterruptedException {
    return call.run(UnaryOperator.identity());
  }

  /** Adds a message to an outbox, with trace headers if tracing is enabled. */
  default <T> T add(String logId, Message message, Function<Message, T> insert) {
    return insert.apply(message);
  }

  /** Runs one call of a listener method with the given records. */
  default void call(
      String logId,
      String listener,
      List<LogRecord> records,
      ConsumeHandler<List<LogRecord>> method)
      throws Exception {
    method.handle(records);
  }
}
