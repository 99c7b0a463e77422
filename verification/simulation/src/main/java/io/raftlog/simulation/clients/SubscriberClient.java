package io.raftlog.simulation.clients;

import io.raftlog.CorruptedLogException;
import io.raftlog.LogFailedException;
import io.raftlog.LogRecord;
import io.raftlog.NodeClosedException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.OnTrimmed;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.SubscribeOptions;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.replica.read.LogReader;
import io.raftlog.internal.subscription.LogPublisher;
import io.raftlog.internal.subscription.RecordSource;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import io.raftlog.simulation.invariants.CommittedLog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes to a log on any node. After a crash, and sometimes without one, it continues at the
 * same record on another node. It requests records at random times, sometimes from within a
 * delivery.
 */
final class SubscriberClient {
  private static final long UNKNOWN = -1;

  private final World world;
  private final LogClients log;
  private final SeededRandom random;
  private final String name;
  private final SubscribeOptions options;

  /**
   * The offset of the record that must come next; {@link #UNKNOWN} until the first subscription.
   */
  private long next = UNKNOWN;

  private @Nullable NodeSubscriber nodeSubscriber;
  private boolean stopped;
  private boolean takesAll;

  SubscriberClient(World world, LogClients log, SeededRandom random, String name) {
    this.world = world;
    this.log = log;
    this.random = random;
    this.name = name;
    this.options =
        SubscribeOptions.DEFAULT
            .withBufferRecords((int) random.logUniform(1, 100))
            .withOnTrimmed(random.aside(1).pick(List.of(OnTrimmed.values())));
  }

  void start() {
    world.queue.after(
        random.exponential(world.settings.workload().thinkNanos() * 2),
        () -> world.watch(this::step));
  }

  void stop() {
    stopped = true;
  }

  private void step() {
    if (stopped) {
      return;
    }
    NodeSubscriber current = nodeSubscriber;
    if (current == null || current.isOver() || random.chance(0.05)) {
      ReplicaProcess process = log.anyProcess(random);
      if (process != null) {
        moveTo(process);
      }
    } else {
      current.request(random.between(1, 30));
    }
    start();
  }

  /** Cancels the current subscription, and subscribes on another process. */
  private NodeSubscriber moveTo(ReplicaProcess process) {
    NodeSubscriber left = nodeSubscriber;
    if (left != null && !left.isOver()) {
      left.cancel();
    }
    NodeSubscriber entered = new NodeSubscriber(process);
    nodeSubscriber = entered;
    world.counters.add("client.subscriptions");
    world.trace("subscribe", process.session(), next, () -> name + " at " + next);
    new LogPublisher(
            "node=" + process.session() + " log=" + log.logId(),
            new FromNext(process.replica(log.logId()).reader(), process),
            options.withGapListener((from, to) -> world.watch(() -> entered.skipped(from, to))),
            process.subscriptions())
        .subscribe(entered);
    return entered;
  }

  /** Subscribes on a process, and requests all records, including future ones. */
  void takeAll(ReplicaProcess process) {
    takesAll = true;
    moveTo(process).request(Long.MAX_VALUE);
  }

  /** Whether the client has received every record before an offset, and no other. */
  boolean isAt(long endOffset) {
    return next == endOffset;
  }

  /** Whether a subscription on this process has not been ended yet. */
  boolean waitsFor(ReplicaProcess process) {
    NodeSubscriber current = nodeSubscriber;
    return current != null && current.process == process && !current.over;
  }

  /**
   * Reads the log on one process from the record that must come next. The first subscription starts
   * at a random offset.
   */
  private final class FromNext implements RecordSource {
    private final LogReader reader;
    private final ReplicaProcess process;

    FromNext(LogReader reader, ReplicaProcess process) {
      this.reader = reader;
      this.process = process;
    }

    @Override
    public CompletableFuture<Long> firstOffset() {
      if (next == UNKNOWN) {
        next = random.between(reader.startOffset(), reader.endOffset());
      }
      return CompletableFuture.completedFuture(next);
    }

    @Override
    public long endOffset() {
      return reader.endOffset();
    }

    @Override
    public CompletableFuture<ReadResult> read(
        long offset, ReadOptions readOptions, ReadLease lease) {
      return reader.read(offset, readOptions, process.nowNanos(), lease);
    }
  }

  /** One subscription, on one process. */
  private final class NodeSubscriber implements Flow.Subscriber<LogRecord> {
    private final ReplicaProcess process;
    private Flow.@Nullable Subscription subscription;
    private long wanted;
    private boolean over;

    NodeSubscriber(ReplicaProcess process) {
      this.process = process;
    }

    boolean isOver() {
      return over || !process.isAlive();
    }

    void request(long count) {
      Flow.Subscription given = subscription;
      if (given != null) {
        wanted = wanted > Long.MAX_VALUE - count ? Long.MAX_VALUE : wanted + count;
        given.request(count);
      }
    }

    void cancel() {
      over = true;
      Flow.Subscription given = subscription;
      if (given != null) {
        given.cancel();
      }
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription = given;
      if (random.chance(0.5)) {
        request(random.between(1, 30));
      }
    }

    /**
     * Runs the checks in {@link World#watch}, as the publisher would treat a violation as an
     * exception of the subscriber.
     */
    @Override
    public void onNext(LogRecord record) {
      world.watch(() -> delivered(record));
    }

    private void delivered(LogRecord record) {
      Violation.unless(
          !over, "SubscriptionIsOver", () -> name + " got " + record.offset() + " afterwards");
      Violation.unless(
          wanted > 0, "BackPressure", () -> name + " did not request " + record.offset());
      wanted -= wanted == Long.MAX_VALUE ? 0 : 1;
      log.history()
          .delivered(
              name,
              record.offset(),
              log.payloads().keyOf(record.payload(), record.producerId(), record.sequence()));
      next = record.offset() + 1;
      world.counters.add("client.subscriptions.records");
      world.trace("deliver", process.session(), record.offset(), () -> name);
      if (random.chance(0.1)) {
        request(random.between(1, 10));
      }
      if (!stopped && random.chance(0.01)) {
        cancel();
      }
    }

    void skipped(long from, long to) {
      CommittedLog committed = log.committed();
      LogReader reader = process.replica(log.logId()).reader();
      boolean endsRight =
          switch (options.onTrimmed()) {
            case FAIL -> false;
            case EARLIEST -> committed.hasBegunAt(to);
            case LATEST -> to == reader.endOffset();
          };
      Violation.unless(
          !over && from == next && from < Math.min(to, reader.startOffset()) && endsRight,
          "TrimmedIsTrue",
          () -> name + " at " + next + " was told of a gap from " + from + " to " + to);
      continueAt(to);
    }

    private void continueAt(long offset) {
      world.counters.add("client.subscriptions.gaps");
      log.history().skipped(name, next, offset);
      next = offset;
    }

    @Override
    public void onError(Throwable thrown) {
      world.watch(() -> ended(thrown));
    }

    private void ended(Throwable thrown) {
      Violation.unless(
          !over, "SubscriptionIsOver", () -> name + " was told " + thrown + " afterwards");
      over = true;
      world.counters.add("client.subscriptions." + thrown.getClass().getSimpleName());
      world.trace("ended", process.session(), next, () -> name + " " + thrown);
      if (thrown instanceof OffsetTrimmedException trimmed
          && options.onTrimmed() == OnTrimmed.FAIL) {
        log.checkTrimmed(next, trimmed);
        continueAt(trimmed.startOffset());
        if (takesAll) {
          takeAll(process);
        }
        return;
      }
      // Any other error is a bug. For example, the offset cannot be out of range, because all
      // records before it have been delivered.
      Violation.unless(
          thrown instanceof NodeClosedException
              || thrown instanceof LogFailedException
              || thrown instanceof CorruptedLogException,
          "Unexpected",
          () -> name + " at " + next + " on " + process.session() + " ended with " + thrown);
    }

    @Override
    public void onComplete() {
      world.report(new Violation("SubscriptionIsOver", name + " completed"));
    }
  }
}
