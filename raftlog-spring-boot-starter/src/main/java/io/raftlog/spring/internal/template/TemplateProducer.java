package io.raftlog.spring.internal.template;

import io.raftlog.AppendResult;
import io.raftlog.Feed;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.shared.writes.CheckedFuture;
import io.raftlog.internal.shared.writes.ReopeningProducer;
import io.raftlog.spring.internal.observation.Observations;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Adds tracing and timeouts to the producer that a template has for one log. Thread-safe. */
public final class TemplateProducer {
  private final RaftLog log;
  private final ReopeningProducer producer;
  private final Observations observations;
  private final ModuleThreads.Timer timeouts;
  private final CompletableFuture<Void> whenClosed = new CompletableFuture<>();

  /** Creates a producer. The callbacks of an append that times out run on {@code timeouts}. */
  public TemplateProducer(
      RaftLog log,
      ReopeningProducer.Settings settings,
      Observations observations,
      ModuleThreads.Timer timeouts) {
    this.log = log;
    this.producer = ReopeningProducer.on(log, settings);
    this.observations = observations;
    this.timeouts = timeouts;
  }

  public RaftLog log() {
    return log;
  }

  /** See {@link ReopeningProducer#append} and {@link ReopeningProducer#appendTimed}. */
  public CompletableFuture<AppendResult> append(
      List<Message> messages, @Nullable Duration timeout) {
    return observations.append(
        log.id(),
        messages,
        traced -> timeout == null ? producer.append(traced) : appendTimed(traced, timeout));
  }

  private CompletableFuture<AppendResult> appendTimed(List<Message> messages, Duration timeout) {
    ReopeningProducer.TimedAppend append = producer.appendTimed(messages);
    Future<?> timer = timeouts.schedule(() -> append.timeOut(timeout), timeout);
    CheckedFuture.observe(append.future(), failure -> timer.cancel(false));
    return append.future();
  }

  /** See {@link ReopeningProducer#send}. */
  public CompletableFuture<AppendResult> send(List<Message> messages) throws InterruptedException {
    try {
      return observations.append(log.id(), messages, this::sendUnchecked);
    } catch (CompletionException e) {
      if (e.getCause() instanceof InterruptedException interrupted) {
        throw interrupted;
      }
      throw e;
    }
  }

  private CompletableFuture<AppendResult> sendUnchecked(List<Message> messages) {
    try {
      return producer.send(messages);
    } catch (InterruptedException e) {
      throw new CompletionException(e);
    }
  }

  /** Runs an action when the log is deleted or stops, unless this producer is closed first. */
  public void onLogEnd(Runnable action) {
    Feed statuses =
        log.watchStatus(
            status -> {
              if (!status.isAlive()) {
                action.run();
              }
            });
    var unused = whenClosed.thenRun(statuses::close);
  }

  public void close() {
    producer.close();
    whenClosed.complete(null);
  }
}
