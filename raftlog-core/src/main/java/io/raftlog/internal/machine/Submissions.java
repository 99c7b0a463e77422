package io.raftlog.internal.machine;

import io.raftlog.Answer;
import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.AppendResult;
import io.raftlog.BackpressureException;
import io.raftlog.LogRecord;
import io.raftlog.NoLeaderException;
import io.raftlog.RaftLogException;
import io.raftlog.SequenceGapException;
import io.raftlog.UnknownProducerException;
import io.raftlog.internal.entry.ProducerId;
import io.raftlog.internal.entry.RecordBodies;
import io.raftlog.internal.port.Completions;
import io.raftlog.internal.port.Futures;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Appends this node's commands, and finds the submitter of each applied one. Any thread submits;
 * the other methods belong to the machine's thread.
 *
 * <p>Commands are numbered under a producer id that was never used. When one fails, those behind it
 * cannot get into the log without it. So they share its fate, and a new id is taken.
 */
final class Submissions {
  /** A command without an answer. */
  private static final class Submission {
    final RecordBodies command;
    final CompletableFuture<Answer> answer = new CompletableFuture<>();
    long sequence;

    /** Null until the log is claimed; then {@link #deadlineNanos} applies. */
    @Nullable CompletableFuture<AppendResult> append;

    long deadlineNanos;

    Submission(RecordBodies command) {
      this.command = command;
    }
  }

  private final MachineLog log;
  private final Completions completions;

  /** The submissions that the machine's thread has collected, in order. */
  private final ArrayDeque<Submission> waiting = new ArrayDeque<>();

  private long releasedBytes;
  private int releasedCount;

  /** Guards the fields below. */
  private final ReentrantLock lock = new ReentrantLock();

  private final List<Submission> added = new ArrayList<>();
  private long bytes;
  private int count;
  private long nextSequence;
  private String producerName = "";

  /** Null until the log is claimed: before that, a retention could trim a command. */
  private @Nullable ProducerId producer;

  private @Nullable RuntimeException refusal;

  Submissions(MachineLog log, Completions completions) {
    this.log = log;
    this.completions = completions;
  }

  CompletableFuture<Answer> submit(RecordBodies command) {
    int length = command.longest();
    if (length > log.maxCommandBytes) {
      throw new IllegalArgumentException(
          "the command, with its request id, has "
              + length
              + " bytes, maxPayloadBytes is "
              + log.maxCommandBytes);
    }
    Submission submission = new Submission(command);
    lock.lock();
    try {
      Throwable refused = refusal == null ? tryAdd(submission, length) : refusal;
      return refused == null ? submission.answer : CompletableFuture.failedFuture(refused);
    } finally {
      lock.unlock();
    }
  }

  /** Returns why a command is refused, or null. */
  private @Nullable Throwable tryAdd(Submission submission, int length) {
    if (count >= log.config.maxInFlightAppends()
        || bytes + length > log.config.maxInFlightBytes()) {
      return new BackpressureException(
          log.message(
              count
                  + " commands of "
                  + bytes
                  + " bytes have no answer yet; nothing was appended, retry when some have completed"));
    }
    if (producer == null) {
      submission.deadlineNanos = log.ports.nowNanos() + log.config.appendTimeoutNanos();
    } else {
      submission.append =
          log.replica.appends().append(producer, 0, nextSequence, submission.command);
      if (Futures.failureOf(submission.append) instanceof BackpressureException full) {
        return full;
      }
      submission.sequence = nextSequence++;
    }
    added.add(submission);
    bytes += length;
    count++;
    return null;
  }

  /**
   * Takes over the new submissions, and frees the room of the finished ones. To be called before an
   * entry is applied.
   */
  void collect() {
    lock.lock();
    try {
      waiting.addAll(added);
      added.clear();
      bytes -= releasedBytes;
      count -= releasedCount;
      releasedBytes = 0;
      releasedCount = 0;
    } finally {
      lock.unlock();
    }
  }

  /** Answers a command if this node has submitted it. */
  void applied(LogRecord command, Outcome outcome) {
    if (!command.producerId().equals(producerName)) {
      return;
    }
    while (!waiting.isEmpty() && waiting.element().sequence <= command.sequence()) {
      Submission first = removeFirst();
      if (first.sequence == command.sequence()) {
        completions.add(() -> outcome.complete(first.answer));
      } else {
        completions.fail(first.answer, covered());
      }
    }
  }

  private Submission removeFirst() {
    Submission first = waiting.remove();
    releasedBytes += first.command.longest();
    releasedCount++;
    return first;
  }

  private RaftLogException covered() {
    return new AppendOutcomeUnknownException(
        log.message(
            "the command is in the log, but this node has continued from a later snapshot and does not know the answer; a command with a request id can be repeated"));
  }

  /** Handles the commands that will get no answer from the records at and after an offset. */
  void work(long nextOffset, long nowNanos) {
    if (producer == null && log.snapshotOffset() != MachineLog.UNCLAIMED) {
      restart(null);
    }
    collect();
    while (!waiting.isEmpty()) {
      CompletableFuture<AppendResult> append = waiting.element().append;
      if (append == null && nowNanos - waiting.element().deadlineNanos >= 0) {
        completions.fail(
            removeFirst().answer,
            new NoLeaderException(
                log.message(
                    "the first start of a state machine needs all members, in a version that has state machines; nothing was appended")));
      } else if (append == null || !append.isDone()) {
        break;
      } else if (append.isCompletedExceptionally()) {
        Throwable cause = Futures.failureOf(append);
        boolean isForgotten =
            cause instanceof UnknownProducerException || cause instanceof SequenceGapException;
        restart(isForgotten ? null : cause);
      } else if (append.join().offset() < nextOffset) {
        completions.fail(removeFirst().answer, covered());
      } else {
        break;
      }
    }
    collect();
  }

  /**
   * Takes a new producer id. Fails all waiting commands, or without a failure appends them under
   * that id.
   */
  private void restart(@Nullable Throwable failure) {
    lock.lock();
    try {
      collect();
      List<Submission> all = List.copyOf(waiting);
      waiting.clear();
      bytes = 0;
      count = 0;
      if (log.snapshotOffset() != MachineLog.UNCLAIMED) {
        producerName = log.newProducerName();
        producer = ProducerId.of(producerName);
        nextSequence = 0;
      }
      for (Submission submission : all) {
        Throwable cause =
            failure == null ? tryAdd(submission, submission.command.longest()) : failure;
        if (cause != null) {
          completions.add(() -> submission.answer.completeExceptionally(cause));
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** Refuses new commands, and fails those that wait. */
  void refuse(RuntimeException notAppended, RuntimeException maybeAppended) {
    setRefusal(notAppended);
    restart(producer == null ? notAppended : maybeAppended);
  }

  void acceptAgain() {
    setRefusal(null);
  }

  private void setRefusal(@Nullable RuntimeException cause) {
    lock.lock();
    try {
      refusal = cause;
    } finally {
      lock.unlock();
    }
  }
}
