package io.raftlog.internal.machine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Compares the checksums of the nodes' states at agreed offsets. Used only by the apply thread. */
final class StateComparison {
  /**
   * The time, in election timeouts, to wait for a majority to agree on a checksum before a
   * difference is reported as unresolved.
   */
  private static final int SETTLE_TIMEOUTS = 2;

  private final MachineLog log;
  private final SignalSender signals;
  private final long intervalNanos;
  private long comparedNanos;
  private boolean hasNewCommands;

  /**
   * The comparison in progress: its offset (-1 if there is none), this node's checksum, and the
   * checksums that the nodes have reported.
   */
  private long offset = -1;

  private long own;
  private final Map<String, Long> checksums = new TreeMap<>();
  private @Nullable String difference;

  /** Whether the checksums differ and no majority agrees on one yet, and since when. */
  private boolean isUnsettled;

  private long unsettledNanos;

  StateComparison(MachineLog log, SignalSender signals, Duration interval) {
    this.log = log;
    this.signals = signals;
    this.intervalNanos = interval.toNanos();
    this.comparedNanos = log.ports.nowNanos();
  }

  void onCommand() {
    hasNewCommands = true;
  }

  /**
   * Requests a comparison when one is due. Normally the leader makes the request. Followers make it
   * after an extra delay, in case the leader has no running state machine. Returns the nanoseconds
   * until this method should be called again.
   */
  long work(boolean leads, long nowNanos) {
    if (isUnsettled && nowNanos - unsettledNanos >= SETTLE_TIMEOUTS * log.electionNanos()) {
      reportUnsettled();
    }
    long next = isUnsettled ? log.heartbeatNanos() : Long.MAX_VALUE;
    if (intervalNanos == 0 || !hasNewCommands) {
      return next;
    }
    // A new comparison replaces the comparison in progress, so give slow nodes time to respond
    // first.
    boolean isPrompt = leads && (offset < 0 || checksums.size() > log.peers().size());
    long pause = intervalNanos + (isPrompt ? 0 : (leads ? 2 : 4) * log.electionNanos());
    if (nowNanos - comparedNanos >= pause && signals.isIdle()) {
      comparedNanos = nowNanos;
      signals.send(new Signal(Signal.Kind.COMPARE, 0));
    }
    return Math.min(next, Math.max(log.heartbeatNanos(), comparedNanos + pause - nowNanos));
  }

  void onCompare(long at, MachineState<?> state) {
    reportUnsettled();
    hasNewCommands = false;
    checksums.clear();
    offset = -1;
    try {
      own = state.checksum();
    } catch (IOException | RuntimeException e) {
      log.warn("could not compute its checksum", e);
      return;
    } finally {
      comparedNanos = log.ports.nowNanos();
    }
    offset = at;
    byte[] node = log.self().value().getBytes(StandardCharsets.UTF_8);
    signals.send(
        new Signal(
            Signal.Kind.CHECKSUM,
            at,
            ByteBuffer.allocate(Long.BYTES + node.length).putLong(own).put(node).flip()));
  }

  /**
   * Records a node's checksum. Returns whether this node is in a majority from which another node
   * differs.
   *
   * @throws IllegalStateException when a majority agrees on a different state, since this node must
   *     not spread its own state through a snapshot
   */
  boolean onChecksum(Signal signal) {
    if (signal.number() != offset) {
      return false;
    }
    long reported = signal.body().getLong();
    checksums.put(StandardCharsets.UTF_8.decode(signal.body()).toString(), reported);
    int members = log.peers().size() + 1;
    int agreeing = Collections.frequency(checksums.values(), own);
    if (2 * agreeing > members || (agreeing > 1 && agreeing == checksums.size())) {
      difference = null;
      isUnsettled = false;
    } else if (2 * Collections.frequency(checksums.values(), reported) > members) {
      difference = describe();
      throw new IllegalStateException("the state " + difference);
    } else if (agreeing < checksums.size() && !isUnsettled) {
      isUnsettled = true;
      unsettledNanos = log.ports.nowNanos();
    }
    return 2 * agreeing > members && agreeing < checksums.size();
  }

  /**
   * Reports that the checksums differ and no majority agrees on one. No node knows whose state is
   * correct, so all nodes continue to run.
   */
  private void reportUnsettled() {
    if (isUnsettled) {
      isUnsettled = false;
      difference = describe();
      log.error("%s; apply or save is not deterministic".formatted(difference), null);
    }
  }

  private String describe() {
    return "differs from the other nodes at offset %s: checksum=%s reported=%s"
        .formatted(offset, own, checksums);
  }

  @Nullable String difference() {
    return difference;
  }
}
