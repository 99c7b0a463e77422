package io.raftlog.internal.replica;

import io.raftlog.NodeId;
import io.raftlog.internal.append.AppendFailures;
import io.raftlog.internal.core.RaftCore;
import io.raftlog.internal.entry.MalformedEntryException;
import io.raftlog.internal.log.LogEntry;
import io.raftlog.internal.log.ReplicaParts;
import io.raftlog.internal.message.RepairRequest;
import io.raftlog.internal.message.RepairResponse;
import io.raftlog.internal.port.FailedRead;
import io.raftlog.internal.port.FeatureLevels;
import io.raftlog.spi.StorageException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Fetches damaged entries from the other members, stores them again, and then checks the whole log.
 * Owned by the loop thread; the storage is used on the catch-up executor.
 *
 * <p>Any member's copy will do: entries with the same index and term are equal (§5.3), and the
 * terms of this log are in memory. Nothing is truncated, so the replica goes on voting and
 * acknowledging meanwhile.
 */
final class EntryRepair {
  /** The replica stops if no member has sent an entry within this many election timeouts. */
  private static final int PATIENCE_TIMEOUTS = 10;

  /** What is being done for the first read that waits. */
  private enum State {
    IDLE,
    FETCHING,
    STORING
  }

  private final ReplicaParts parts;
  private final RaftCore core;
  private final Executor disk;
  private final EntryScan scan;

  /** Bounded by the limits on reads from the storage. */
  private final ArrayDeque<FailedRead> waiting = new ArrayDeque<>();

  private State state = State.IDLE;
  private int requests;
  private long requestedNanos;

  EntryRepair(ReplicaParts parts, Executor disk, long nowNanos) {
    this.parts = parts;
    this.core = parts.core();
    this.disk = disk;
    this.scan = new EntryScan(parts, disk, nowNanos);
  }

  void add(FailedRead read) {
    boolean isRepairable =
        LogEntry.isDamage(read.cause()) && parts.storage().canRepair() && !core.peers().isEmpty();
    if (read.index() <= core.baseIndex()) {
      read.retry().run();
    } else if (isRepairable) {
      waiting.add(read);
    } else {
      read.giveUp().accept(read.cause());
    }
  }

  void work(long nowNanos) {
    scan.work(nowNanos);
    FailedRead first = waiting.peek();
    if (first == null || state == State.STORING) {
      return;
    }
    if (first.index() <= core.baseIndex()) {
      retry(0, core.baseIndex());
      return;
    }
    if (state == State.IDLE) {
      state = State.FETCHING;
      requests = 0;
      parts
          .log()
          .warn(
              "asks the other members for damaged entry "
                  + first.index()
                  + ": "
                  + AppendFailures.reason(first.cause()));
    } else if (nowNanos - requestedNanos < core.config().electionTimeoutNanos()) {
      return;
    }
    if (requests++ == PATIENCE_TIMEOUTS) {
      giveUp("no other member has sent it");
      return;
    }
    requestedNanos = nowNanos;
    List<NodeId> unable = parts.levels().below(FeatureLevels.BASIC);
    for (NodeId member : core.peers()) {
      if (!unable.contains(member)) {
        parts.outbound().send(member, new RepairRequest(core.term(), first.index()), List.of());
      }
    }
  }

  void receive(Received received) {
    NodeId from = received.envelope().from();
    try {
      if (received.envelope().message() instanceof RepairRequest request) {
        disk.execute(() -> serve(from, request.index()));
      } else {
        onEntries(from, received.entries());
      }
    } catch (RejectedExecutionException e) {
      // This has the effect of a lost message: the request is repeated.
    }
  }

  private void serve(NodeId to, long index) {
    try {
      List<ByteBuffer> body =
          bytes(LogEntry.read(parts.storage(), index, parts.config().core().maxAppendBytes()));
      parts
          .loop()
          .execute(() -> parts.outbound().send(to, new RepairResponse(core.term(), index), body));
    } catch (StorageException | MalformedEntryException e) {
      // This node lacks the entry, or its copy is damaged too. Another member may have it.
    }
  }

  private void onEntries(NodeId from, List<LogEntry> fetched) {
    long settledIndex = Math.min(core.commitIndex(), core.durableIndex());
    List<LogEntry> entries =
        fetched.stream()
            .takeWhile(
                entry ->
                    entry.index() <= settledIndex && entry.term() == core.termAt(entry.index()))
            .toList();
    if (state == State.FETCHING
        && !entries.isEmpty()
        && entries.get(0).index() == waiting.element().index()) {
      disk.execute(() -> store(from, entries));
      state = State.STORING;
    }
  }

  private void store(NodeId from, List<LogEntry> entries) {
    long first = entries.get(0).index();
    try {
      parts.storage().repair(first, bytes(entries));
      // Read back as a reader does, or a repair without effect would be repeated for ever.
      var unused = LogEntry.read(parts.storage(), first, parts.config().core().maxAppendBytes());
      parts.loop().execute(() -> stored(from, first, first + entries.size() - 1));
    } catch (Throwable e) {
      parts.loop().execute(() -> notStored(first, e));
    }
  }

  private void stored(NodeId from, long first, long last) {
    parts
        .log()
        .warn(
            "has repaired entries "
                + first
                + " to "
                + last
                + " from peer="
                + from
                + "; check this node's disk");
    retry(first, last);
    scan.checkAll();
  }

  private void notStored(long index, Throwable cause) {
    if (index <= core.baseIndex()) {
      retry(0, core.baseIndex());
    } else {
      giveUp(AppendFailures.reason(cause));
    }
  }

  private void retry(long first, long last) {
    state = State.IDLE;
    for (int left = waiting.size(); left > 0; left--) {
      FailedRead read = waiting.remove();
      if (read.index() >= first && read.index() <= last) {
        read.retry().run();
      } else {
        waiting.add(read);
      }
    }
  }

  private void giveUp(String why) {
    state = State.IDLE;
    FailedRead read = waiting.remove();
    parts.log().warn("cannot repair entry " + read.index() + ": " + why);
    read.giveUp().accept(read.cause());
  }

  private static List<ByteBuffer> bytes(List<LogEntry> entries) {
    return entries.stream().map(entry -> entry.bytes().duplicate()).toList();
  }

  boolean isIdle() {
    return !scan.isUrgent() && waiting.isEmpty();
  }
}
