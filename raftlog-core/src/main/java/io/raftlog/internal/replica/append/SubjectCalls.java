package io.raftlog.internal.replica.append;

import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.Subject;
import io.raftlog.internal.replica.append.PendingAppend.Control;
import io.raftlog.internal.replica.append.PendingAppend.Records;
import io.raftlog.internal.replica.append.PendingAppend.State;
import io.raftlog.internal.replica.log.ReplicatedTables;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the pending calls of one subject in order, and finds out which of them are in the log.
 * Owned by the loop thread.
 *
 * <p>A producer's records get into the log in the order of their sequences, whatever the order of
 * the calls. So only calls up to the last sequence in the log are looked up, however many wait.
 * This matters because calls are looked up after each run of an entry, and where several producers
 * append at the same time there are as many runs as calls.
 */
final class SubjectCalls implements Iterable<PendingAppend> {
  /** Initial capacity of the queues: most subjects have one call at a time. */
  private static final int FEW = 1;

  private final Subject subject;
  private final ReplicatedTables committed;
  private final ArrayDeque<PendingAppend> calls = new ArrayDeque<>(FEW);

  /**
   * Calls not found yet that came in the order of their sequences. Ended calls are removed later.
   */
  private final ArrayDeque<Records> missing = new ArrayDeque<>(FEW);

  /** Calls not found yet that came out of that order. */
  private final PriorityQueue<Records> missingOutOfOrder =
      new PriorityQueue<>(FEW, Comparator.comparingLong(Records::lastSequence));

  private final List<Control> missingControls = new ArrayList<>();

  /** The registration in force when calls were last looked up. */
  private long registration;

  SubjectCalls(Subject subject, ReplicatedTables committed) {
    this.subject = subject;
    this.committed = committed;
    this.registration = registrationInForce();
  }

  void add(PendingAppend call) {
    calls.add(call);
    addMissing(call);
    if (call instanceof Records records && !records.isOf(registration)) {
      records.lookUp(committed); // it is fenced, whatever its sequence
    }
  }

  private void addMissing(PendingAppend call) {
    if (call instanceof Control control) {
      missingControls.add(control);
    } else if (call instanceof Records records) {
      Records before = missing.peekLast();
      boolean inOrder = before == null || before.lastSequence() < records.lastSequence();
      (inOrder ? missing : missingOutOfOrder).add(records);
    }
  }

  boolean isEmpty() {
    return calls.isEmpty();
  }

  @Nullable PendingAppend first() {
    return calls.peek();
  }

  @Override
  public Iterator<PendingAppend> iterator() {
    return calls.iterator();
  }

  Iterator<PendingAppend> newestFirst() {
    return calls.descendingIterator();
  }

  void remove(PendingAppend call) {
    calls.remove(call);
    if (call instanceof Control control) {
      missingControls.remove(control);
    }
  }

  /**
   * Looks up all calls that are in the log by now, and keeps their results. It cannot wait for the
   * leader's answer. If the producer is evicted before that, the append would be sent and appended
   * again; if it is registered anew, the append would count as fenced.
   */
  void find() {
    missingControls.removeIf(this::isFound);
    long inForce = registrationInForce();
    if (registration != inForce) {
      registration = inForce;
      findAmongAll();
    } else if (subject instanceof ProducerId producer) {
      long last = committed.producers().lastSequence(producer);
      findUpTo(last, missing);
      findUpTo(last, missingOutOfOrder);
    }
  }

  private long registrationInForce() {
    return subject instanceof ProducerId producer
        ? committed.producers().registration(producer)
        : 0;
  }

  /** Looks up all calls, since after a new registration the sequence alone does not decide. */
  private void findAmongAll() {
    missing.clear();
    missingOutOfOrder.clear();
    for (PendingAppend call : calls) {
      if (call instanceof Records && !isFound(call)) {
        addMissing(call);
      }
    }
  }

  /**
   * Looks up the calls up to a sequence. One that is not found is of another registration, and is
   * looked up again when the registration in force changes.
   */
  private void findUpTo(long lastSequence, Queue<Records> records) {
    Records next = records.peek();
    while (next != null && (next.state() == State.ENDED || next.lastSequence() <= lastSequence)) {
      records.remove().lookUp(committed);
      next = records.peek();
    }
  }

  private boolean isFound(PendingAppend call) {
    call.lookUp(committed);
    return !call.isMissing();
  }
}
