package io.raftlog.internal.node.observe;

import io.raftlog.Feed;
import io.raftlog.NodeClosedException;
import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.shared.ThreadSet;
import io.raftlog.internal.support.FeedEnd;
import io.raftlog.internal.support.threads.RoundThread;
import io.raftlog.spi.NodeObserver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Connects each observer of a node with each of its logs. Any thread except the event loop may call
 * this class. The event loop must not, because observers are opened, refreshed and closed under
 * this class's lock, and may block.
 */
public final class Observers {
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeId node;
  private final ObserverFailures failures;
  private final ReentrantLock lock = new ReentrantLock(true);
  private final Map<String, ObservedLog> logs = new ConcurrentHashMap<>();
  private final List<Observation> observations = new CopyOnWriteArrayList<>();
  private final ThreadSet refreshers = new ThreadSet();
  private final ThreadFactory threads;
  private boolean isClosed;

  /**
   * The thread that refreshes the observers every {@link #REFRESH_NANOS}; null while there are no
   * observers.
   */
  private @Nullable RoundThread refresher;

  public Observers(NodeId node) {
    this.node = node;
    this.threads = refreshers.track(ModuleThreads.factory("raftlog-" + node + "-observers"));
    this.failures = new ObserverFailures(node, RateLimit.forWarnings());
  }

  /** Connects a newly opened log to all current and future observers. */
  public void opened(RaftLog log, EventSource events) {
    locked(
        () -> {
          ObservedLog added = new ObservedLog(log, events, failures);
          logs.put(log.id(), added);
          observations.forEach(observation -> added.add(observation, observation.observer));
        });
  }

  /**
   * Closes the observers of a log that the node no longer has, and drops the reference to its
   * replica.
   */
  public void removed(String logId) {
    locked(
        () -> {
          ObservedLog log = logs.remove(logId);
          if (log != null) {
            log.closed();
          }
        });
  }

  /** See {@link RaftLogNode#observe}. */
  public Feed add(NodeObserver observer) {
    Observation observation = new Observation(observer);
    locked(() -> begin(observation));
    var unused = observation.ended.whenComplete((done, thrown) -> locked(() -> end(observation)));
    return observation;
  }

  private void begin(Observation observation) {
    if (isClosed) {
      observation.nodeClosed();
      return;
    }
    observations.add(observation);
    logs.values().forEach(log -> log.add(observation, observation.observer));
    if (refresher == null) {
      refresher = new RoundThread(threads, this::refreshAll);
      // No event reports what changed while the observer was being opened, so refresh it now.
      refresher.start(0);
    }
  }

  private void end(Observation observation) {
    observations.remove(observation);
    logs.values().forEach(log -> log.remove(observation));
    if (observations.isEmpty() && refresher != null) {
      refresher.end();
      refresher = null;
    }
  }

  private long refreshAll() {
    try {
      logs.keySet().forEach(logId -> locked(() -> refresh(logId)));
    } catch (RuntimeException | Error e) {
      failures.report("*", e); // The usual cause is lack of memory. The next refresh tries again.
    }
    return REFRESH_NANOS;
  }

  private void refresh(String logId) {
    ObservedLog log = logs.get(logId);
    if (log != null) {
      log.refresh();
    }
  }

  /** Ends all observations because the node is closed. */
  public void close() {
    locked(() -> isClosed = true);
    observations.forEach(Observation::nodeClosed);
    refreshers.awaitEnd();
  }

  private void locked(Runnable task) {
    lock.lock();
    try {
      task.run();
    } finally {
      lock.unlock();
    }
  }

  private final class Observation implements Feed {
    final NodeObserver observer;
    final FeedEnd ended = new FeedEnd("node=" + node + " an observer");

    Observation(NodeObserver observer) {
      this.observer = observer;
    }

    @Override
    public CompletableFuture<Void> ended() {
      return ended;
    }

    @Override
    public void close() {
      locked(() -> end(this));
      ended.close();
    }

    void nodeClosed() {
      locked(() -> end(this));
      ended.fail(new NodeClosedException("node %s is closed".formatted(node)));
    }
  }
}
