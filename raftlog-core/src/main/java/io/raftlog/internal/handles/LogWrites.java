package io.raftlog.internal.handles;

import io.raftlog.Answer;
import io.raftlog.AppendResult;
import io.raftlog.BackpressureException;
import io.raftlog.NodeId;
import io.raftlog.RaftLogException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.append.AppendCaller;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.internal.replica.read.LogReader;
import io.raftlog.internal.shared.NonBlockingThread;
import io.raftlog.internal.shared.Printable;
import io.raftlog.internal.shared.writes.CallBudget;
import io.raftlog.internal.shared.writes.WriteAccount;
import io.raftlog.internal.shared.writes.WriteOrder;
import io.raftlog.internal.shared.writes.Writes;
import io.raftlog.internal.support.AppendGate;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.GatedCalls;
import io.raftlog.internal.support.HeldBytes;
import io.raftlog.internal.support.TaskTimer;
import io.raftlog.internal.support.threads.SharedCallbacks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the writes of a log's producers and subscriptions to its backend. Thread-safe. */
final class LogWrites implements ProducerLog {
  private static final Logger LOG = LoggerFactory.getLogger(LogWrites.class);

  /** The backoff before a producer retries appends that were rejected, as for a full disk. */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final NodeId node;
  private final LogBackend log;
  private final AppendGate gate;
  final GatedCalls calls;
  private final Callbacks callbacks;
  private final TaskTimer timer;
  private final CapacityWaiters capacityWaiters;
  private final LongSupplier nonces;
  private final Duration closeTimeout;
  private final Writes writes;

  /** The producers and subscriptions that are in a backoff, each with the task that retries. */
  private final Map<Object, Runnable> retries = new ConcurrentHashMap<>();

  LogWrites(
      NodeId node,
      LogBackend log,
      AppendGate gate,
      Callbacks callbacks,
      TaskTimer timer,
      CapacityWaiters capacityWaiters,
      LongSupplier nonces,
      WriteAccount instance,
      Duration closeTimeout) {
    this.writes =
        new Writes(log.logId(), instance.newAccount("log " + log.logId()), capacityWaiters::await);
    this.closeTimeout = closeTimeout;
    this.node = node;
    this.log = log;
    this.gate = gate;
    this.calls = new GatedCalls(gate, callbacks);
    this.callbacks = callbacks;
    this.timer = timer;
    this.capacityWaiters = capacityWaiters;
    this.nonces = nonces;
  }

  @Override
  public void waitToClose(Supplier<@Nullable CompletableFuture<?>> nextDecision) {
    if (NonBlockingThread.isCurrent() && SharedCallbacks.isInCallback()) {
      return; // The application's executor runs this callback directly on the event loop.
    }
    long deadlineNanos = timer.nowNanos() + LogReader.nanos(closeTimeout);
    boolean isInterrupted = false;
    for (CompletableFuture<?> decision = nextDecision.get();
        decision != null && deadlineNanos - timer.nowNanos() > 0;
        decision = nextDecision.get()) {
      try {
        var unused = timer.awaitLock(decision, deadlineNanos - timer.nowNanos());
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public long nonce() {
    return nonces.getAsLong();
  }

  @Override
  public Writes writes() {
    return writes;
  }

  @Override
  public boolean isRemote() {
    return log.isRemote();
  }

  /** Logs a warning with the names of the node and the log. */
  void warn(String problem) {
    LOG.warn("node={} log={} {}", node, log.logId(), Printable.of(problem));
  }

  @Override
  public CapacityWaiters capacityWaiters() {
    return capacityWaiters;
  }

  @Override
  public CompletableFuture<ControlOutcome> append(ControlRun run) {
    return calls.pass(() -> log.append(run));
  }

  @Override
  public @Nullable RaftLogException tryAppend(
      ProducerId producer,
      long registration,
      long firstSequence,
      RecordBodies records,
      AppendCaller caller) {
    return log.tryAppend(producer, registration, firstSequence, records, caller);
  }

  @Override
  public void rejected(RuntimeException cause) {
    log.reportFailedAppend(cause);
  }

  @Override
  public void complete(Runnable task) {
    callbacks.execute(task);
  }

  @Override
  public void completeAll(List<Runnable> tasks) {
    callbacks.executeAll(tasks);
  }

  @Override
  public void sendLater(Object sender, Runnable send) {
    if (retries.putIfAbsent(sender, send) == null) {
      timer.execute(() -> sendNow(sender), RETRY_NANOS);
    }
  }

  private void sendNow(Object sender) {
    Runnable send = retries.remove(sender);
    if (send != null) {
      complete(send);
    }
  }

  @Override
  public AppendGate gate() {
    return gate;
  }

  @Override
  public LogBackend.Sizes sizes() {
    return log.sizes();
  }

  @Override
  public CallBudget.OfLog budget() {
    return log.budget();
  }

  @Override
  public long heldBytes(long bytes) {
    return log.heldBytes(bytes);
  }

  CompletableFuture<AppendResult> appendUnregistered(
      ProducerId producer, long firstSequence, RecordBodies records) {
    sizes().check(producer, firstSequence, records);
    long bytes = EntryDraft.bytesFor(producer, records);
    return start(
        WriteOrder.ofSequences(producer),
        bytes,
        log.heldBytes(bytes),
        () -> {
          if (calls.isClear()) {
            return log.append(producer, firstSequence, records);
          }
          RecordBodies copy = records.copy();
          return calls.hold(
              () -> log.append(producer, firstSequence, copy), log::reportFailedAppend);
        });
  }

  /** Makes the call that submits a state machine's command. */
  CompletableFuture<Answer> command(byte[] command, Supplier<CompletableFuture<Answer>> submit) {
    try {
      // Before the charge, so that a command that can never be sent does not wait for capacity.
      sizes().checkCommand(Objects.requireNonNull(command, "command must not be null"));
    } catch (RuntimeException e) {
      rejected(e);
      throw e;
    }
    return start(
        WriteOrder.UNKNOWN_KEY, command.length, HeldBytes.COMMAND.of(command.length), submit);
  }

  private <T> CompletableFuture<T> start(
      WriteOrder order, long bytes, long held, Supplier<CompletableFuture<T>> call) {
    return writes.start(
        order,
        write -> {
          BackpressureException full = write.tryCharge(log.budget(), bytes, held);
          if (full == null) {
            return call.get();
          }
          rejected(full);
          return CompletableFuture.failedFuture(full);
        });
  }

  /** Runs all pending retries without waiting for their backoff. */
  void sendAllNow() {
    retries.keySet().forEach(this::sendNow);
  }
}
