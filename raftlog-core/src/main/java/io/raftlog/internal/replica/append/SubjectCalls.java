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
 * Keeps the pending calls of one producer or subscription in order, and detects which of them are
 * in the log. Owned by the loop thread.
 *
 * <p>A producer's records enter the log in sequence order, regardless of call order. Only the calls
 * up to the log's last sequence therefore need a lookup, however many are waiting. This matters
 * because lookups happen each time a group of consecutive records of this producer is applied, and
 * when concurrent producers interleave, every call forms its own group.
 */
final class SubjectCalls implements Iterable<PendingAppend> {
  /**
   * Initial capacity of the queues: most producers and subscriptions have only one pending call at
   * a time.
   */
  private static final int FEW = 1;

  private final Subject subject;
  private final ReplicatedTables committed;
  private final ArrayDeque<PendingAppend> calls = new ArrayDeque<>(FEW);

  /**
   * Pending appends that arrived in sequence order and have not yet been seen in the log. Ended
   * appends are removed lazily.
   */
  private final ArrayDeque<Records> missing = new ArrayDeque<>(FEW);

  /** Pending appends that arrived out of sequence order and have not yet been seen in the log. */
  private final PriorityQueue<Records> missingOutOfOrder =
      new PriorityQueue<>(FEW, Comparator.comparingLong(Records::lastSequence));

  private final List<Control> missingControls = new ArrayList<>();

  /**
   * The producer's registration, which acts like a producer epoch, at the time of the last lookup.
   */
  private long registration;

  SubjectCalls(Subject subject, ReplicatedTables committed) {
    this.subject = subject;
    this.committed = committed;
    this.registration = currentRegistration();
  }

  void add(PendingAppend call) {
    calls.add(call);
    addMissing(call);
    if (call instanceof Records records && !records.isOf(registration)) {
      // An append under an old registration is fenced, regardless of its sequence.
      records.lookUp(committed);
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
   * Looks up all calls that are now in the log, and stores their results. This cannot wait for the
   * leader's response. If the producer were evicted in the meantime, the append would be resent and
   * duplicated; if it were registered again, the append would count as fenced.
   */
  void find() {
    missingControls.removeIf(this::isFound);
    long current = currentRegistration();
    if (registration != current) {
      registration = current;
      findAmongAll();
    } else if (subject instanceof ProducerId producer) {
      long last = committed.producers().lastSequence(producer);
      findUpTo(last, missing);
      findUpTo(last, missingOutOfOrder);
    }
  }

  private long currentRegistration() {
    return subject instanceof ProducerId producer
        ? committed.producers().registration(producer)
        : 0;
  }

  /**
   * Looks up all pending appends. This is needed after the producer's registration has changed,
   * because an append may then be fenced regardless of its sequence number.
   */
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
   * Looks up the calls up to a sequence number. A call that is not found belongs to another
   * registration, and is looked up again when the current registration changes.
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
