package io.raftlog.internal.handles.consume;

import io.raftlog.AccessRefusedException;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.LogRecord;
import io.raftlog.LogStatus;
import io.raftlog.NodeClosedException;
import io.raftlog.OffsetOutOfRangeException;
import io.raftlog.ProducerFencedException;
import io.raftlog.RaftLogException;
import io.raftlog.ReadOptions;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.TooManySubscriptionsException;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.handles.port.LogPort;
import io.raftlog.internal.replica.port.LogDroppedException;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.support.AppendGate;
import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.RateLimit;
import io.raftlog.internal.support.SerialTasks;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call of {@link io.raftlog.RaftLog#consume}: owns the slices that the leader grants it. Any
 * thread may call. The state is owned by serial tasks, after each of which {@link #step} does what
 * has become possible.
 */
final class GroupConsumer implements ConsumerFeed {
  private static final Logger LOG = LoggerFactory.getLogger(GroupConsumer.class);

  /** How often positions are committed that have passed only records of other slices. */
  private static final long LAZY_COMMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A call of the handler that takes longer shows as a problem. */
  private static final long HUNG_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The time that {@link Seeks#skipTrimmed} gets between its claim and its commit. */
  private static final long SKIP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long CLAIM_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);
  static final int MAX_PROBLEM_CHARS = 400;

  private final ConsumeCall call;
  private final long id;
  private final Runnable onChange;
  private final SerialTasks tasks = new SerialTasks();
  private final Executor serial = task -> tasks.execute(() -> run(task));
  private final Map<Integer, Slice> slices = new TreeMap<>();
  private final SliceReads reads;
  private final SliceWork work;
  private final RateLimit lazyCommits = new RateLimit(LAZY_COMMIT_NANOS);
  private final RateLimit warnings = RateLimit.forWarnings();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private volatile boolean isEnding;
  private volatile String endCause = "";
  private volatile long leaseEndNanos;
  private volatile GroupMember presence;
  private volatile ConsumerStatus status;
  private ConsumerHeartbeat.Grant grant;
  private boolean isWilling;

  /**
   * Whether it has ever owned a slice. A refusal after that may be a passing mistake in the rules.
   */
  private boolean hasClaimed;

  private final GroupCreation creation;

  /** The last attempt to create the subscription. */
  private CompletableFuture<?> creating = DONE;

  /** Holds this instance's appends until the subscription exists. */
  private final AppendGate gate;

  private final CompletableFuture<Void> subscribed = new CompletableFuture<>();

  /** See {@link #divide}. */
  private boolean hasTakenOldSlices;

  private long nextClaimNanos;

  /** Why no slice can be claimed; empty if nothing is known. */
  private String problem = "";

  GroupConsumer(ConsumeCall call, AppendGate gate, Runnable onChange) {
    this.gate = gate;
    this.creation = new GroupCreation(call);
    this.call = call;
    this.id = call.ports().nonce();
    this.onChange = onChange;
    this.work = new SliceWork(call, serial, this::leaseEndNanos, this::failed);
    this.reads = new SliceReads(call, slices.values(), serial, work::readFailed);
    this.grant = new ConsumerHeartbeat.Grant(id, 0, new BitSet());
    this.leaseEndNanos = call.nowNanos();
    this.nextClaimNanos = leaseEndNanos;
    this.presence = currentPresence();
    this.status = currentStatus();
    var unused = ended.whenComplete((closed, thrown) -> beginStop());
  }

  /** Starts to create the subscription. Later appends of this instance wait for the result. */
  void subscribe() {
    gate.holdUntil(subscribed);
    serial.execute(() -> {});
  }

  private void create() {
    creating =
        creation
            .attempt()
            .handleAsync(
                (done, thrown) -> {
                  if (thrown == null) {
                    problem = "";
                    subscribed.complete(null);
                  } else {
                    creationFailed(Futures.cause(thrown));
                  }
                  return null;
                },
                serial);
  }

  private void creationFailed(Throwable cause) {
    LogStatus log = call.log().status();
    if (log.isAlive() && !log.caughtUp() && !(cause instanceof RaftLogException)) {
      // A client's log does not exist yet, or its token was rejected. Appends fail for that too.
      gate.failWaiting(cause);
      nextClaimNanos = call.nowNanos() + CLAIM_PAUSE_NANOS;
      warn(cause.toString());
    } else {
      failed(cause);
    }
  }

  /** Retries the first creation, or gives it up when the consumer has ended. */
  private void pursueSubscription() {
    if (subscribed.isDone() || !creating.isDone()) {
      return;
    }
    if (ended.isDone()) {
      subscribed.completeExceptionally(
          Objects.requireNonNullElseGet(
              Futures.failureOf(ended),
              () ->
                  new NodeClosedException(
                      NodeClosedException.Reason.HANDLE_CLOSED,
                      "consumer \"%s\" was closed before its subscription was confirmed"
                          .formatted(call.group()))));
    } else if (!isEnding && call.nowNanos() - nextClaimNanos >= 0) {
      create();
    }
  }

  @Override
  public CompletableFuture<Void> subscribed() {
    return Futures.unwrapped(
        subscribed, subscribed.isDone() ? Runnable::run : call.ports()::complete);
  }

  long id() {
    return id;
  }

  LogPort log() {
    return call.log();
  }

  GroupMember presence() {
    return presence;
  }

  @Override
  public ConsumerStatus status() {
    return work.withCounts(status);
  }

  @Override
  public CompletableFuture<Void> ended() {
    return ended;
  }

  @Override
  public CompletableFuture<Void> stopped() {
    return stopped.copy();
  }

  /** An ending consumer has no lease, so no further call of its handler begins. */
  private long leaseEndNanos() {
    return isEnding ? call.nowNanos() - TimeUnit.DAYS.toNanos(1) : leaseEndNanos;
  }

  private void beginStop() {
    isEnding = true;
    serial.execute(() -> {});
  }

  /** Ends the consumer with a cause. */
  void fail(Throwable cause) {
    if (!isEnding
        && !(cause instanceof NodeClosedException)
        && !(cause.getCause() instanceof LogDroppedException)) {
      LOG.error("{} has ended", call.label(), cause);
      endCause = cause.toString();
    }
    call.ports().complete(() -> ended.completeExceptionally(cause));
    beginStop();
  }

  /** Takes a leader's answer to the report of a time. */
  void grant(ConsumerHeartbeat.Grant next, long sinceNanos) {
    tasks.execute(
        () -> {
          // A higher term counts only for its lease: it may be of a deleted log of the same name.
          if (next.term() >= grant.term() || call.nowNanos() - leaseEndNanos >= 0) {
            if (granted().isEmpty()) {
              // After a pause of the process, others may have owned the slices meanwhile.
              slices.values().forEach(slice -> slice.isRetired = true);
            }
            leaseEndNanos = sinceNanos + call.options().lease().toNanos();
            if (!next.equals(grant)) {
              run(() -> grant = next);
            }
          }
        });
  }

  /** Notices what no event tells: the end of the lease, a seek, and the log's failure. */
  void tick(LogStatus logStatus) {
    tasks.execute(
        () -> {
          if (!isAtRest(logStatus)) {
            run(() -> look(logStatus));
          }
        });
  }

  /**
   * Whether each granted slice is owned and waits for a record, so that a step would do nothing.
   */
  private boolean isAtRest(LogStatus logStatus) {
    if (!logStatus.caughtUp()
        || !logStatus.isAlive()
        || !isWilling
        || !subscribed.isDone()
        || !problem.isEmpty()
        || !hasDeadLetterLog()) {
      return false;
    }
    for (Slice slice : slices.values()) {
      if (!slice.isAtRest(call.log())) {
        return false;
      }
    }
    return granted().equals(presence.held()) && granted().cardinality() == slices.size();
  }

  private void look(LogStatus logStatus) {
    if (!logStatus.isAlive() && !isEnding) {
      Throwable cause = Futures.failureOf(call.log().readEnd(ReadOptions.DEFAULT));
      Optional.ofNullable(cause).map(Futures::cause).ifPresent(this::fail);
    }
    isWilling = (logStatus.caughtUp() || !slices.isEmpty()) && hasDeadLetterLog();
    if (lazyCommits.isDue(call.nowNanos())) {
      slices.values().forEach(slice -> slice.isCommitDue = true);
    }
    slices.values().forEach(slice -> slice.watch(call.nowNanos()));
  }

  private boolean hasDeadLetterLog() {
    String missing =
        call.options()
            .deadLetters()
            .filter(target -> call.ports().log(target).isEmpty())
            .orElse(null);
    if (missing != null) {
      warn(
          "waits for the dead letter log \""
              + missing
              + "\", which this node does not have; create it with `raftlog logs create "
              + missing
              + "`. A client also needs the rights to read it and to append to it");
    }
    return missing == null;
  }

  private void run(Runnable task) {
    try {
      task.run();
      step();
    } catch (RuntimeException | Error e) {
      if (isEnding) {
        throw e;
      }
      fail(e);
    }
  }

  private void step() {
    pursueSubscription();
    if (status.state() == ConsumerStatus.State.STOPPED) {
      return;
    }
    BitSet granted = granted();
    if (granted.isEmpty() && isWilling && subscribed.isDone()) {
      problem = ""; // it was about a slice that this consumer no longer gets
    }
    hasTakenOldSlices &= granted.get(0);
    for (Slice slice : slices.values()) {
      if (!granted.get(slice.grantedAs())
          || (slice.generation != 0 && slice.isFenced(call.log()))) {
        slice.isRetired = true;
        if (slice.generation != 0 && isTrimmed(slice)) {
          nextClaimNanos = call.nowNanos() + SKIP_NANOS;
        }
      }
    }
    // Otherwise a skip or a seek could not free a slice whose handler never returns.
    slices.values().stream()
        .filter(slice -> isHung(slice) && slice.isFenced(call.log()))
        .forEach(work::abandon);
    work.advance(slices.values());
    slices.values().removeIf(slice -> work.tryRelease(slice, isEnding));
    int[] missing = granted.stream().filter(index -> !slices.containsKey(index)).toArray();
    if (missing.length > 0 && mayClaim()) {
      claim(missing);
    }
    reads.fetch();
    publish();
  }

  private boolean isTrimmed(Slice slice) {
    long committed = call.log().positions().positionOf(slice.id);
    return committed >= 0 && committed < call.log().startOffset();
  }

  private BitSet granted() {
    return call.nowNanos() - leaseEndNanos() < 0 ? grant.slices() : new BitSet();
  }

  /** A grant of an earlier leader lets slices stay, but the present one may have other plans. */
  private boolean mayClaim() {
    return call.nowNanos() - nextClaimNanos >= 0
        && creating.isDone()
        && call.log().status().term() <= grant.term();
  }

  private void claim(int[] missing) {
    int count = call.options().slices();
    PositionTable positions = call.log().positions();
    List<SubscriptionId> stored = positions.slicesOf(call.group());
    if (slices.values().stream().anyMatch(slice -> slice.count != count)) {
      return;
    }
    if (stored.isEmpty()) {
      create();
    } else if (stored.size() == count) {
      IntStream.of(missing).forEach(index -> claim(index, count, Slice.ENDLESS, DONE));
    } else if (missing[0] == 0 && slices.isEmpty()) {
      divide(stored.size(), stored.stream().mapToLong(positions::positionOf).summaryStatistics());
    }
  }

  /**
   * The owner of slice 0 changes the number of slices. It first takes all old ones, and brings them
   * to the highest of their positions. Otherwise the records after the lowest would come again,
   * also dead letters and those that an operator has skipped.
   */
  private void divide(int oldCount, LongSummaryStatistics positions) {
    if (hasTakenOldSlices && positions.getMin() == positions.getMax()) {
      int count = call.options().slices();
      claim(
          0,
          count,
          Slice.ENDLESS,
          new Seeks(call.log(), call.ports()).divide(call.group(), count, call.options().start()));
    } else {
      hasTakenOldSlices = true;
      IntStream.range(0, oldCount)
          .forEach(index -> claim(index, oldCount, positions.getMax(), DONE));
    }
  }

  private void claim(int index, int count, long endOffset, CompletableFuture<?> exists) {
    Slice slice = new Slice(call.group(), index, count, endOffset);
    slices.put(index, slice);
    work.claim(
        slice,
        exists,
        () -> {
          problem = "";
          hasClaimed = true;
        });
  }

  /** Handles the failure of a call that a slice needs, after which the slice is claimed again. */
  private void failed(Throwable cause) {
    nextClaimNanos = call.nowNanos() + CLAIM_PAUSE_NANOS;
    if (cause instanceof SubscriptionFencedException || cause instanceof ProducerFencedException) {
      return;
    }
    if (cause instanceof TooManySubscriptionsException
        || (cause instanceof AccessRefusedException && !hasClaimed)
        || cause instanceof OffsetOutOfRangeException) {
      fail(cause);
    } else if (!isEnding && call.log().status().isAlive()) {
      warn(cause.toString());
    }
  }

  private void warn(String why) {
    problem = why;
    if (warnings.isDue(call.nowNanos())) {
      LOG.warn("{} cannot go on, and keeps trying: {}", call.label(), why);
    }
  }

  private void publish() {
    GroupMember last = presence;
    List<Integer> owned = status.slices();
    presence = currentPresence();
    status = currentStatus();
    if (!status.slices().equals(owned)
        && slices.values().stream().allMatch(slice -> slice.generation != 0 && !slice.isRetired)) {
      LOG.info(
          "{} owns {} of {} slices: {}",
          call.label(),
          status.slices().size(),
          call.options().slices(),
          status.slices());
    }
    boolean isStopped = status.state() == ConsumerStatus.State.STOPPED;
    if (isStopped) {
      call.ports()
          .complete(
              () -> {
                var unused = ended.whenComplete((closed, thrown) -> stopped.complete(null));
              });
    }
    if (isStopped || !presence.equals(last)) {
      onChange.run();
    }
  }

  private GroupMember currentPresence() {
    BitSet held = (BitSet) granted().clone();
    slices.values().forEach(slice -> held.set(slice.grantedAs()));
    return new GroupMember(
        id,
        call.logId(),
        call.group().toString(),
        call.options().slices(),
        call.options().lease().toNanos(),
        isWilling && !isEnding,
        held);
  }

  private ConsumerStatus currentStatus() {
    List<Integer> owned =
        slices.values().stream()
            .filter(slice -> slice.generation != 0)
            .map(slice -> slice.index)
            .toList();
    Optional<Slice> blocked =
        slices.values().stream()
            .filter(slice -> slice.isBlocked() || isHung(slice))
            .min(
                Comparator.comparing(this::goesOnByItself)
                    .thenComparingLong(slice -> slice.position));
    String why =
        blocked.map(slice -> isHung(slice) ? describeHang(slice) : slice.problem).orElse(problem);
    ConsumerStatus.State state =
        owned.isEmpty() ? ConsumerStatus.State.STANDBY : ConsumerStatus.State.ACTIVE;
    if (isEnding && slices.isEmpty()) {
      state = ConsumerStatus.State.STOPPED;
      why = endCause;
    } else if (!problem.isEmpty() || blocked.filter(slice -> !goesOnByItself(slice)).isPresent()) {
      state = ConsumerStatus.State.BLOCKED;
    }
    return new ConsumerStatus(
        call.group().toString(),
        call.ports().self(),
        state,
        owned,
        0,
        0,
        0,
        blocked.stream()
            .filter(slice -> !isHung(slice) || slice.inHandler.size() <= 1)
            .mapToLong(slice -> slice.position)
            .findAny(),
        why.substring(0, Math.min(why.length(), MAX_PROBLEM_CHARS)));
  }

  /** Any record of a batch may cause a hang, so the status must not suggest one to skip. */
  private static String describeHang(Slice slice) {
    List<LogRecord> batch = slice.inHandler;
    return batch.size() <= 1
        ? "the handler has not returned for a minute"
        : "batch of offsets %s to %s: the handler has not returned for a minute. Take a thread dump, or restart with a batch size of 1 to find the record"
            .formatted(batch.get(0).offset(), batch.get(batch.size() - 1).offset());
  }

  private boolean goesOnByItself(Slice slice) {
    return slice.isFailureBounded && !isHung(slice);
  }

  private boolean isHung(Slice slice) {
    return slice.work == Slice.Work.DELIVERY && call.nowNanos() - slice.movedNanos >= HUNG_NANOS;
  }
}
