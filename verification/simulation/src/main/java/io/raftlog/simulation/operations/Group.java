package io.raftlog.simulation.operations;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.LogRecord;
import io.raftlog.NodeClosedException;
import io.raftlog.RaftLog;
import io.raftlog.RetryLaterException;
import io.raftlog.StartAt;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ControlRun.Seek.Mode;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.shared.HiddenOptions;
import io.raftlog.internal.shared.StoreBatch;
import io.raftlog.internal.support.Futures;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Simulates one consumer group on all nodes, and an operator who seeks, skips and removes its
 * subscription. Records all calls for {@link GroupHistory}.
 */
final class Group {
  /** One call of {@code consume}. */
  record Instance(NodeProcess process, int slices, ConsumerFeed feed) {
    boolean isOpen() {
      return process.isAlive() && !feed.ended().isDone();
    }
  }

  /**
   * One call of a handler.
   *
   * @param generation the slice's generation in the node's table at the time of the call
   * @param returned completes when the handler returns, and fails when it throws
   */
  record Handled(
      String session,
      SubscriptionId slice,
      long generation,
      List<Long> offsets,
      long beganNanos,
      CompletableFuture<Long> returned) {}

  /** A seek, skip or removal by the operator. The future completes with the target offset. */
  record Order(NodeProcess process, Mode mode, CompletableFuture<Long> future) {}

  private static final List<Integer> SLICES = List.of(1, 1, 2, 3, 4, 8);

  final String logId;
  final String storageId;
  final SubscriptionId id;
  final long leaseNanos;
  final List<Instance> instances = new ArrayList<>();
  final List<Handled> handled = new ArrayList<>();
  final List<Order> orders = new ArrayList<>();

  /** Whether the handler lets single keys wait, which gives up the order within a slice. */
  final boolean hasWaitingKeys;

  /** The slice count that new consumers are configured with. */
  int slices;

  private final World world;
  private final Site site;
  private final SeededRandom random;
  private final OwnerOrder owners;
  private final double churn;
  private final double failures;
  private final double seeks;
  private final double keyWaits;
  private final long handlerNanos;

  /** The group's simulated database, or null if its consumers use no external store. */
  private final @Nullable GroupStore store;

  Group(World world, Site site, Replica log, String name, boolean hasStore) {
    this.world = world;
    this.store = hasStore ? new GroupStore(world) : null;
    this.site = site;
    this.random = world.newRandom();
    this.owners = new OwnerOrder(world);
    this.logId = log.config().logId();
    this.storageId = log.config().storageId();
    this.id = SubscriptionId.of(name);
    this.slices = random.pick(SLICES);
    this.leaseNanos = random.between(1_500, 3_000) * Site.MILLI;
    this.churn = random.pick(List.of(0.002, 0.02, 0.05));
    this.failures = random.pick(List.of(0.0, 0.02, 0.1));
    this.seeks = random.pick(List.of(0.005, 0.02, 0.05));
    this.handlerNanos = random.logUniform(Site.MILLI, 300 * Site.MILLI);
    this.keyWaits = random.pick(List.of(0.0, 0.1, 0.4));
    // A consumer with a store asks for such waits too, but must keep the order of its slices.
    this.hasWaitingKeys = keyWaits > 0 && !hasStore;
  }

  /**
   * Randomly starts or closes consumers, seeks or skips on one node. Once the faults have ended,
   * each node keeps a consumer running.
   */
  void step(NodeProcess process, Replica log) {
    if (!site.isHealed && random.chance(churn / 8)) {
      slices = random.pick(SLICES);
    }
    List<Instance> here = open().stream().filter(one -> one.process().equals(process)).toList();
    for (Instance instance : here) {
      boolean isOld = instance.slices() != slices;
      if (site.isHealed ? isOld : random.chance(isOld ? 0.2 : churn)) {
        note("close", process, "");
        instance.feed().close();
      }
    }
    if (here.isEmpty() ? random.chance(0.3) : !site.isHealed && random.chance(churn / 4)) {
      consume(process, log);
    }
    if (!site.isHealed && random.chance(seeks)) {
      seek(process, log);
    }
    if (random.chance(0.2)) {
      skipBlocked(process, log);
    }
    if (hasWaitingKeys && !site.isHealed && random.chance(0.05)) {
      claimDroppingKeys(process, log);
    }
  }

  List<Instance> open() {
    return instances.stream().filter(Instance::isOpen).toList();
  }

  private void consume(NodeProcess process, Replica log) {
    int count = slices;
    ConsumeOptions options =
        ConsumeOptions.DEFAULT
            .withSlices(count)
            .withThreads((int) random.between(1, count))
            .withLease(Duration.ofNanos(leaseNanos))
            .withBackoff(Duration.ofMillis(random.logUniform(10, 300)), Duration.ofSeconds(1));
    if (store != null) {
      options = HiddenOptions.withStore(options, store);
    }
    int maxBatch = random.pick(List.of(1, 1, 3, 100));
    note("consume", process, count + " slices");
    ConsumerFeed feed =
        process
            .logs
            .api(log)
            .consumeBatches(
                id.toString(),
                options.withMaxBatch(maxBatch),
                records -> handle(process, log, records));
    instances.add(new Instance(process, count, feed));
    var unused =
        feed.ended()
            .whenComplete(
                (closed, thrown) -> {
                  if (thrown != null
                      && !(thrown instanceof NodeClosedException)
                      && !(thrown instanceof SubscriptionFencedException && mayBeRemoved())
                      && log.status().isAlive()) {
                    world.report(new Violation("ConsumersKeepRunning", this + ": " + thrown));
                  }
                });
  }

  /** Whether the operator has tried to remove the group, which ends its consumers. */
  private boolean mayBeRemoved() {
    return orders.stream().anyMatch(order -> order.mode() == Mode.REMOVE);
  }

  private void handle(NodeProcess process, Replica log, List<LogRecord> records) throws Exception {
    // Use the slice count in the log. It differs from the consumer's configured count while the
    // group is changing its slice count.
    int count = Math.max(1, log.positions().slicesOf(id).size());
    SubscriptionId slice = id.slice(GroupHistory.sliceOf(records.get(0), count), count);
    Subscribed known = log.positions().get(slice);
    Handled call =
        new Handled(
            process.session(),
            slice,
            known == null ? 0 : known.generation(),
            records.stream().map(LogRecord::offset).toList(),
            world.now(),
            new CompletableFuture<>());
    handled.add(call);
    owners.begins(slice, call.session(), call.generation());
    note("handle", process, slice + "@" + call.generation() + " " + call.offsets());
    process.deliveries.maybeSleep(random.exponential(handlerNanos));
    if (records.stream().anyMatch(Application::isBad)
        || (!site.isHealed && random.chance(failures))) {
      note("throw", process, "");
      Exception refusal = new Exception("the handler refuses");
      call.returned().completeExceptionally(refusal);
      throw refusal;
    }
    if (keyWaits > 0 && !site.isHealed && random.chance(keyWaits)) {
      note("waitForKey", process, "");
      RetryLaterException later =
          RetryLaterException.forKey(
              "the key is down", Duration.ofMillis(random.logUniform(100, 8_000)));
      call.returned().completeExceptionally(later);
      throw later;
    }
    if (store != null) {
      store.apply(StoreBatch.of(records));
    }
    call.returned().complete(world.now());
  }

  /**
   * Seeks or removes the subscription. A second seek may follow shortly, to race with the claims
   * that the first seek triggers.
   */
  private void seek(NodeProcess process, Replica log) {
    RaftLog calls = process.logs.api(log);
    if (random.chance(0.15)) {
      order(process, Mode.REMOVE, calls.removeSubscription(id.toString()).thenApply(done -> 0L));
    } else {
      StartAt offset = StartAt.offset(random.between(0, log.reader().endOffset()));
      StartAt to = random.pick(List.of(offset, offset, StartAt.earliest(), StartAt.latest()));
      if (random.chance(0.5)) {
        order(process, Mode.MOVE, calls.seek(id.toString(), to));
      } else {
        order(process, Mode.REWIND, calls.rewind(id.toString(), to));
      }
    }
    if (!site.isHealed && random.chance(0.5)) {
      process.deliveries.execute(
          () -> seek(process, log), random.logUniform(Site.MILLI, 100 * Site.MILLI));
    }
  }

  /**
   * Claims a slice with waiting keys as a transactional consumer does, which ignores those keys.
   * That consumer may repeat any records before it dies, so the next owner must repeat all.
   */
  private void claimDroppingKeys(NodeProcess process, Replica log) {
    int count = Math.max(1, log.positions().slicesOf(id).size());
    SubscriptionId slice = id.slice(random.nextInt(count), count);
    Subscribed known = log.positions().get(slice);
    if (known != null && known.keys() != null) {
      note("ordinaryClaim", process, slice.toString());
      long nonce = random.between(1, Integer.MAX_VALUE);
      var unused = log.appends().append(new ControlRun.Claim(slice, known.generation(), nonce, 0));
    }
  }

  private void skipBlocked(NodeProcess process, Replica log) {
    process.logs.api(log).consumers().stream()
        .filter(status -> status.name().equals(id.toString()))
        .flatMapToLong(status -> status.blockedOffset().stream())
        .findFirst()
        .ifPresent(
            offset ->
                order(
                    process,
                    Mode.SKIP,
                    process.logs.api(log).skip(id.toString(), offset).thenApply(done -> offset)));
  }

  private void order(NodeProcess process, Mode mode, CompletableFuture<Long> future) {
    note("call." + mode, process, "");
    orders.add(new Order(process, mode, Futures.unwrapped(future)));
  }

  private void note(String what, NodeProcess process, String detail) {
    world.counters.add("consumer." + what);
    process.trace(what, storageId + "/" + id + " " + detail);
  }

  @Override
  public String toString() {
    return open().stream()
        .map(one -> "\n    " + one.slices() + " slices: " + one.feed().status())
        .collect(Collectors.joining("", storageId + "/" + id, ""));
  }
}
