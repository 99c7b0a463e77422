package io.raftlog.internal.handles;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.AppendResult;
import io.raftlog.BackpressureException;
import io.raftlog.Failure;
import io.raftlog.LogStatus;
import io.raftlog.Message;
import io.raftlog.NoLeaderException;
import io.raftlog.Producer;
import io.raftlog.ProducerFencedException;
import io.raftlog.RaftLogException;
import io.raftlog.UnknownProducerException;
import io.raftlog.internal.format.entry.StructuredBody;
import io.raftlog.internal.shared.ProducerInternals;
import io.raftlog.internal.shared.writes.CheckedFuture;
import io.raftlog.internal.shared.writes.HandlerScope;
import io.raftlog.internal.shared.writes.ReopeningProducer;
import io.raftlog.internal.shared.writes.Write;
import io.raftlog.internal.shared.writes.WriteOrder;
import io.raftlog.internal.shared.writes.WriteOwner;
import io.raftlog.internal.support.CallQueue;
import io.raftlog.internal.support.HeldBytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link ReopeningProducer} with one {@link Producer} after another. Each append is one
 * {@link Write}, which is charged until its outcome is known, even if its caller has timed out. A
 * lock guards the state, and futures complete outside the lock.
 *
 * <p>A producer that has stopped is replaced only after all its appends have returned, so that the
 * retried appends keep their order. An append that may be in the log is never retried, because the
 * next producer would give it another sequence number. A failure is recorded under the lock, so
 * that a handler's later appends find their obstacle before they reach the next producer.
 */
final class ReopeningHandle implements ReopeningProducer {
  /** For what an append stays queued, besides a registration. */
  private enum Awaits {
    NOTHING,
    CAPACITY,
    LEADER
  }

  private final class Append extends CallQueue.Call implements TimedAppend {
    final List<Message> messages;
    final Awaits awaits;
    final Write<AppendResult> write = new Write<>(settings.account(), log.id(), order);

    /** Whether the caller's result is decided, which a timeout does early. */
    final AtomicBoolean isReported = new AtomicBoolean();

    Append(List<Message> messages, Awaits awaits) {
      super(nextNumber.getAndIncrement());
      this.messages = messages;
      this.awaits = awaits;
    }

    @Override
    protected @Nullable RuntimeException obstacle() {
      return write.obstacle();
    }

    @Override
    protected boolean hasTimeout() {
      return false;
    }

    @Override
    public CompletableFuture<AppendResult> future() {
      return write.future();
    }

    @Override
    public void timeOut(Duration timeout) {
      String what = "log \"%s\": no %s within %s ms; %s";
      update(
          this,
          () -> {
            if (queue.remove(this)) {
              String advice = "nothing was appended, so it is safe to retry";
              fail(
                  this,
                  new NoLeaderException(
                      what.formatted(log.id(), "leader", timeout.toMillis(), advice)));
            } else {
              String advice = "raftlog keeps trying, so a retry may append the record twice";
              report(
                  this,
                  new AppendOutcomeUnknownException(
                      what.formatted(log.id(), "acknowledgement", timeout.toMillis(), advice)),
                  false);
            }
          });
    }
  }

  private final NodeLog log;
  private final Settings settings;
  private final WriteOrder order = WriteOrder.ofProducer(this);
  private final AtomicLong nextNumber = new AtomicLong();
  private final ReentrantLock lock = new ReentrantLock();
  private final CallQueue<Append> queue;
  private final List<Runnable> afterUnlock = new ArrayList<>();

  /** The only append whose future the thread that holds the lock may complete, or null. */
  private @Nullable Append own;

  private @Nullable Producer producer;
  private @Nullable CompletableFuture<Producer> registration;

  /** The number of appends that were passed to a producer and have not returned. */
  private int inFlight;

  /**
   * Whether the producer has stopped with an unknown outcome, which hides the cause. It is kept
   * until it rejects the next append, because that rejection tells whether it was fenced.
   */
  private boolean hasFailed;

  private long idNumber = 1;
  private boolean isIdTaken;
  private boolean isBackingOff;
  private boolean isClosed;

  ReopeningHandle(NodeLog log, Settings settings) {
    this.log = log;
    this.settings = settings;
    this.queue = new CallQueue<>(log.gate(), () -> update(null, () -> {}));
  }

  @Override
  public CompletableFuture<AppendResult> send(List<Message> messages) throws InterruptedException {
    return whenRoom(
        () -> {
          RaftLogException closure = settings.account().rejection();
          if (closure != null) {
            throw new Append(messages, Awaits.NOTHING).write.rejectByThrowing(closure);
          }
          return start(messages, Awaits.CAPACITY).future();
        });
  }

  @Override
  public CompletableFuture<AppendResult> append(List<Message> messages) {
    if (HandlerScope.current() != null) {
      try {
        return whenRoom(() -> start(messages, Awaits.CAPACITY).future());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    return start(messages, Awaits.NOTHING).future();
  }

  @Override
  public TimedAppend appendTimed(List<Message> messages) {
    return start(messages, Awaits.LEADER);
  }

  private CompletableFuture<AppendResult> whenRoom(Supplier<CompletableFuture<AppendResult>> call)
      throws InterruptedException {
    try {
      return log.whenRoom(call);
    } catch (IllegalStateException unableToWait) {
      // A future swallows the exceptions of its callbacks, so a close must report this record.
      new Write<>(settings.account(), log.id(), order).reject(unableToWait);
      throw unableToWait;
    }
  }

  private Append start(List<Message> messages, Awaits awaits) {
    Append append = new Append(messages, awaits);
    update(append, () -> admit(append));
    return append;
  }

  private void admit(Append append) {
    RuntimeException rejection = append.write.accept();
    BackpressureException full = rejection == null ? tryReserve(append) : null;
    if (full != null && append.awaits == Awaits.CAPACITY) {
      afterUnlock.add(() -> append.write.reject(full)); // The caller waits, and tries again.
    } else if (rejection != null || full != null) {
      fail(append, Objects.requireNonNullElse(rejection, full));
    } else {
      queue.add(append);
    }
  }

  private @Nullable BackpressureException tryReserve(Append append) {
    if (queue.size() + inFlight >= ProducerHandle.MAX_WINDOW) {
      return ProducerHandle.windowIsFull(id());
    }
    long bytes = append.messages.stream().mapToLong(StructuredBody::lengthOf).sum();
    // The messages are kept for the next producer, beside the log's own copy.
    long held =
        log.backend().heldBytes(bytes) + HeldBytes.MESSAGE.of(append.messages.size(), bytes);
    return append.write.tryCharge(log.backend().budget(), bytes, held);
  }

  /**
   * Applies a change under the lock, and starts the registration or the appends that have become
   * possible.
   *
   * @param caller the append that the current thread is making, whose future it may complete. The
   *     callbacks of other appends must not see this thread's trace and thread-local values
   */
  private void update(@Nullable Append caller, Runnable change) {
    List<Runnable> actions;
    // A handler's thread also passes the appends of other callers to the producer.
    WriteOwner scope = HandlerScope.replace(null);
    lock.lock();
    try {
      own = caller;
      change.run();
      advance();
    } finally {
      own = null;
      actions = List.copyOf(afterUnlock);
      afterUnlock.clear();
      lock.unlock();
      var unused = HandlerScope.replace(scope);
    }
    actions.forEach(Runnable::run);
  }

  private void advance() {
    if (isClosed) {
      dropProducer();
      failQueue(Objects.requireNonNull(settings.account().rejection()));
    }
    while (producer != null) {
      Append first = queue.first(this::fail);
      if (first == null) {
        return;
      }
      if (!trySend(producer, first)) {
        backOff();
        return;
      }
    }
    if (inFlight == 0 && registration == null && !isBackingOff && !queue.isEmpty()) {
      register();
    }
  }

  private void register() {
    if (isIdTaken) {
      isIdTaken = false;
      String taken = id();
      idNumber++;
      log.warn(
          "another client has taken the producer id %s, so this client continues as %s. Give each client on a host its own raftlog.client.id"
              .formatted(taken, id()));
    }
    registration = callOrFail(() -> log.producer(id()));
    whenComplete(registration, null, this::onRegistered);
  }

  private String id() {
    return idNumber == 1 ? settings.id() : settings.id() + "/" + idNumber;
  }

  private void onRegistered(Producer registered, @Nullable Throwable failure) {
    registration = null;
    if (failure == null) {
      // This class's writes already count these records.
      ((ProducerInternals) registered).markRecordsAsStored();
      ((ProducerInternals) registered).exemptFromBudget();
      producer = registered;
      hasFailed = false;
    } else if (Failure.of(failure).retry() == Failure.Retry.LATER
        && !(Failure.of(failure).cause() instanceof IllegalArgumentException)) {
      // An unknown log fails the appends instead, because its name may be wrong.
      backOff();
    } else {
      failQueue(failure);
    }
  }

  /** Passes a queued append to the producer, or fails it. Returns false if it must wait. */
  private boolean trySend(Producer current, Append append) {
    if (append.awaits == Awaits.LEADER && lacksLeader(log.status())) {
      return false;
    }
    CompletableFuture<AppendResult> outcome =
        callOrFail(() -> current.appendMessages(append.messages));
    Throwable rejection = CheckedFuture.failureOf(outcome);
    if (append.awaits == Awaits.CAPACITY && rejection instanceof BackpressureException) {
      return false;
    }
    queue.remove(append);
    boolean isAfterFailure = hasFailed;
    if (rejection != null) {
      onFailure(append, rejection, isAfterFailure);
      return true;
    }
    inFlight++;
    whenComplete(
        outcome,
        append,
        (result, failure) -> {
          inFlight--;
          if (failure == null) {
            append.isReported.set(true);
            complete(append, () -> append.write.succeed(result));
          } else {
            onFailure(append, failure, isAfterFailure);
          }
        });
    return true;
  }

  private static boolean lacksLeader(LogStatus status) {
    return status.isAlive() && status.leader().isEmpty();
  }

  private void onFailure(Append append, Throwable failure, boolean isAfterFailure) {
    boolean isUnknown = failure instanceof AppendOutcomeUnknownException;
    boolean hasStopped =
        failure instanceof RaftLogException
            && !(failure instanceof BackpressureException)
            && !isUnknown;
    boolean mustChangeId = settings.mayChangeId() && failure instanceof ProducerFencedException;
    hasFailed |= isUnknown;
    isIdTaken |= mustChangeId;
    if (hasStopped) {
      producer = null; // Its other appends in flight fail too.
    }
    if (mustChangeId
        || (isAfterFailure && hasStopped)
        || failure instanceof UnknownProducerException) {
      queue.add(append);
    } else {
      append.write.markFailed(failure);
      report(append, failure, !(failure instanceof OutOfMemoryError));
    }
  }

  private void backOff() {
    if (!isBackingOff) {
      isBackingOff = true;
      log.writes.sendLater(this, () -> update(null, () -> isBackingOff = false));
    }
  }

  /** Passes a call's outcome to a handler under the lock, on a thread that runs callbacks. */
  private <T> void whenComplete(
      CompletableFuture<T> call, @Nullable Append append, BiConsumer<T, @Nullable Throwable> then) {
    var unused =
        call.whenComplete(
            (value, failure) -> {
              Runnable task = () -> update(append, () -> then.accept(value, failure));
              if (lock.isHeldByCurrentThread()) {
                afterUnlock.add(() -> log.writes.complete(task));
              } else {
                task.run();
              }
            });
  }

  private static <T> CompletableFuture<T> callOrFail(Supplier<CompletableFuture<T>> call) {
    try {
      return call.get();
    } catch (RuntimeException | OutOfMemoryError e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void failQueue(Throwable failure) {
    queue.removeAll().forEach(append -> fail(append, failure));
  }

  /** Fails an append that the log has not seen. */
  private void fail(Append append, Throwable failure) {
    append.write.markFailed(failure);
    report(append, failure, false);
  }

  /** Reports a failure once, even if the append fails again after its caller's timeout. */
  private void report(Append append, Throwable failure, boolean isCountedByLog) {
    if (!append.isReported.getAndSet(true)) {
      complete(
          append,
          () -> {
            if (!isCountedByLog) {
              log.backend().reportFailedAppend(Failure.of(failure).cause());
            }
            settings.onFailure().accept(failure);
            append.write.completeAsFailed(failure);
          });
    }
  }

  private void complete(Append append, Runnable completion) {
    // A close returns only after it has reported the appends that it abandons.
    afterUnlock.add(
        append.equals(own) || isClosed ? completion : () -> log.writes.complete(completion));
  }

  private void dropProducer() {
    CompletableFuture<Producer> pending = registration;
    if (pending != null) {
      // The close of the node or client would wait for it.
      afterUnlock.add(() -> pending.cancel(false));
    }
    Producer dropped = producer;
    producer = null;
    if (dropped != null) {
      afterUnlock.add(() -> ProducerInternals.closeWithoutWaiting(dropped));
    }
  }

  @Override
  public void close() {
    update(null, () -> isClosed = true);
  }
}
