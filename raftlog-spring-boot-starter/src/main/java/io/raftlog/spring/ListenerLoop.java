package io.raftlog.spring;

import io.raftlog.Consistency;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.LogRecord;
import io.raftlog.NodeClosedException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogException;
import io.raftlog.RaftLogs;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.spring.ListenerStatus.State;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one listener on its log, which may be created later, or deleted and created again. With a
 * subscription, {@link RaftLog#consume} calls the method; without one, this loop does. Owned by the
 * thread in {@link #run}; any thread may stop it or ask for its status.
 */
final class ListenerLoop implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ListenerLoop.class);

  private static final ReadOptions READ =
      ReadOptions.DEFAULT
          .withMaxRecords(ConsumeOptions.MAX_BATCH)
          .withWaitFor(Duration.ofMinutes(1));

  private static final Duration POLL = Duration.ofMillis(100);
  private static final long POLLS_PER_WARNING = 600;

  /** A client knows no log until it has reached a member, which is no reason for a warning. */
  private static final long POLLS_TO_CONNECT = 100;

  /** A cluster that works commits much sooner; one that does not must not delay a shutdown. */
  private static final int POLLS_FOR_LAST_COMMIT = 20;

  /** Unwinds the thread after a stop. */
  private static final class Stopped extends Exception {
    private static final long serialVersionUID = 1;
  }

  private record Activity(State state, String problem) {}

  /** The present consumer, and the dead letters of earlier ones. */
  private record Consuming(@Nullable ConsumerFeed feed, long earlierLetters) {}

  private final RaftLogs node;
  private final ListenerMethod listener;
  private final ListenerCalls calls;
  private final RaftLogProperties.Listener retries;
  private final String label;
  private final Semaphore changes = new Semaphore(0);
  private volatile Activity activity = new Activity(State.STOPPED, "");
  private volatile Consuming consuming = new Consuming(null, 0);
  private volatile boolean stopped;
  private @Nullable RaftLog lastLog;
  private long failedStarts;

  /** The next record of a listener without a subscription; -1 for the earliest that is retained. */
  private long offset;

  ListenerLoop(
      RaftLogs node,
      ListenerMethod listener,
      ListenerCalls calls,
      RaftLogProperties.Listener retries) {
    this.node = node;
    this.listener = listener;
    this.calls = calls;
    this.retries = retries;
    label = "node=" + node.id() + " log=" + listener.log() + " listener=" + listener.name();
  }

  ListenerCalls calls() {
    return calls;
  }

  ListenerStatus status() {
    Consuming current = consuming;
    ConsumerFeed feed = current.feed();
    ConsumerStatus consumer = feed == null ? null : feed.status();
    Activity now = consumer == null ? activity : activityOf(consumer);
    return new ListenerStatus(
        listener.name(),
        listener.log(),
        listener.subscription(),
        now.state(),
        calls.handled(),
        calls.failures(),
        current.earlierLetters() + (consumer == null ? 0 : consumer.deadLetters()),
        now.problem());
  }

  private Activity activityOf(ConsumerStatus consumer) {
    return switch (consumer.state()) {
      case STANDBY, STOPPED -> new Activity(State.STANDBY, "");
      case ACTIVE, BLOCKED ->
          new Activity(
              consumer.problem().isEmpty() ? State.ACTIVE : State.RETRYING,
              consumer.blockedOffset().isPresent()
                  ? calls.problemAt(consumer.blockedOffset().getAsLong(), consumer.problem())
                  : consumer.problem());
    };
  }

  /** Allows another {@link #run} after the previous one has returned. */
  void resume() {
    stopped = false;
  }

  /** Lets {@link #run} return after the calls in progress. No further call begins. */
  void stop() {
    stopped = true;
    changes.release();
    ConsumerFeed feed = consuming.feed();
    if (feed != null) {
      feed.close();
    }
  }

  @Override
  public void run() {
    while (!stopped) {
      try {
        serve();
      } catch (Stopped e) {
        failedStarts = 0;
      } catch (RuntimeException | Error e) {
        failedStarts++;
        activity = new Activity(State.RETRYING, e.toString());
        if (e instanceof RaftLogException && !(e instanceof OffsetTrimmedException)) {
          LOG.warn("{} starts again: {}", label, e.toString());
        } else {
          LOG.error("{} cannot continue, and keeps trying", label, e);
        }
      }
    }
    enter(State.STOPPED);
  }

  private void serve() throws Stopped {
    if (failedStarts > 0) {
      pause(retries.backoffAfter(failedStarts));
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
    if (!log.equals(lastLog)) {
      boolean atEnd = listener.startsAtEnd() && !listener.isDurable();
      offset = atEnd ? await(log.endOffset(Consistency.LINEARIZABLE)) : -1;
      lastLog = log;
      failedStarts = 0;
    }
    if (listener.isDurable()) {
      consume(log);
    } else {
      follow(log);
    }
  }

  /** A created log is missing before its creation, and on a node with an empty disk. */
  private void awaitLog(String id) throws Stopped {
    for (long polls = 0; node.findLog(id).isEmpty(); polls++) {
      String problem = "waits for log \"" + id + "\"" + whyMissing();
      activity = new Activity(State.RETRYING, problem);
      if (polls % POLLS_PER_WARNING == (node instanceof RaftLogClient ? POLLS_TO_CONNECT : 0)) {
        LOG.warn("{} {}; this node has {}", label, problem, node.logs());
      }
      pause(POLL);
    }
  }

  private String whyMissing() {
    if (node instanceof RaftLogClient client) {
      return client.member().isPresent()
          ? ", which the cluster lacks, or on which this client has no right"
          : ": " + client.problem().orElse("the client is connecting");
    }
    return ", which is neither in raftlog.logs nor created yet";
  }

  private void consume(RaftLog log) throws Stopped {
    ConsumerFeed feed =
        log.consumeBatches(listener.subscription(), listener.options(retries), calls::handle);
    long earlierLetters = consuming.earlierLetters();
    consuming = new Consuming(feed, earlierLetters);
    try {
      await(feed.ended());
    } finally {
      feed.close();
      awaitLastCommit(feed.stopped());
      consuming = new Consuming(null, earlierLetters + feed.status().deadLetters());
    }
  }

  private void awaitLastCommit(CompletableFuture<Void> committed) {
    for (int polls = 0; !committed.isDone(); polls = calls.isIdle() ? polls + 1 : 0) {
      if (polls == POLLS_FOR_LAST_COMMIT) {
        LOG.info("{} could not commit, so its last records may be delivered again", label);
        return;
      }
      CompletableFuture.anyOf(committed, after(POLL)).join();
    }
  }

  private void follow(RaftLog log) throws Stopped {
    LOG.info("{} runs here from offset {}", label, Math.max(offset, 0));
    enter(State.ACTIVE);
    while (!stopped) {
      CompletableFuture<ReadResult> read =
          log.read(offset < 0 ? log.status().startOffset() : offset, READ);
      try {
        ReadResult result = await(read);
        deliver(result.records(), listener.maxRecords());
        if (offset >= 0 || result.nextOffset() > result.startOffset()) {
          offset = result.nextOffset();
        }
      } catch (OffsetTrimmedException e) {
        if (offset >= 0) {
          skipTrimmed(log, e);
        }
      } finally {
        read.cancel(false);
      }
      failedStarts = 0;
    }
  }

  private void skipTrimmed(RaftLog log, OffsetTrimmedException trimmed) {
    long next =
        switch (listener.annotation().onTrimmed()) {
          case FAIL -> throw trimmed;
          case EARLIEST -> trimmed.startOffset();
          case LATEST -> log.status().endOffset();
        };
    LOG.warn("{} skips from offset {} to {}: records were trimmed", label, offset, next);
    offset = next;
  }

  private void deliver(List<LogRecord> records, int perCall) throws Stopped {
    for (int from = 0; from < records.size(); from += perCall) {
      deliver(records.subList(from, Math.min(from + perCall, records.size())));
    }
  }

  /** Returns when the method has handled the records. After a failure they come one by one. */
  private void deliver(List<LogRecord> batch) throws Stopped {
    long at = batch.get(0).offset();
    for (long attempt = 1; ; attempt++) {
      checkRunning();
      try {
        calls.handle(batch);
        break;
      } catch (Exception | Error e) {
        checkRunning(); // The shutdown may have caused the failure.
        activity = new Activity(State.RETRYING, calls.problemAt(at, e.getClass().getName()));
        LOG.warn("{} offset={} attempt {} has failed", label, at, attempt, e);
      } finally {
        Thread.interrupted(); // A flag that the method has left would fail its next call.
      }
      pause(retries.backoffAfter(attempt));
      if (batch.size() > 1) {
        deliver(batch, 1);
        break;
      }
    }
    offset = batch.get(batch.size() - 1).offset() + 1;
    enter(State.ACTIVE);
  }

  private void enter(State state) {
    if (activity.state() != state) {
      activity = new Activity(state, "");
    }
  }

  private void checkRunning() throws Stopped {
    if (stopped) {
      throw new Stopped();
    }
  }

  private void pause(Duration time) throws Stopped {
    await(after(time));
  }

  private static CompletableFuture<Boolean> after(Duration time) {
    return new CompletableFuture<Boolean>()
        .completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns a future's result, or throws its failure without a wrapper. */
  private <T> T await(CompletableFuture<T> future) throws Stopped {
    changes.drainPermits();
    var unused = future.whenComplete((result, failure) -> changes.release());
    while (!future.isDone()) {
      checkRunning();
      changes.acquireUninterruptibly();
    }
    try {
      return future.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
