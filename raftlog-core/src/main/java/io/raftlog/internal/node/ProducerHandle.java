package io.raftlog.internal.node;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.AppendResult;
import io.raftlog.BackpressureException;
import io.raftlog.LogFailedException;
import io.raftlog.Message;
import io.raftlog.NoLeaderException;
import io.raftlog.NodeClosedException;
import io.raftlog.Producer;
import io.raftlog.RaftLogException;
import io.raftlog.SequenceGapException;
import io.raftlog.SequenceReusedException;
import io.raftlog.internal.entry.ControlRun;
import io.raftlog.internal.entry.EntryDraft;
import io.raftlog.internal.entry.ProducerId;
import io.raftlog.internal.entry.RecordBodies;
import io.raftlog.internal.log.ControlOutcome;
import io.raftlog.internal.port.Futures;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements a registered producer. It numbers the appends, and sends those again, in order, that
 * have no outcome within the append timeout; until then the replica takes care of them. Guarded by
 * its lock, except futures, which complete outside of it.
 */
final class ProducerHandle implements Producer {
  /** Most appends of one producer without an outcome. */
  static final int MAX_WINDOW = 16_384;

  private final ProducerLog log;
  private final ProducerId producer;
  private final long registration;
  private final ReentrantLock lock = new ReentrantLock();
  private final Room room;

  /** Appends without an outcome, in order. */
  private final ArrayDeque<Unsettled> window = new ArrayDeque<>();

  /** How many of them wait to be sent. While there are any, new appends queue up behind them. */
  private int waiting;

  /** Bytes of all appends in the window. */
  private long windowBytes;

  private long nextSequence;
  private long lastSequence;
  private long lastOffset;

  /** Why it can append no more; null while it can. */
  private volatile @Nullable RaftLogException ended;

  /** One append without an outcome. */
  private static final class Unsettled {
    final long sequence;
    final RecordBodies records;
    final long bytes;
    final CompletableFuture<AppendResult> future = new CompletableFuture<>();
    boolean underWay;

    /** The last sequence that was known to be in the log when this append was sent. */
    long provenWhenSent;

    /** Whether an earlier attempt may have got it into the log. */
    boolean doubtful;

    Unsettled(long sequence, RecordBodies records, long bytes) {
      this.sequence = sequence;
      this.records = records;
      this.bytes = bytes;
    }

    long lastSequence() {
      return sequence + records.count() - 1;
    }
  }

  private record Attempt(Unsettled append, CompletableFuture<AppendResult> outcome) {}

  private ProducerHandle(ProducerLog log, ProducerId producer, ControlOutcome registered) {
    this.log = log;
    this.producer = producer;
    this.registration = registered.inForce();
    this.nextSequence = registered.next();
    this.lastSequence = registered.next() - 1;
    this.lastOffset = registered.lastOffset();
    this.room = log.room().anotherLine();
  }

  /** Registers a producer, and replaces the registration in force. */
  static CompletableFuture<Producer> register(ProducerLog log, ProducerId producer) {
    long nonce = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    return register(log, producer, 0, nonce);
  }

  /**
   * Tries again when another registration has come first. That may happen each time, but then the
   * other client has made progress.
   */
  private static CompletableFuture<Producer> register(
      ProducerLog log, ProducerId producer, long replaces, long nonce) {
    return Futures.unwrapped(
        log.append(new ControlRun.Registration(producer, replaces, nonce))
            .thenCompose(
                outcome ->
                    outcome.isDone()
                        ? CompletableFuture.completedFuture(
                            new ProducerHandle(log, producer, outcome))
                        : register(log, producer, outcome.inForce(), nonce)));
  }

  @Override
  public String id() {
    return producer.toString();
  }

  @Override
  public CompletableFuture<AppendResult> append(byte[] payload) {
    return append(RecordBodies.copyOf(Objects.requireNonNull(payload, "payload must not be null")));
  }

  @Override
  public CompletableFuture<AppendResult> append(List<byte[]> payloads) {
    return append(RecordBodies.copyOf(payloads));
  }

  @Override
  public CompletableFuture<AppendResult> append(Message message) {
    return appendMessages(List.of(message));
  }

  @Override
  public CompletableFuture<AppendResult> appendMessages(List<Message> messages) {
    return append(RecordBodies.ofMessages(messages));
  }

  /** Appends records that only this producer holds: they may have to be sent again, unchanged. */
  private CompletableFuture<AppendResult> append(RecordBodies own) {
    Attempt attempt;
    lock.lock();
    try {
      if (ended != null) {
        return refuse(ended);
      }
      long bytes = EntryDraft.bytesFor(producer, own);
      long mostBytes = waiting > 0 ? log.maxWaitingBytes() : log.maxInFlightBytes();
      if (window.size() >= MAX_WINDOW || (!window.isEmpty() && windowBytes + bytes > mostBytes)) {
        return refuse(windowIsFull());
      }
      Unsettled append = new Unsettled(nextSequence, own, bytes);
      if (waiting > 0) {
        log.checkLimits(producer, nextSequence, own);
        waiting++;
        attempt = null;
      } else {
        attempt = send(append);
        if (Futures.isRefused(attempt.outcome())) {
          return attempt.outcome();
        }
      }
      nextSequence = append.lastSequence() + 1;
      window.add(append);
      windowBytes += bytes;
      if (attempt == null) {
        return append.future;
      }
    } finally {
      lock.unlock();
    }
    follow(attempt);
    return attempt.append().future;
  }

  @Override
  public <T> CompletableFuture<T> whenRoom(Supplier<CompletableFuture<T>> call)
      throws InterruptedException {
    return room.await(call);
  }

  private CompletableFuture<AppendResult> refuse(RaftLogException cause) {
    log.refused(cause);
    return CompletableFuture.failedFuture(cause);
  }

  private BackpressureException windowIsFull() {
    return new BackpressureException(
        "producer \""
            + producer
            + "\": "
            + window.size()
            + " appends of "
            + windowBytes
            + " bytes have no outcome yet; nothing was appended, retry when some have completed");
  }

  private Attempt send(Unsettled append) {
    append.underWay = true;
    append.provenWhenSent = lastSequence;
    return new Attempt(append, log.append(producer, registration, append.sequence, append.records));
  }

  private @Nullable Attempt sendIfThereIsMemory(Unsettled append) {
    try {
      return send(append);
    } catch (OutOfMemoryError e) {
      return null;
    }
  }

  private void follow(Attempt attempt) {
    if (attempt.outcome().isDone()) {
      // Not on this caller's thread, which would also run the callbacks of other appends.
      log.complete(() -> settle(attempt));
    } else {
      settle(attempt);
    }
  }

  /** Handles the outcome of an attempt when it comes. */
  private void settle(Attempt attempt) {
    var unused =
        attempt
            .outcome()
            .whenComplete(
                (result, thrown) -> {
                  if (thrown == null) {
                    succeeded(attempt.append(), result);
                  } else {
                    failed(attempt.append(), Futures.cause(thrown));
                  }
                });
  }

  private void succeeded(Unsettled append, AppendResult result) {
    lock.lock();
    try {
      remove(append);
      if (append.lastSequence() > lastSequence) {
        lastSequence = append.lastSequence();
        boolean known = result.offset() >= 0;
        lastOffset = known ? result.offset() + append.records.count() - 1 : -1;
      }
    } finally {
      lock.unlock();
    }
    log.room().freed();
    try {
      sendWaiting(); // a callback of this append may wait for those
    } finally {
      append.future.complete(result);
    }
  }

  /** Sends an append again if its failure allows that. Any other failure ends this producer. */
  private void failed(Unsettled append, Throwable thrown) {
    boolean again = false;
    Throwable told = thrown;
    lock.lock();
    try {
      append.underWay = false;
      append.doubtful |= thrown instanceof AppendOutcomeUnknownException;
      boolean repeatable =
          thrown instanceof NoLeaderException
              || thrown instanceof AppendOutcomeUnknownException
              || (thrown instanceof SequenceGapException && wasBehindAnother(append));
      if (repeatable && ended == null) {
        waiting++;
        again = true;
      } else {
        told =
            thrown instanceof SequenceReusedException // the log has something else in its place
                ? thrown
                : verdict(append, repeatable && ended != null ? ended : thrown);
        remove(append);
      }
    } finally {
      lock.unlock();
    }
    if (again) {
      sendWaiting();
      return;
    }
    log.room().freed();
    // First, so that a callback of this append cannot append more.
    end(reasonForOthers(thrown));
    append.future.completeExceptionally(told);
  }

  /**
   * The failure for appends that were never sent because another one has failed: they are
   * definitely not in the log.
   */
  static RaftLogException reasonForOthers(Throwable thrown) {
    return thrown instanceof RaftLogException known
            && known.fate() == RaftLogException.Fate.NOT_APPENDED
        ? known
        : new LogFailedException(
            RaftLogException.Fate.NOT_APPENDED, String.valueOf(thrown.getMessage()), thrown);
  }

  /**
   * Whether other appends were on their way before this one when it was sent. Then a gap is normal,
   * and the append is sent again. The present state and the sequence that the leader expected do
   * not matter: the refusal may be older than what is known here by now.
   */
  private static boolean wasBehindAnother(Unsettled append) {
    return append.sequence > append.provenWhenSent + 1;
  }

  /**
   * Sends the appends that are not under way, in order. If one is refused for want of room or
   * memory, it and those behind it are sent later.
   */
  void sendWaiting() {
    List<Attempt> attempts = new ArrayList<>();
    lock.lock();
    try {
      if (waiting == 0 || ended != null) {
        return;
      }
      for (Unsettled append : window) {
        if (!append.underWay) {
          Attempt attempt = sendIfThereIsMemory(append);
          if (attempt == null || Futures.isRefused(attempt.outcome())) {
            append.underWay = false;
            log.sendLater(this);
            break;
          }
          waiting--;
          attempts.add(attempt);
        }
      }
    } finally {
      lock.unlock();
    }
    attempts.forEach(this::follow);
  }

  /**
   * Ends this producer: fails the appends that are not under way. Those under way get their own
   * outcome.
   */
  private void end(RaftLogException cause) {
    List<Unsettled> given = new ArrayList<>();
    RaftLogException first;
    lock.lock();
    try {
      first = ended == null ? cause : ended;
      ended = first;
      for (Unsettled append : window) {
        if (!append.underWay) {
          given.add(append);
        }
      }
      given.forEach(this::remove);
      waiting = 0;
    } finally {
      lock.unlock();
    }
    if (!given.isEmpty()) {
      log.completeAll(
          given.stream()
              .<Runnable>map(
                  append -> () -> append.future.completeExceptionally(verdict(append, first)))
              .toList());
    }
  }

  /**
   * The failure of an append that will not be sent again. It says so if an earlier attempt may have
   * got the append into the log, whatever happened to later attempts.
   */
  private Throwable verdict(Unsettled append, Throwable cause) {
    return append.doubtful
        ? new AppendOutcomeUnknownException(
            "producer \""
                + producer
                + "\" sequence "
                + append.sequence
                + " may be in the log, and will not be tried again: "
                + cause.getMessage())
        : cause;
  }

  private void remove(Unsettled append) {
    window.remove(append);
    windowBytes -= append.bytes;
  }

  @Override
  public long lastSequence() {
    lock.lock();
    try {
      return lastSequence;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long lastOffset() {
    lock.lock();
    try {
      return lastOffset;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public CompletableFuture<Void> flush() {
    lock.lock();
    try {
      CompletableFuture<?>[] unsettled =
          window.stream().map(append -> append.future).toArray(CompletableFuture[]::new);
      return Futures.unwrapped(CompletableFuture.allOf(unsettled));
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    end(
        new NodeClosedException(
            "producer \"" + producer + "\" was closed by its owner; nothing was appended"));
  }
}
