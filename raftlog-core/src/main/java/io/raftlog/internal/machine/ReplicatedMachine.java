package io.raftlog.internal.machine;

import io.raftlog.Answer;
import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.Consistency;
import io.raftlog.LogFailedException;
import io.raftlog.LogStatus;
import io.raftlog.NodeClosedException;
import io.raftlog.RaftLogException;
import io.raftlog.ReadOptions;
import io.raftlog.Replicated;
import io.raftlog.StaleReadException;
import io.raftlog.StateMachine;
import io.raftlog.StateMachineStoppedException;
import io.raftlog.StateOptions;
import io.raftlog.StateStatus;
import io.raftlog.internal.entry.RecordBodies;
import io.raftlog.internal.port.Completions;
import io.raftlog.internal.read.LogReader;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one state machine. Any thread calls the methods of {@link Replicated}. The machine's thread
 * calls {@link #doWork}, and owns all other state.
 *
 * @param <S> the application's state machine
 */
public final class ReplicatedMachine<S extends StateMachine> implements Replicated<S> {
  /** The part of the status that the machine's thread knows. */
  private record Published(
      StateStatus.Phase phase,
      long nextOffset,
      @Nullable Throwable failure,
      @Nullable String difference) {}

  private final MachineLog log;
  private final StateOptions options;
  private final Completions completions;
  private final Mailbox mailbox;
  private final Submissions submissions;
  private final Queries<S> queries;
  private final SnapshotWriter writer;
  private final Skips skips;
  private final Ticker ticker;
  private final MachineFeed<S> feed;

  /** The replica's status, at most a heartbeat interval old. */
  private LogStatus logStatus;

  private long statusNanos;

  /** The failure of calls while the machine is stopped. */
  private @Nullable StateMachineStoppedException stopped;

  private volatile Published published = new Published(StateStatus.Phase.RESTORING, 0, null, null);
  private boolean hasEnded;

  /** Attaches a machine to its replica, and begins to restore it. */
  public ReplicatedMachine(MachineLog log, Supplier<S> factory, StateOptions options) {
    this.log = log;
    this.options = options;
    completions = new Completions(log.callbacks);
    mailbox = new Mailbox(log);
    submissions = new Submissions(log, completions);
    queries = new Queries<>(log, completions);
    SignalSender signals = new SignalSender(log);
    writer = new SnapshotWriter(log, signals, completions);
    skips = new Skips(log, completions);
    ticker = new Ticker(log, signals);
    feed = new MachineFeed<>(log, factory, options, submissions, signals, writer, skips);
    logStatus = log.replica.status();
    statusNanos = log.ports.nowNanos();
    log.replica.machine().attach(log.ports::wakeUp);
    log.replica.tasks().wakeUp();
    feed.restore();
  }

  @Override
  public CompletableFuture<Answer> submit(byte[] command) {
    return submissions.submit(
        RecordBodies.copyOf(Objects.requireNonNull(command, "command must not be null")));
  }

  @Override
  public CompletableFuture<Answer> submit(String requestId, byte[] command) {
    Objects.requireNonNull(requestId, "request id must not be null");
    Objects.requireNonNull(command, "command must not be null");
    return submissions.submit(Request.encode(requestId, command, options));
  }

  @Override
  public <T> CompletableFuture<T> query(
      ReadOptions read, Function<? super S, ? extends T> question) {
    Objects.requireNonNull(question, "question must not be null");
    long now = log.ports.nowNanos();
    long deadline = now + LogReader.nanos(read.timeout());
    CompletableFuture<T> call = mailbox.newCall();
    Runnable late = () -> call.completeExceptionally(stale(read.timeout()));
    LongConsumer ask =
        atLeast ->
            post(new Queries.Query<>(call, atLeast, deadline, question, result -> true, late));
    if (read.consistency() == Consistency.LOCAL && read.maxStaleness() == null) {
      ask.accept(read.atLeast());
      return call;
    }
    var unused =
        log.replica
            .reader()
            .readEnd(read.withAtLeast(0), now)
            .whenComplete(
                (end, thrown) -> {
                  if (thrown == null) {
                    ask.accept(Math.max(read.atLeast(), end.endOffset()));
                  } else {
                    call.completeExceptionally(thrown);
                  }
                });
    return call;
  }

  private StaleReadException stale(Duration timeout) {
    return new StaleReadException(
        log.message(
            "this node's state has not caught up within "
                + timeout
                + "; ask again, here or on another node: "
                + status()),
        published.nextOffset());
  }

  @Override
  public <T> CompletableFuture<Optional<T>> await(
      Function<? super S, Optional<T>> question, Duration limit) {
    Objects.requireNonNull(question, "question must not be null");
    if (limit.isNegative()) {
      throw new IllegalArgumentException("limit must not be negative, is " + limit);
    }
    long deadline = log.ports.nowNanos() + LogReader.nanos(limit);
    CompletableFuture<Optional<T>> call = mailbox.newCall();
    post(
        new Queries.Query<S, Optional<T>>(
            call,
            0,
            deadline,
            question,
            Optional::isPresent,
            () -> call.complete(Optional.empty())));
    return call;
  }

  private <T> void post(Queries.Query<S, T> query) {
    mailbox.post(query, () -> queries.add(query));
  }

  @Override
  public CompletableFuture<Long> snapshot() {
    CompletableFuture<Long> call = mailbox.newCall();
    mailbox.post(call, () -> writer.request(call));
    return call;
  }

  @Override
  public CompletableFuture<Void> skip(long offset) {
    CompletableFuture<Void> call = mailbox.newCall();
    mailbox.post(
        call,
        () -> {
          MachineFeed.Failure failure = feed.failure();
          skips.request(
              offset, failure != null && failure.isOfCommand() && failure.offset() == offset, call);
        });
    return call;
  }

  @Override
  public StateStatus status() {
    Published last = published;
    return new StateStatus(
        last.phase(),
        last.nextOffset(),
        Math.max(0, log.endOffset() - last.nextOffset()),
        Math.max(0, log.snapshotOffset()),
        Optional.ofNullable(last.failure()).map(Throwable::getMessage),
        Optional.ofNullable(last.difference()));
  }

  /**
   * Whether the log's first machine cannot start before other members are started or updated. Any
   * thread.
   */
  public boolean waitsForMembers() {
    return log.snapshotOffset() == MachineLog.UNCLAIMED
        && !log.replica.machine().olderMembers().isEmpty();
  }

  @Override
  public void close() {
    close(closed());
  }

  /** Closes the machine; its calls fail with the cause. */
  public void close(RaftLogException cause) {
    log.close(cause);
    log.ports.awaitEnd();
  }

  private NodeClosedException closed() {
    return new NodeClosedException(
        log.message("the state machine is closed on this node; nothing was appended"));
  }

  /** Whether the machine is closed, and all calls have failed. Machine's thread. */
  public boolean hasEnded() {
    return hasEnded;
  }

  /**
   * Ends overdue queries while the machine's thread is stuck. Called at intervals by one other
   * thread.
   */
  public void watch() {
    mailbox.watch();
  }

  /** Runs one round. Returns the longest pause before the next, in nanoseconds. Never throws. */
  public long doWork() {
    try {
      RaftLogException closed = log.closed();
      long pauseNanos = 0;
      if (closed == null) {
        pauseNanos = work();
      } else {
        end(closed);
      }
      completions.flush();
      hasEnded = closed != null;
      return pauseNanos;
    } catch (Throwable e) {
      feed.discard(); // first: the state may have filled the heap
      feed.stop(new MachineFeed.Failure(feed.nextOffset(), e, false));
      return log.heartbeatNanos();
    }
  }

  private long work() {
    writer.work(log.ports.nowNanos());
    boolean hasMore = feed.work();
    long now = log.ports.nowNanos();
    if (!isReplicaAlive(now)) {
      return 0;
    }
    mailbox.run();
    showFailure(feed.failure());
    submissions.work(feed.nextOffset(), now);
    skips.work(feed.failure());
    MachineState<S> state = feed.readyState();
    long pause = queries.work(state == null ? null : state.machine(), feed.nextOffset(), now);
    if (state != null && !writer.isSaving()) {
      feed.beginDue(logStatus, now);
      if (feed.nextOffset() == log.endOffset()) {
        pause =
            Math.min(
                pause, ticker.work(state.wakeAt(), logStatus.role() == LogStatus.Role.LEADER, now));
      }
    }
    log.replica.machine().need(feed.neededOffset(), !queries.isEmpty());
    published = new Published(phase(), feed.nextOffset(), stopped, feed.difference());
    return hasMore ? 0 : Math.min(pause, log.heartbeatNanos());
  }

  /**
   * Closes the machine if its replica has ended. That may also be the cause of a failed restore.
   */
  private boolean isReplicaAlive(long nowNanos) {
    if (nowNanos - statusNanos >= log.heartbeatNanos() || feed.failure() != null) {
      statusNanos = nowNanos;
      logStatus = log.replica.status();
    }
    if (logStatus.failure().isPresent()) {
      log.close(
          new LogFailedException(
              RaftLogException.Fate.NOT_APPENDED,
              log.message("the replica has stopped: " + logStatus.failure().get()),
              null));
    } else if (!logStatus.isAlive()) {
      log.close(closed());
    }
    return log.closed() == null;
  }

  /** Fails all calls while there is a failure, and accepts calls again when it is gone. */
  private void showFailure(MachineFeed.@Nullable Failure failure) {
    if (failure == null && stopped != null) {
      stopped = null;
      submissions.acceptAgain();
    } else if (failure != null && stopped == null) {
      String text =
          "has stopped at offset "
              + failure.offset()
              + ": "
              + failure.cause()
              + ". Start it again when the cause is corrected"
              + (failure.isOfCommand()
                  ? ", or call Replicated.skip if the command stops all nodes"
                  : "");
      Function<RaftLogException.Fate, StateMachineStoppedException> exception =
          fate ->
              new StateMachineStoppedException(
                  log.message("the state machine " + text),
                  failure.offset(),
                  fate,
                  failure.cause());
      stopped = exception.apply(RaftLogException.Fate.NOT_APPENDED);
      submissions.refuse(stopped, exception.apply(RaftLogException.Fate.UNKNOWN));
      log.error(text, failure.cause());
    }
    if (stopped != null) {
      queries.failAll(stopped);
      writer.failCalls(stopped);
    }
  }

  private StateStatus.Phase phase() {
    if (feed.readyState() == null) {
      return stopped == null ? StateStatus.Phase.RESTORING : StateStatus.Phase.STOPPED;
    }
    return writer.isSaving() ? StateStatus.Phase.SAVING : StateStatus.Phase.RUNNING;
  }

  private void end(RaftLogException cause) {
    log.replica.machine().detach();
    feed.discard();
    RaftLogException unknown =
        new AppendOutcomeUnknownException(
            log.message(
                "the state machine was closed before it could answer. The call may take effect; a command with a request id can be repeated on another node"));
    submissions.refuse(cause, unknown);
    mailbox.failAll(completions, cause);
    queries.failAll(cause);
    writer.failCalls(cause);
    skips.failCalls(unknown);
    published =
        new Published(
            StateStatus.Phase.CLOSED,
            feed.nextOffset(),
            cause instanceof LogFailedException ? cause : stopped,
            feed.difference());
  }
}
