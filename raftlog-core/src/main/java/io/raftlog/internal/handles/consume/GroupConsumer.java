package io.raftlog.internal.handles.consume;

import io.raftlog.AccessRefusedException;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.LogStatus;
import io.raftlog.NodeClosedException;
import io.raftlog.OffsetOutOfRangeException;
import io.raftlog.ProducerFencedException;
import io.raftlog.RaftLogException;
import io.raftlog.ReadOptions;
import io.raftlog.RetryLaterException;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.TooManySubscriptionsException;
import io.raftlog.UnfitInstanceException;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.handles.port.LogPort;
import io.raftlog.internal.replica.port.LogDroppedException;
import io.raftlog.internal.replica.tables.GroupMarks;
import io.raftlog.internal.support.AppendGate;
import io.raftlog.internal.support.ConsumerProblem;
import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.SerialTasks;
import java.util.BitSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call of {@link io.raftlog.RaftLog#consume}: owns the slices that the leader grants it. Any
 * thread may call. The state is owned by serial tasks, after each of which {@link #step} does what
 * has become possible.
 */
final class GroupConsumer implements ConsumerFeed, SliceOwner {
  private static final Logger LOG = LoggerFactory.getLogger(GroupConsumer.class);

  /** How long a closed consumer waits for its handler before it releases the slice. */
  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The time that {@link Seeks#skipTrimmed} gets between its claim and its commit. */
  private static final long SKIP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long CLAIM_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final ConsumeCall call;
  private final long id;
  private final Runnable onChange;
  private final SerialTasks tasks = new SerialTasks();
  private final Executor serial = task -> tasks.execute(() -> run(task));
  private final Map<Integer, Slice> slices = new TreeMap<>();
  private final SliceReads reads;
  private final SliceWork work;
  private final Fitness fitness;
  private final SliceCountChange countChange;
  private final SubscriptionId pauseMark;

  private final StatusReporter status;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private volatile boolean isEnding;
  private volatile long endingNanos;
  private volatile boolean isClosedByApplication;
  private volatile @Nullable Throwable failure;
  private volatile long leaseEndNanos;
  private volatile GroupMember presence;

  private ConsumerHeartbeat.Grant grant;
  private boolean isWilling;

  /**
   * Whether a leader has ever accepted this consumer. A later denial may be a mistake in the ACL.
   */
  private boolean wasAdmitted;

  /** Set after a heap shortage, which may have interrupted any change of a slice. */
  private boolean mustReclaim;

  private final GroupCreation creation;

  /** The last attempt to create the subscription or to change its slice count. */
  private CompletableFuture<?> creating = CompletableFuture.completedFuture(null);

  /** Holds this instance's appends until the subscription exists. */
  private final AppendGate gate;

  private final CompletableFuture<Void> subscribed = new CompletableFuture<>();

  private long nextClaimNanos;

  /** Why no slice can be claimed; empty if nothing is known. */
  private String problem = "";

  private @Nullable ConsumerProblem reported;

  GroupConsumer(ConsumeCall call, AppendGate gate, SuspectCalls suspects, Runnable onChange) {
    this.gate = gate;
    this.creation = new GroupCreation(call);
    this.call = call;
    this.id = call.ports().nonce();
    this.onChange = onChange;
    this.pauseMark = GroupMarks.pauseOf(call.group());
    this.fitness = new Fitness(call);
    this.countChange = new SliceCountChange(call, serial, this::fail);
    this.work = new SliceWork(call, this, fitness, suspects);
    this.reads = new SliceReads(call, slices.values(), this::wakeUp);
    this.grant = new ConsumerHeartbeat.Grant(id, 0, new BitSet());
    this.leaseEndNanos = call.nowNanos();
    this.nextClaimNanos = leaseEndNanos;
    this.presence = currentPresence();
    this.status = new StatusReporter(call, work);
    var unused = ended.whenComplete((closed, thrown) -> beginStop());
  }

  /** Starts to create the subscription. Later appends of this instance wait for the result. */
  void subscribe() {
    gate.holdUntil(subscribed);
    wakeUp();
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
      problem = "cannot subscribe: " + cause.getMessage();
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
    return status.current();
  }

  @Override
  public void setProblem(@Nullable RetryLaterException cause) {
    serial.execute(
        () -> {
          boolean isUnfit = cause instanceof UnfitInstanceException;
          fitness.setReported(isUnfit ? cause.getMessage() : null);
          reported = cause == null || isUnfit ? null : ConsumerProblem.reported(cause);
        });
  }

  @Override
  public void close() {
    isClosedByApplication = true;
    ended.complete(null);
  }

  /** Whether the consumer has ended with its log, and the application has not closed it since. */
  boolean hasLostItsLog() {
    Throwable cause = failure;
    return cause != null
        && cause.getCause() instanceof LogDroppedException
        && !isClosedByApplication;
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
    return !isEnding
        && nowNanos - leaseEndNanos < 0
        && call.log().positions().get(pauseMark) == null;
  }

  @Override
  public boolean isCloseOverdue() {
    return isEnding && call.nowNanos() - endingNanos >= CLOSE_NANOS;
  }

  @Override
  public void wakeUp() {
    tasks.execute(() -> run(() -> {}));
  }

  private void beginStop() {
    if (!isEnding) {
      endingNanos = call.nowNanos();
    }
    isEnding = true;
    wakeUp();
  }

  /** Ends the consumer with a cause. */
  void fail(Throwable cause) {
    if (!isEnding && !(cause instanceof NodeClosedException)) {
      failure = cause;
      if (hasLostItsLog()) {
        LOG.warn(
            "{} has ended because its log was deleted or restored; to continue, get the log again and call consume, or restart this instance",
            call.label());
      } else {
        LOG.error("{} has ended", call.label(), cause);
      }
    }
    call.ports().complete(() -> ended.completeExceptionally(cause));
    beginStop();
  }

  /** Handles a member's rejection of this client's consumer. Each heartbeat asks again. */
  void rejected(RuntimeException cause) {
    serial.execute(
        () -> {
          if (wasAdmitted) {
            problem = cause.toString();
          } else {
            fail(cause);
          }
        });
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
            wasAdmitted = true;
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
    if (!fitness.isAtRest(logStatus)
        || mustReclaim
        || !hasLease()
        || status.hasProblem()
        || !logStatus.isAlive()
        || !isWilling
        || !subscribed.isDone()
        || !problem.isEmpty()
        || !hasDeadLetterLog()) {
      return false;
    }
    return slices.values().stream()
            .allMatch(slice -> slice.isAtRest(logStatus.endOffset()) && !isOld(slice))
        && granted().equals(presence.held())
        && granted().cardinality() == slices.size();
  }

  private void look(LogStatus logStatus) {
    if (!logStatus.isAlive() && !isEnding) {
      Throwable cause = Futures.failureOf(call.log().readEnd(ReadOptions.DEFAULT));
      Optional.ofNullable(cause).map(Futures::cause).ifPresent(this::fail);
    }
    isWilling = (logStatus.caughtUp() || !slices.isEmpty()) && hasDeadLetterLog();
    if (work.commits.trySweep(work.handled.sum())) {
      slices.values().forEach(slice -> slice.isCommitDue = true);
    }
    fitness.check(logStatus, slices.values(), reads, isUnclaimed());
  }

  private boolean hasDeadLetterLog() {
    String missing =
        call.options()
            .deadLetters()
            .filter(target -> call.ports().log(target).isEmpty())
            .orElse(null);
    if (missing != null) {
      problem =
          "waits for the dead letter log \"%s\"; create it with `raftlog logs create %s`. A client also needs the read and append permissions for that log"
              .formatted(missing, missing);
    }
    return missing == null;
  }

  private void run(Runnable task) {
    try {
      task.run();
      step();
    } catch (RuntimeException | Error e) {
      if (Futures.cause(e) instanceof OutOfMemoryError) {
        mustReclaim = true;
      } else if (isEnding) {
        throw e;
      } else {
        fail(e);
      }
    }
  }

  private void step() {
    pursueSubscription();
    if (status.isStopped()) {
      return;
    }
    BitSet granted = granted();
    if (!problem.isEmpty()
        && hasLease()
        && subscribed.isDone()
        && holdsAll(granted)
        && (isWilling || (!fitness.isFit() && hasDeadLetterLog()))) {
      problem = "";
    }
    if (!granted.get(0)) {
      countChange.reset();
    }
    slices.values().forEach(slice -> retireIfLost(slice, granted));
    mustReclaim = false;
    reads.collect();
    int freeThreads = work.advance(slices.values());
    slices.values().removeIf(slice -> work.tryRelease(slice, isEnding));
    int[] missing = granted.stream().filter(index -> !slices.containsKey(index)).toArray();
    if (missing.length > 0 && mayClaim()) {
      claim(missing);
    }
    reads.fetch(freeThreads);
    publish();
  }

  private boolean holdsAll(BitSet granted) {
    return granted.stream()
        .mapToObj(slices::get)
        .allMatch(slice -> slice != null && slice.claim.isHeld() && !slice.isRetired);
  }

  /** While the slice count is being changed, only the owner of slice 0 has anything to claim. */
  private boolean isUnclaimed() {
    return !granted().isEmpty()
        && !status.ownsSlices()
        && (granted().get(0)
            || call.log().positions().get(call.group().slice(0, call.options().slices())) != null);
  }

  private void retireIfLost(Slice slice, BitSet granted) {
    boolean isFenced = slice.isFenced();
    if (isFenced && slice.claim.isTrimmed()) {
      nextClaimNanos = call.nowNanos() + SKIP_NANOS;
    }
    if (isFenced
        || mustReclaim
        || !granted.get(grantedAs(slice))
        || (isOld(slice) && slice.claim.isHeld() && countChange.isDue())) {
      slice.isRetired = true;
    }
  }

  /** Whether a slice belongs to the count that this consumer is about to replace. */
  private boolean isOld(Slice slice) {
    return slice.count != call.options().slices();
  }

  private int grantedAs(Slice slice) {
    return isOld(slice) ? 0 : slice.index;
  }

  private boolean hasLease() {
    return call.nowNanos() - leaseEndNanos < 0;
  }

  private BitSet granted() {
    return mayHandle(call.nowNanos()) ? grant.slices() : new BitSet();
  }

  /** A grant of an earlier leader lets slices stay, but the present one may have other plans. */
  private boolean mayClaim() {
    return call.nowNanos() - nextClaimNanos >= 0
        && creating.isDone()
        && call.log().status().term() <= grant.term();
  }

  private void claim(int[] missing) {
    int count = call.options().slices();
    if (slices.values().stream().anyMatch(this::isOld)) {
      return;
    }
    int stored = call.log().positions().slicesOf(call.group()).size();
    if (stored == 0) {
      create();
    } else if (stored == count) {
      countChange.reset();
      IntStream.of(missing).forEach(index -> claim(index, count));
    } else if (missing[0] == 0 && slices.isEmpty()) {
      creating =
          countChange.step(() -> IntStream.range(0, stored).forEach(index -> claim(index, stored)));
    }
  }

  private void claim(int index, int count) {
    Slice slice = new Slice(call, index, count);
    slices.put(index, slice);
    work.claim(slice);
  }

  @Override
  public void claimed() {
    problem = "";
    wakeUp();
  }

  @Override
  public void failed(Throwable cause) {
    countChange.reset();
    nextClaimNanos = call.nowNanos() + CLAIM_PAUSE_NANOS;
    if (cause instanceof SubscriptionFencedException || cause instanceof ProducerFencedException) {
      return;
    }
    if (cause instanceof TooManySubscriptionsException
        || (cause instanceof AccessRefusedException && !subscribed.isDone())
        || cause instanceof OffsetOutOfRangeException) {
      fail(cause);
    } else if (!isEnding && call.log().status().isAlive()) {
      problem = cause.toString();
    }
  }

  private void publish() {
    GroupMember last = presence;
    presence = currentPresence();
    boolean isStopped = isEnding && slices.isEmpty();
    if (!isStopped) {
      status.update(
          slices.values(),
          leaseEndNanos,
          problem.isEmpty() ? null : ConsumerProblem.of(problem),
          fitness.problem(!presence.held().isEmpty()),
          reported,
          countChange.problem());
    } else {
      status.stopped(failure);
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
    slices.values().forEach(slice -> held.set(grantedAs(slice)));
    return new GroupMember(
        id,
        call.logId(),
        call.group().toString(),
        call.options().slices(),
        call.options().lease().toNanos(),
        isWilling && !isEnding,
        held,
        fitness.isFit());
  }
}
