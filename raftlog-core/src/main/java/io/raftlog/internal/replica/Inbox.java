package io.raftlog.internal.replica;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.ForwardResponse;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.replica.port.ReplicaConfig;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Queues tasks and received messages for a replica's loop. Any thread may add to the queue, and the
 * loop thread runs the tasks. When the queued messages reach a byte limit, further messages are
 * dropped, as if the network had lost them.
 *
 * <p>There are two queues. Messages with a body are slow to handle, and go to the <i>bulk</i>
 * queue. Messages without a body go to the <i>urgent</i> queue, which runs first. Otherwise the
 * followers' responses could wait behind large messages until the leader considers the followers
 * unreachable. Append requests and snapshot requests go to the bulk queue even without a body, so
 * that they stay in order. For example, a heartbeat that overtook earlier entries would be
 * rejected.
 */
final class Inbox implements Executor {
  /** The maximum bytes of messages that wait for the loop: 128 MiB, four of the largest frames. */
  static final long MAX_BYTES = 128L << 20;

  /**
   * The maximum number of urgent tasks per <i>round</i>, which is one iteration of the event loop.
   * Without a limit, other threads could add tasks fast enough to keep a round from ending.
   */
  static final int MAX_TASKS_PER_ROUND = 4096;

  /**
   * The estimated heap size of a message without its body, in bytes. The same amount is added for
   * each duplicate or rejected append that a {@link ForwardResponse} lists.
   */
  private static final int MESSAGE_BYTES = 256;

  /** A task, and the size of its message, which counts against {@link #MAX_BYTES}. */
  private record Queued(Runnable task, long bytes) {}

  private final Runnable wakeUp;
  private final Queue<Queued> urgent = new ConcurrentLinkedQueue<>();

  /**
   * Messages with a body, all append and snapshot requests, and disconnect events, which must not
   * overtake those messages.
   */
  private final Queue<Queued> bulk = new ConcurrentLinkedQueue<>();

  private final AtomicLong bytes = new AtomicLong();

  /** Peers for which a disconnect event is already queued, so that it is not queued twice. */
  private final Set<NodeId> queuedDisconnects = ConcurrentHashMap.newKeySet();

  Inbox(Runnable wakeUp) {
    this.wakeUp = wakeUp;
  }

  /**
   * Runs the tasks of one round. If tasks remain when the round reaches its limits, wakes the loop
   * for another round. Loop thread only.
   */
  void runRound() {
    int tasksLeft = MAX_TASKS_PER_ROUND;
    long bytesLeft = ReplicaConfig.MAX_ROUND_BYTES;
    while (true) {
      if (tasksLeft > 0 && !urgent.isEmpty()) {
        tasksLeft--;
        runFirst(urgent);
      } else if (bytesLeft > 0 && !bulk.isEmpty()) {
        bytesLeft -= Math.max(MESSAGE_BYTES, bulk.element().bytes());
        runFirst(bulk);
      } else {
        break;
      }
    }
    if (!urgent.isEmpty() || !bulk.isEmpty()) {
      wakeUp.run();
    }
  }

  /**
   * Runs a queue's first task, and removes the task only if it returns normally. A task that throws
   * stops the replica, and may leave its caller's future incomplete. The task therefore stays
   * queued: on its second run, it finds the replica stopped and fails the future.
   */
  private void runFirst(Queue<Queued> queue) {
    queue.element().task().run();
    bytes.addAndGet(-queue.remove().bytes());
  }

  /**
   * Runs all urgent tasks, ignoring the limit per round, because callers may be waiting for them.
   * Then runs one normal round. Loop thread only.
   */
  void drain() {
    while (!urgent.isEmpty()) {
      runFirst(urgent);
    }
    runRound();
  }

  /**
   * Checks a message's body, on the thread that received it, and queues the message.
   *
   * @throws MalformedEntryException when the body does not fit the kind of message
   */
  void receive(Envelope envelope, List<ByteBuffer> body, Consumer<Received> handler) {
    long cost = MESSAGE_BYTES;
    if (envelope.message() instanceof ForwardResponse response) {
      cost += (long) MESSAGE_BYTES * response.verdicts().size();
    }
    for (ByteBuffer part : body) {
      cost += part.remaining();
    }
    if (bytes.addAndGet(cost) > MAX_BYTES) {
      bytes.addAndGet(-cost);
      return;
    }
    Received received;
    try {
      received = Received.parse(envelope, body);
    } catch (Throwable e) {
      bytes.addAndGet(-cost);
      throw e;
    }
    RaftMessage.Kind kind = envelope.message().kind();
    boolean mayOvertake =
        body.isEmpty()
            && kind != RaftMessage.Kind.APPEND_REQUEST
            && kind != RaftMessage.Kind.SNAPSHOT_REQUEST;
    (mayOvertake ? urgent : bulk).add(new Queued(() -> handler.accept(received), cost));
    if (!envelope.message().isDeferrable()) {
      wakeUp.run();
    }
  }

  /**
   * Queues a disconnect event behind the peer's messages. If those messages were handled after the
   * event, the peer would seem to be alive.
   */
  void disconnected(NodeId peer, Runnable handler) {
    if (queuedDisconnects.add(peer)) {
      Runnable task =
          () -> {
            queuedDisconnects.remove(peer);
            handler.run();
          };
      bulk.add(new Queued(task, 0));
      wakeUp.run();
    }
  }

  @Override
  public void execute(Runnable task) {
    urgent.add(new Queued(task, 0));
    wakeUp.run();
  }
}
