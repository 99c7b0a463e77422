package io.raftlog.spring.internal.observation;

import io.raftlog.AppendResult;
import io.raftlog.ConsumeHandler;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Wraps appends and calls of listeners. Names no class of Micrometer, which is optional. Any
 * thread.
 */
public interface Observations {
  Observations NONE = new Observations() {};

  /** Sends the messages, perhaps with more headers. */
  default CompletableFuture<AppendResult> append(
      String logId,
      List<Message> messages,
      Function<List<Message>, CompletableFuture<AppendResult>> send) {
    return send.apply(messages);
  }

  /** Adds a message to an outbox, perhaps with more headers. */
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
