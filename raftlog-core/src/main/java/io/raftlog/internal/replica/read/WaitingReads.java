package io.raftlog.internal.replica.read;

import io.raftlog.RaftLogException;
import io.raftlog.internal.replica.append.AppendFailures;
import io.raftlog.internal.replica.log.CommittedRange;
import io.raftlog.internal.replica.log.LogApplier;
import io.raftlog.internal.replica.log.TailCache;
import io.raftlog.internal.replica.port.LoopTasks;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.replica.port.ReplicaPorts;
import io.raftlog.internal.support.Completions;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Holds every read that was called on this node and has to wait: for a leader's confirmation in
 * {@link ReadRounds}, or here for the log to grow. Owned by the loop thread, except {@link
 * #reader}; bounded by {@link LogReader}.
 *
 * <p>A read that waits for the log to grow costs nothing: no timer, no message, no round of the
 * loop. Reads that wait for the same end offset complete together, when the log has reached it.
 */
public final class WaitingReads {
  /** The time that a subscriber may take between two reads, and still count as waiting. */
  private static final long NEXT_READ_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final AppendFailures failures;
  private final LogApplier applier;
  private final Completions completions;
  private final ReadRounds rounds;
  private final CommittedRecords records;
  private final LogReader reader;
  private final Runnable wakeUp;
  private final LoopTasks loop;
  private final TreeMap<Long, ReadGroup> byAwaitedEnd = new TreeMap<>();
  private final ReadDeadlines due = new ReadDeadlines();
  private boolean hasTailed;
  private long tailedNanos;

  public WaitingReads(
      ReplicaConfig config,
      ReplicaPorts ports,
      LogApplier applier,
      TailCache cache,
      LoopTasks loop,
      ReadRounds rounds,
      Completions completions,
      AppendFailures failures) {
    this.failures = failures;
    this.applier = applier;
    this.rounds = rounds;
    this.completions = completions;
    this.loop = loop;
    this.wakeUp = ports.wakeUp();
    this.records = new CommittedRecords(config, cache, applier, ports, loop);
    this.reader = new LogReader(config, records, rounds, this);
  }

  /** Accepts the callers' reads; any thread. */
  public LogReader reader() {
    return reader;
  }

  /** Queues a read to wait for its condition; any thread. */
  void add(WaitingRead read) {
    loop.always().execute(() -> enter(read));
  }

  private void enter(WaitingRead read) {
    RaftLogException cause = records.closed();
    if (cause != null) {
      completions.fail(read.future, cause);
      return;
    }
    CommittedRange view = applier.view();
    if (read.needsConfirmation()) {
      rounds.add(read);
    } else if (read.awaitedEnd <= view.endOffset()) {
      completions.complete(read.future, view);
      return;
    } else {
      byAwaitedEnd.computeIfAbsent(read.awaitedEnd, end -> new ReadGroup()).add(read);
    }
    due.add(read);
  }

  /** Removes a read whose caller has completed its future; any thread. */
  void abandon(WaitingRead read) {
    loop.execute(
        () -> {
          if (!read.isOver()) {
            leave(read);
            due.ended(1);
          }
        });
  }

  private void leave(WaitingRead read) {
    ReadGroup group = read.group;
    if (group == null) {
      return;
    }
    group.remove(read);
    if (!read.needsConfirmation() && group.isEmpty()) {
      byAwaitedEnd.remove(read.awaitedEnd);
    }
  }

  /**
   * Ends the reads whose deadline has passed, and asks for confirmations. To be called before the
   * core's effects are taken.
   */
  public void ask(long nowNanos) {
    for (WaitingRead read = due.pollDue(nowNanos); read != null; read = due.pollDue(nowNanos)) {
      leave(read);
      if (read.needsConfirmation()) {
        completions.fail(read.future, failures.notConfirmed(applier.membership() != null));
      } else {
        completions.complete(read.future, applier.view());
      }
    }
    rounds.ask(nowNanos);
  }

  /**
   * Completes the wait of reads that may read now. To be called after the core's effects were
   * carried out.
   */
  public void settle() {
    CommittedRange view = applier.view();
    // Do not complete confirmed reads while a snapshot is being restored. Their callers go on to
    // use the tables, which are outdated until the restore has finished.
    int told = applier.isRestoring() ? 0 : rounds.settle(applier.appliedIndex(), view);
    while (!byAwaitedEnd.isEmpty() && byAwaitedEnd.firstKey() <= view.endOffset()) {
      Map.Entry<Long, ReadGroup> reached = byAwaitedEnd.pollFirstEntry();
      told += reached.getValue().size();
      reached.getValue().tell(view, completions);
    }
    if (told > 0) {
      due.ended(told);
    }
    if (rounds.mayAsk()) {
      wakeUp.run();
    }
  }

  /** Whether no read is waiting for new records or for a leader's confirmation. */
  public boolean isEmpty() {
    return byAwaitedEnd.isEmpty() && rounds.isEmpty();
  }

  /**
   * Whether a read waits for a commit, or a subscriber is between two reads. If not, the leader may
   * delay sending entries to this node.
   */
  public boolean awaitsCommits(long nowNanos) {
    if (!byAwaitedEnd.isEmpty()) {
      hasTailed = true;
      tailedNanos = nowNanos;
    }
    return !rounds.isEmpty() || (hasTailed && nowNanos - tailedNanos < NEXT_READ_NANOS);
  }

  public boolean awaitsConfirmation() {
    return !rounds.isEmpty();
  }

  /** The next read deadline or read-index retry, or the given time if that is earlier. */
  public long nextDeadlineNanos(long otherwiseNanos) {
    long next = rounds.nextDeadlineNanos(otherwiseNanos);
    Long first = due.nextNanos();
    return first != null && first - next < 0 ? first : next;
  }

  /** Rejects all reads from now on, and fails those that wait. */
  public void close(RaftLogException cause) {
    rounds.failAll(cause);
    byAwaitedEnd.values().forEach(group -> group.fail(cause, completions));
    byAwaitedEnd.clear();
    for (WaitingRead left = due.first(); left != null; left = due.first()) {
      completions.fail(left.future, cause); // The read was moving from one group to another.
      due.remove(left);
    }
    records.close(cause);
  }
}
