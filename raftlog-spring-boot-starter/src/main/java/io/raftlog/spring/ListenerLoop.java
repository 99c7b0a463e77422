package io.raftlog.spring;

import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.NodeClosedException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.StartAt;
import io.raftlog.SubscribeOptions;
import io.raftlog.Subscription;
import io.raftlog.spring.ListenerStatus.State;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers a log's records to one method. Owned by the thread in {@link #run}; any thread may stop
 * it or ask for its status.
 */
final class ListenerLoop implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ListenerLoop.class);

  /** Each batch waits for its last commit, so at most 256 records are delivered again. */
  private static final ReadOptions BATCH =
      ReadOptions.DEFAULT.withMaxRecords(256).withWaitFor(Duration.ofMinutes(1));

  /** A cluster that works commits much sooner; one that does not must not delay a shutdown. */
  private static final long LAST_COMMIT_SECONDS = 2;

  private static final Duration LOG_POLL = Duration.ofMillis(100);
  private static final long POLLS_PER_WARNING = 600;

  private record Activity(State state, String problem) {}

  private final RaftLogNode node;
  private final ListenerMethod listener;
  private final PayloadConverter converter;
  private final RaftLogProperties.Listener retries;
  private final String label;
  private final AtomicLong handled = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong letters = new AtomicLong();
  private volatile Activity activity = new Activity(State.STOPPED, "");
  private volatile Tenure tenure = new Tenure();
  private volatile boolean stopped;
  private @Nullable RaftLog lastLog;
  private @Nullable Subscription subscription;
  private @Nullable DeadLetters deadLetters;
  private CompletableFuture<Void> lastCommit = CompletableFuture.completedFuture(null);
  private long failedTenures;

  /** The next record; -1 for the earliest that is retained. */
  private long offset;

  ListenerLoop(
      RaftLogNode node,
      ListenerMethod listener,
      PayloadConverter converter,
      RaftLogProperties.Listener retries) {
    this.node = node;
    this.listener = listener;
    this.converter = converter;
    this.retries = retries;
    label = "node=" + node.id() + " log=" + listener.log() + " listener=" + listener.name();
  }

  ListenerStatus status() {
    Activity now = activity;
    return new ListenerStatus(
        listener.name(),
        listener.log(),
        listener.subscription(),
        now.state(),
        handled.get(),
        failures.get(),
        letters.get(),
        now.problem());
  }

  /** Allows another {@link #run} after the previous one has returned. */
  void resume() {
    stopped = false;
  }

  /** Lets {@link #run} return after the current record. */
  void stop() {
    stopped = true;
    tenure.end();
  }

  @Override
  public void run() {
    while (!stopped) {
      try (Tenure next = new Tenure()) {
        tenure = next;
        if (!stopped) { // A stop may have ended only the previous tenure.
          serve();
        }
      } catch (Tenure.Ended | InterruptedException e) {
        failedTenures = 0;
      } catch (RuntimeException | Error e) {
        tenureFailed(e);
      } finally {
        release();
      }
    }
    enter(State.STOPPED);
  }

  private void tenureFailed(Throwable failure) {
    failedTenures++;
    activity = new Activity(State.RETRYING, failure.toString());
    if (failure instanceof RaftLogException && !(failure instanceof OffsetTrimmedException)) {
      LOG.warn("{} starts again: {}", label, failure.toString());
    } else {
      LOG.error("{} cannot continue, and keeps trying", label, failure);
    }
  }

  private void serve() throws Tenure.Ended, InterruptedException {
    if (failedTenures > 0) {
      tenure.pause(retries.backoffAfter(failedTenures));
    }
    if (!listener.deadLetterLog().isEmpty()) {
      awaitLog(listener.deadLetterLog());
    }
    awaitLog(listener.log());
    RaftLog log = node.log(listener.log());
    if (!log.status().isAlive()) {
      throw new NodeClosedException("the replica is " + log.status().role());
    }
    enter(State.STANDBY);
    boolean latest = listener.annotation().start() == RaftLogListener.Start.LATEST;
    if (listener.isDurable()) {
      tenure.awaitLeadership(log);
      offset = claim(log, latest ? StartAt.latest() : StartAt.earliest());
    } else if (!log.equals(lastLog)) {
      offset = latest ? tenure.await(log.endOffset(Consistency.LINEARIZABLE)) : -1;
      lastLog = log;
    }
    LOG.info("{} runs here from offset {}", label, Math.max(offset, 0));
    enter(State.ACTIVE);
    while (true) {
      tenure.check();
      deliverBatch(log);
      failedTenures = 0;
    }
  }

  /** A created log is missing before its creation, and on a node with an empty disk. */
  private void awaitLog(String id) throws Tenure.Ended, InterruptedException {
    for (long polls = 0; node.findLog(id).isEmpty(); polls++) {
      if (polls % POLLS_PER_WARNING == 0) {
        String problem =
            "waits for log \"" + id + "\", which is neither in raftlog.logs nor created yet";
        activity = new Activity(State.RETRYING, problem);
        LOG.warn("{} {}; this node has {}", label, problem, node.logs());
      }
      tenure.pause(LOG_POLL);
    }
  }

  private long claim(RaftLog log, StartAt start) throws Tenure.Ended, InterruptedException {
    if (!listener.deadLetterLog().isEmpty()) {
      deadLetters = new DeadLetters(node.log(listener.deadLetterLog()), listener, tenure);
    }
    tenure.check();
    Subscription claimed =
        tenure.await(log.subscription(listener.subscription(), start, SubscribeOptions.DEFAULT));
    subscription = claimed;
    if (deadLetters != null) {
      deadLetters.settle(claimed);
    }
    return claimed.position();
  }

  private void deliverBatch(RaftLog log) throws Tenure.Ended, InterruptedException {
    CompletableFuture<ReadResult> read =
        log.read(offset < 0 ? log.status().startOffset() : offset, BATCH);
    try {
      ReadResult batch = tenure.await(read);
      for (LogRecord record : batch.records()) {
        deliver(record);
        advanceTo(record.offset() + 1);
      }
      if (offset >= 0 || batch.nextOffset() > batch.startOffset()) {
        advanceTo(batch.nextOffset());
      }
    } catch (OffsetTrimmedException e) {
      if (offset >= 0) {
        skipTrimmed(log, e);
      }
    } finally {
      read.cancel(false);
    }
    tenure.await(lastCommit);
  }

  private void skipTrimmed(RaftLog log, OffsetTrimmedException trimmed) {
    long next =
        switch (listener.annotation().onTrimmed()) {
          case FAIL -> throw trimmed;
          case EARLIEST -> trimmed.startOffset();
          case LATEST -> log.status().endOffset();
        };
    LOG.warn("{} skips from offset {} to {}: records were trimmed", label, offset, next);
    advanceTo(next);
  }

  private void advanceTo(long next) {
    if (subscription != null && next > offset) {
      lastCommit = subscription.commit(next);
    }
    offset = next;
  }

  /** Returns when the method has handled the record, or the record is a dead letter. */
  private void deliver(LogRecord record) throws Tenure.Ended, InterruptedException {
    if (lastCommit.isCompletedExceptionally()) {
      tenure.await(lastCommit);
    }
    int attempts =
        listener.annotation().attempts() > 0
            ? listener.annotation().attempts()
            : retries.attempts();
    for (long attempt = 1; ; attempt++) {
      tenure.check();
      Throwable failure;
      boolean isLast = attempt >= attempts;
      try {
        failure = listener.call(listener.arguments(record, converter));
      } catch (IOException | RuntimeException unconvertible) {
        failure = unconvertible;
        isLast = true;
      }
      // A flag that the method has left would end every wait, and reset the attempts.
      Thread.interrupted();
      if (failure == null) {
        handled.incrementAndGet();
        break;
      }
      tenure.check(); // The shutdown may have caused the failure.
      failures.incrementAndGet();
      if (isLast && deadLetters != null && subscription != null) {
        deadLetters.move(subscription, record, failure);
        letters.incrementAndGet();
        LOG.error(
            "{} offset={} moved to log {}",
            label,
            record.offset(),
            listener.deadLetterLog(),
            failure);
        break;
      }
      activity = new Activity(State.RETRYING, describe(failure) + " at offset " + record.offset());
      LOG.warn("{} offset={} attempt {} has failed", label, record.offset(), attempt, failure);
      tenure.pause(retries.backoffAfter(attempt));
    }
    enter(State.ACTIVE);
  }

  /** A foreign exception's message may quote the payload, which health checks must not show. */
  private static String describe(Throwable failure) {
    return failure instanceof Payloads.NotAnArrayException
        ? String.valueOf(failure.getMessage())
        : failure.getClass().getName();
  }

  private void enter(State state) {
    if (activity.state() != state) {
      activity = new Activity(state, "");
    }
  }

  private void release() {
    try {
      lastCommit.get(LAST_COMMIT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      LOG.info(
          "{} records before offset {} may be delivered again: {}", label, offset, e.toString());
    }
    lastCommit = CompletableFuture.completedFuture(null);
    if (subscription != null) {
      subscription.close();
      subscription = null;
    }
    if (deadLetters != null) {
      deadLetters.close();
      deadLetters = null;
    }
  }
}
