package io.raftlog.internal.schedule;

import io.raftlog.NodeId;
import io.raftlog.internal.port.CacheRoom;
import io.raftlog.internal.port.LogDroppedException;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.wire.NodeHeartbeat;
import io.raftlog.spi.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the replicas of a node that were woken or are due. Owned by the loop thread; methods that
 * other threads may call say so.
 */
public final class Scheduler {
  /**
   * A round begins no further replica after this time, so that the transport gets its thread back.
   */
  private static final long MAX_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * Logs whose disk is looked at with each heartbeat. They usually share it, so one tells of all.
   */
  private static final int MEASURED_LOGS = 16;

  /**
   * Replicas that do not run free their stale entries each time that this part of the cache was
   * added.
   */
  private static final int EVICTION_PARTS = 8;

  /** Election timeouts for which a node takes no leaders after its disk was slow. */
  private static final int SLOW_DISK_TIMEOUTS = 20;

  final Runnable wakeUp;
  final Queue<Slot> woken = new ConcurrentLinkedQueue<>();

  /** Whether there was no memory to queue a slot. */
  volatile boolean hasLostWakeUp;

  private final LongSupplier clock;
  private final Map<String, ScheduledLog> byStorageId = new ConcurrentHashMap<>();
  private final List<ScheduledLog> logs = new ArrayList<>();
  private final PeerLinks links;
  private final LeaderSpread spread;

  /** No replica is due before this time. */
  private long dueNanos;

  private long evictedAtAge;
  private int nextMeasured;
  private boolean isDiskFull;
  private long slowUntilNanos;
  private volatile boolean isClosing;

  /**
   * Makes the scheduler of a node.
   *
   * @param clock the steady clock
   * @param wakeUp has {@link #runRound} called soon; any thread
   */
  public Scheduler(
      NodeId self, BiConsumer<NodeId, Frame> send, LongSupplier clock, Runnable wakeUp) {
    this.clock = clock;
    this.wakeUp = wakeUp;
    this.dueNanos = clock.getAsLong();
    this.slowUntilNanos = dueNanos;
    this.links = new PeerLinks(send, dueNanos);
    this.spread = new LeaderSpread(self, links, logs);
  }

  /** Any thread. */
  public Slot newSlot() {
    return new Slot(this);
  }

  public void add(Slot slot, Replica replica) {
    ScheduledLog log = new ScheduledLog(slot, replica, links);
    slot.log = log;
    logs.add(log);
    byStorageId.put(replica.config().storageId(), log);
    links.count(log);
    maybeEvict(log); // for the entries that it has replayed
    slot.enqueue();
  }

  /** Stops a replica and frees its memory. Later it runs only to fail the calls that reach it. */
  public void remove(Replica replica, LogDroppedException cause) {
    ScheduledLog log = Objects.requireNonNull(byStorageId.remove(replica.config().storageId()));
    log.isRemoved = true;
    logs.remove(log);
    replica.tasks().fail(cause);
    do {
      log.run(clock.getAsLong());
    } while (!replica.isClosed());
    replica.makeRoom();
    links.recount(logs);
    if (!links.hasManyLogs) {
      wakeAll();
    }
  }

  /** Any thread. */
  public @Nullable ScheduledLog log(String storageId) {
    return byStorageId.get(storageId);
  }

  /** Any thread. A heartbeat without news waits for this node's own next one. */
  public void receive(NodeId from, NodeHeartbeat heartbeat) {
    links.receive(from, heartbeat, clock.getAsLong());
    if (!links.hasManyLogs || !heartbeat.tokens().isEmpty()) {
      wakeUp.run();
    }
  }

  /** Any thread. */
  public void disconnected(NodeId peer) {
    byStorageId.values().forEach(log -> log.replica.disconnected(peer));
  }

  /** Any thread. */
  public void beginClose() {
    isClosing = true;
    byStorageId.values().forEach(log -> log.replica.beginClose());
  }

  public boolean isClosed() {
    return logs.stream().allMatch(log -> log.replica.isClosed());
  }

  /** Runs one round. After an exception it has to be called again, after a pause. */
  public void runRound() {
    long began = clock.getAsLong();
    links.takeArrivals();
    if (links.isBeating() && began - links.nextBeatNanos() >= 0) {
      beat(began);
    }
    if (hasLostWakeUp) {
      hasLostWakeUp = false;
      wakeAll();
    }
    if (began - dueNanos >= 0) {
      wakeDue(began);
    }
    long now = began;
    for (int left = woken.size(); left > 0 && now - began < MAX_ROUND_NANOS; left--) {
      run(woken.remove(), now);
      now = clock.getAsLong();
    }
    if (!woken.isEmpty()) {
      wakeUp.run();
    }
  }

  private void wakeAll() {
    logs.forEach(log -> log.slot.enqueue());
  }

  private void wakeDue(long nowNanos) {
    long pause = LONGEST_PAUSE_NANOS;
    for (ScheduledLog log : logs) {
      long left = log.deadlineNanos - nowNanos;
      if (left <= 0) {
        log.slot.enqueue();
      } else {
        pause = Math.min(pause, left);
      }
    }
    dueNanos = nowNanos + pause;
  }

  private void run(Slot slot, long nowNanos) {
    slot.isQueued.set(false); // before the replica looks for work, so that none is missed
    ScheduledLog log = slot.log;
    if (log == null) {
      return;
    }
    try {
      log.run(nowNanos);
    } catch (Throwable e) {
      slot.enqueue(); // behind the others
      throw e;
    }
    if (log.deadlineNanos - dueNanos < 0) {
      dueNanos = log.deadlineNanos;
    }
    if (log.pacing.isDiskSlow() && !log.replica.isClosed()) {
      slowUntilNanos = nowNanos + SLOW_DISK_TIMEOUTS * links.timeoutNanos;
    }
    maybeEvict(log);
  }

  private void maybeEvict(ScheduledLog grown) {
    CacheRoom room = grown.pacing.room();
    if (room.now() - evictedAtAge >= room.capacityBytes() / EVICTION_PARTS) {
      evictedAtAge = room.now();
      logs.forEach(log -> log.replica.makeRoom());
    }
  }

  private void beat(long nowNanos) {
    measureDisk();
    boolean isFitToLead =
        links.hasManyLogs && !isClosing && !isDiskFull && nowNanos - slowUntilNanos >= 0;
    links.beat(isFitToLead, nowNanos);
    spread.work(isFitToLead, nowNanos);
  }

  private void measureDisk() {
    isDiskFull = false;
    boolean isNews = false;
    for (int i = Math.min(MEASURED_LOGS, logs.size()); i > 0; i--) {
      nextMeasured = (nextMeasured + 1) % logs.size();
      ScheduledLog log = logs.get(nextMeasured);
      if (!log.replica.isClosed() && log.pacing.measureDisk()) {
        isDiskFull = true;
        isNews |= log.isAsleep;
      }
    }
    if (isNews) {
      wakeAll();
    }
  }

  /** When {@link #runRound} has to be called although nothing happens. */
  public long nextDeadlineNanos() {
    long beat = links.nextBeatNanos();
    return links.isBeating() && beat - dueNanos < 0 ? beat : dueNanos;
  }
}
