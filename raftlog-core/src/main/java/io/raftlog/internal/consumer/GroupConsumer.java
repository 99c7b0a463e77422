package io.raftlog.internal.consumer;

import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.ConsumerStatus.OutboxBacklog;
import io.raftlog.LogStatus;
import io.raftlog.NodeClosedException;
import io.raftlog.ReadOptions;
import io.raftlog.RetryLaterException;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.UnfitInstanceException;
import io.raftlog.internal.consumer.assignment.Assignment;
import io.raftlog.internal.consumer.assignment.ConsumerHeartbeat;
import io.raftlog.internal.consumer.assignment.GroupMember;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.consumer.delivery.Fitness;
import io.raftlog.internal.consumer.delivery.Slice;
import io.raftlog.internal.consumer.delivery.SliceOwner;
import io.raftlog.internal.consumer.delivery.SliceReads;
import io.raftlog.internal.consumer.delivery.SliceWork;
import io.raftlog.internal.consumer.failures.SuspectCalls;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.tables.GroupMarks;
import io.raftlog.internal.shared.ConsumerInternals;
import io.raftlog.internal.shared.writes.HandlerScope;
import io.raftlog.internal.shared.writes.WriteOwner;
import io.raftlog.internal.support.AppendGate;
import io.raftlog.internal.support.ConsumerProblem;
import io.raftlog.internal.support.FeedEnd;
import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.SerialTasks;
import java.util.BitSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consumer that one call of {@link io.raftlog.RaftLog#consume} creates. It owns the {@linkplain
 * Slice slices} (partitions of the group) that the leader assigns to it, and passes through the
 * states of its {@link Lifecycle}.
 *
 * <p>Any thread may call its methods. Its state is used only by tasks that run one at a time, which
 * this package calls the consumer's <i>serial tasks</i>. {@link #step} runs after each task and
 * starts any work that is ready.
 *
 * <p>An idle consumer on a sleeping log skips its periodic check until the replica runs, or its
 * lease is renewed or expires.
 */
final class GroupConsumer implements ConsumerFeed, ConsumerInternals, SliceOwner {
  private static final Logger LOG = LoggerFactory.getLogger(GroupConsumer.class);

  private final ConsumeCall call;
  private final long id;
  private final Runnable onChange;
  private final SerialTasks tasks = new SerialTasks(this::tryHandOver);
  private final Executor serial = task -> tasks.execute(() -> run(task));
  private final Lifecycle lifecycle = new Lifecycle();
  private final Map<Integer, Slice> slices = new TreeMap<>();
  private final Assignment assignment;
  private final GroupClaims claims;
  private final SliceReads reads;
  private final SliceWork work;
  private final Fitness fitness;
  private final StatusReporter status;
  private final SubscriptionId pauseMark;
  private final FeedEnd ended;
  private final GroupCatchUp catchUp;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  /**
   * The first failure with which the consumer has ended itself, or null. The application can fail
   * {@link #ended} too, but its exception must not reach other futures.
   */
  private final AtomicReference<@Nullable Throwable> endCause = new AtomicReference<>();

  /** Whether a step is about to begin, which makes further wake-ups unnecessary. */
  private final AtomicBoolean isStepQueued = new AtomicBoolean();

  /** What heartbeats tell the leader about this consumer. */
  private volatile GroupMember member;

  /**
   * Whether the consumer asks the leader for slices. False while a configured dead-letter log is
   * missing. Also false while the replica has not caught up, unless the consumer already holds
   * slices. Updated by the periodic {@link #tick}.
   */
  private boolean wantsSlices;

  /**
   * Whether all slices must be released and claimed again, because an OutOfMemoryError may have
   * left their state inconsistent.
   */
  private boolean mustReclaim;

  /**
   * The log's {@linkplain LogPort#briefStatus status} when a tick last found nothing to do. Null if
   * any task has run since.
   */
  private volatile @Nullable LogStatus restsAt;

  GroupConsumer(ConsumeCall call, AppendGate gate, SuspectCalls suspects, Runnable onChange) {
    this.call = call;
    this.id = call.ports().nonce();
    this.onChange = onChange;
    this.pauseMark = GroupMarks.pauseOf(call.group());
    this.assignment = new Assignment(call);
    this.claims = new GroupClaims(call, lifecycle, gate, serial, this::fail);
    this.fitness = new Fitness(call);
    this.work = new SliceWork(call, this, fitness, suspects);
    this.reads = new SliceReads(call, slices.values(), this::wakeUp);
    this.status = new StatusReporter(call, work);
    this.member =
        new GroupMember(
            id,
            call.logId(),
            call.group().toString(),
            call.options().slices(),
            call.options().lease().toNanos(),
            false,
            new BitSet());
    this.ended = new FeedEnd(call.label());
    this.catchUp = new GroupCatchUp(call, ended);
    var unused = ended.whenComplete((closed, thrown) -> beginClose(Timings.FEED_CLOSE_NANOS, null));
  }

  /** Starts to create the subscription. Later appends of this instance wait for the result. */
  void subscribe() {
    claims.holdAppends();
    wakeUp();
  }

  @Override
  public CompletableFuture<Void> subscribed() {
    return Futures.unwrapped(
        claims.subscribed, claims.subscribed.isDone() ? Runnable::run : call.ports()::complete);
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    return catchUp.start();
  }

  long id() {
    return id;
  }

  LogPort log() {
    return call.log();
  }

  GroupMember member() {
    return member;
  }

  @Override
  public ConsumerStatus status() {
    return status.current();
  }

  @Override
  public void setProblem(@Nullable RetryLaterException cause) {
    boolean isUnfit = cause instanceof UnfitInstanceException;
    String unfitness = cause != null && isUnfit ? String.valueOf(cause.getMessage()) : null;
    ConsumerProblem other = cause == null || isUnfit ? null : ConsumerProblem.reported(cause);
    serial.execute(
        () -> {
          fitness.setReported(unfitness);
          status.setReported(other);
        });
  }

  @Override
  public void setOutboxBacklog(@Nullable OutboxBacklog backlog) {
    status.setOutboxBacklog(backlog);
  }

  /** Returns this consumer's part of a heartbeat. */
  ConsumerHeartbeat.Entry heartbeatEntry() {
    return new ConsumerHeartbeat.Entry(member, status.current(), 0);
  }

  @Override
  public void close() {
    lifecycle.closedByApplication();
    ended.close();
  }

  /**
   * Ends the consumer because its node or client is closing. A running handler call gets less time
   * to finish than when only the consumer is closed.
   */
  void closeWithNode(Throwable cause) {
    beginClose(Timings.NODE_CLOSE_CALL_NANOS, null);
    fail(cause);
  }

  private void fail(Throwable cause) {
    boolean isFailure = !(cause instanceof NodeClosedException);
    if (beginClose(Timings.FEED_CLOSE_NANOS, isFailure ? cause : null) && isFailure) {
      if (hasLostItsLog()) {
        LOG.warn(
            "{} has ended because its log was deleted or restored; to continue, get the log again and call consume, or restart this instance",
            call.label());
      } else if (cause instanceof SubscriptionFencedException) {
        LOG.warn("{} has ended because its consumer group was removed", call.label());
      } else {
        LOG.error("{} has ended", call.label(), cause);
      }
    }
    endCause.compareAndSet(null, cause);
    call.ports().complete(() -> ended.fail(Objects.requireNonNull(endCause.get())));
  }

  private boolean beginClose(long waitNanos, @Nullable Throwable failure) {
    boolean isFirst = lifecycle.tryClose(call.nowNanos() + waitNanos, failure);
    wakeUp();
    return isFirst;
  }

  boolean hasLostItsLog() {
    return lifecycle.hasLostItsLog();
  }

  @Override
  public CompletableFuture<Void> ended() {
    return ended;
  }

  @Override
  public CompletableFuture<Void> stopped() {
    return stopped.copy();
  }

  @Override
  public boolean mayHandle(long nowNanos) {
    return !lifecycle.isEnding()
        && assignment.hasLease(nowNanos)
        && call.log().positions().get(pauseMark) == null;
  }

  @Override
  public boolean isCloseOverdue() {
    return lifecycle.isCloseOverdue(call.nowNanos());
  }

  @Override
  public void wakeUp() {
    if (!isStepQueued.getAndSet(true)) {
      serial.execute(() -> {});
    }
  }

  @Override
  public void claimed() {
    claims.clearProblem();
    wakeUp();
  }

  @Override
  public void failed(Throwable cause) {
    claims.failed(cause);
  }

  /**
   * Called on a client when the node that it is connected to rejects this consumer. If the consumer
   * has never been accepted, it fails. Otherwise it reports the problem and retries with each
   * heartbeat, because the cause may be a temporary mistake in the ACL.
   */
  void rejected(RuntimeException cause) {
    serial.execute(
        () -> {
          if (assignment.wasAdmitted()) {
            claims.report(cause.toString());
          } else {
            fail(cause);
          }
        });
  }

  /**
   * Applies a leader's assignment, whose lease counts from the given time. A consumer that wants no
   * slices ignores an assignment of slices. The leader sent it before it learned of that state, and
   * may have given the slices to another consumer since.
   */
  void applyAssignment(ConsumerHeartbeat.SliceAssignment next, long sinceNanos) {
    tasks.execute(
        () -> {
          restsAt = null;
          if (assignment.accepts(next) && (wantsSlices || next.slices().isEmpty())) {
            if (assigned().isEmpty()) {
              // The consumer had no valid assignment, for example because its lease expired while
              // the process was paused. Release the slices, since others may have owned them
              // meanwhile.
              slices.values().forEach(slice -> slice.retire(Slice.RetireReason.LEASE_EXPIRED));
            }
            if (assignment.renew(next, sinceNanos)) {
              run(() -> {});
            }
          }
        });
  }

  /**
   * Polls for changes that raise no event: an expired lease, a seek, a removal, and a failure of
   * the log. A consumer that had nothing to do rests until its log changes, its lease is renewed or
   * expires, or its store must be checked.
   */
  // A replica publishes a new instance of its status whenever it has run.
  @SuppressWarnings("ReferenceEquality")
  void tick(long nowNanos) {
    LogStatus logStatus = call.log().briefStatus();
    if (logStatus == restsAt && assignment.hasLease(nowNanos) && !work.store.isDue(nowNanos)) {
      return;
    }
    catchUp.tick();
    tasks.execute(
        () -> {
          if (isQuiescent(logStatus)) {
            restsAt = logStatus;
          } else {
            run(() -> check(logStatus));
          }
        });
  }

  /**
   * Whether the consumer is healthy, owns all its assigned slices and has no record to handle or
   * commit, so that the tick can be skipped.
   */
  private boolean isQuiescent(LogStatus logStatus) {
    if (lifecycle.state() != Lifecycle.State.RUNNING
        || !fitness.isQuiescent(logStatus)
        || mustReclaim
        || !work.store.isQuiescent(call.nowNanos())
        || !assignment.hasLease(call.nowNanos())
        || !status.isQuiescent()
        || !logStatus.isAlive()
        || !wantsSlices
        || claims.problem() != null
        || (slices.isEmpty() && claims.mayBeRemoved())
        || !claims.hasDeadLetterLog()) {
      return false;
    }
    long endOffset = call.log().endOffset();
    for (Slice slice : slices.values()) {
      if (!slice.isQuiescent(endOffset) || slice.hasOldCount) {
        return false;
      }
    }
    BitSet assigned = assigned();
    return assigned.equals(member.held()) && assigned.cardinality() == slices.size();
  }

  private void check(LogStatus logStatus) {
    if (!logStatus.isAlive() && !lifecycle.isEnding()) {
      Throwable cause = Futures.failureOf(call.log().readEnd(ReadOptions.DEFAULT));
      Optional.ofNullable(cause).map(Futures::cause).ifPresent(this::fail);
    }
    if (slices.isEmpty() && claims.isDue() && claims.mayBeRemoved()) {
      claims.create();
    }
    wantsSlices = (logStatus.caughtUp() || !slices.isEmpty()) && claims.hasDeadLetterLog();
    if (work.commits.trySweep(work.handled.sum())) {
      slices.values().forEach(Slice::requestCommit);
    }
    fitness.check(logStatus, slices.values(), reads, isUnclaimed());
  }

  /**
   * Whether the consumer has been assigned slices but has claimed none. While the slice count is
   * changing, this is true only for the consumer assigned slice 0, because the other consumers have
   * nothing to claim yet.
   */
  private boolean isUnclaimed() {
    return !assigned().isEmpty()
        && !status.ownsSlices()
        && (assigned().get(0)
            || call.log().positions().get(call.group().slice(0, call.options().slices())) != null);
  }

  private boolean tryHandOver(Runnable steps) {
    if (call.ports().threads().hasWaitingTasks()) {
      return false;
    }
    call.ports().threads().execute(steps);
    return true;
  }

  private void run(Runnable task) {
    isStepQueued.set(false);
    restsAt = null;
    // A handler's thread may run this task, but a dead letter is not that handler's write.
    WriteOwner scope = HandlerScope.replace(null);
    try {
      task.run();
      step();
    } catch (RuntimeException | Error e) {
      if (Futures.cause(e) instanceof OutOfMemoryError) {
        mustReclaim = true;
      } else if (lifecycle.isEnding()) {
        throw e;
      } else {
        fail(e);
      }
    } finally {
      var unused = HandlerScope.replace(scope);
    }
  }

  private void step() {
    retrySubscribe();
    if (lifecycle.state() == Lifecycle.State.STOPPED) {
      return;
    }
    BitSet assigned = assigned();
    if (claims.problem() != null && hasRecovered(assigned)) {
      claims.clearProblem();
    }
    if (!assigned.get(0)) {
      claims.countChange.reset();
    }
    slices.values().forEach(slice -> retireIfLost(slice, assigned));
    mustReclaim = false;
    reads.collect();
    int freeThreads = work.advance(slices.values());
    slices.values().removeIf(work::tryRelease);
    if (lacksAny(assigned) && claims.isDue() && assignment.isOfCurrentLeader()) {
      int[] missing = assigned.stream().filter(index -> !slices.containsKey(index)).toArray();
      claims.claim(missing, slices.values(), this::claim);
    }
    reads.fetch(freeThreads);
    publish();
  }

  private boolean lacksAny(BitSet assigned) {
    for (int index = assigned.nextSetBit(0); index >= 0; index = assigned.nextSetBit(index + 1)) {
      if (!slices.containsKey(index)) {
        return true;
      }
    }
    return false;
  }

  /** Retries the initial creation of the subscription, or fails it if the consumer has ended. */
  private void retrySubscribe() {
    if (claims.subscribed.isDone() || claims.isCreating()) {
      return;
    }
    if (ended.isDone()) {
      claims.subscribed.completeExceptionally(
          Objects.requireNonNullElseGet(
              endCause.get(),
              () ->
                  new NodeClosedException(
                      NodeClosedException.Reason.HANDLE_CLOSED,
                      "consumer \"%s\" was closed before its subscription was confirmed"
                          .formatted(call.group()))));
    } else if (lifecycle.state() == Lifecycle.State.SUBSCRIBING && claims.isDue()) {
      claims.create();
    }
  }

  /** Whether the problem that prevented claims has been resolved. */
  private boolean hasRecovered(BitSet assigned) {
    return assignment.hasLease(call.nowNanos())
        && claims.subscribed.isDone()
        && assigned.stream()
            .mapToObj(slices::get)
            .allMatch(slice -> slice != null && slice.claim.isHeld() && !slice.isRetired())
        && (wantsSlices || (!fitness.isFit() && claims.hasDeadLetterLog()));
  }

  private void retireIfLost(Slice slice, BitSet assigned) {
    boolean isFenced = slice.isFenced();
    if (isFenced && slice.claim.isTrimmed()) {
      // Seeks.skipTrimmed may have claimed the slice in order to commit an offset past the trimmed
      // records. Back off, because claiming the slice again now would fence that commit.
      claims.pause(Timings.WRITE_NANOS);
    }
    if (isFenced) {
      slice.retire(Slice.RetireReason.FENCED);
    } else if (mustReclaim) {
      slice.retire(Slice.RetireReason.OUT_OF_MEMORY);
    } else if (!assigned.get(slice.assignedAs())) {
      slice.retire(Slice.RetireReason.UNASSIGNED);
    } else if (slice.hasOldCount && slice.claim.isHeld() && claims.countChange.isDue()) {
      slice.retire(Slice.RetireReason.COUNT_CHANGE);
    }
  }

  private BitSet assigned() {
    return mayHandle(call.nowNanos()) ? assignment.slices() : new BitSet();
  }

  private void claim(Slice slice) {
    slices.put(slice.index, slice);
    work.claim(slice);
  }

  private void publish() {
    GroupMember last = member;
    member = currentMember();
    boolean isStopped = lifecycle.isEnding() && slices.isEmpty();
    if (!isStopped) {
      status.update(
          slices.values(),
          assignment.leaseEndNanos(),
          claims.problem(),
          work.store.problem(),
          fitness.problem(!member.held().isEmpty()),
          claims.countChange.problem());
    } else {
      status.stopped(lifecycle.failure());
      lifecycle.stopped();
      call.ports()
          .complete(
              () -> {
                var unused = ended.whenComplete((closed, thrown) -> stopped.complete(null));
              });
    }
    if (isStopped || !member.equals(last)) {
      onChange.run();
    }
  }

  private GroupMember currentMember() {
    BitSet held = (BitSet) assigned().clone();
    slices.values().forEach(slice -> held.set(slice.assignedAs()));
    return member.with(wantsSlices && !lifecycle.isEnding(), held, fitness.isFit());
  }
}
