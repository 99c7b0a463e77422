package io.raftlog.internal.replica.port;

import org.jspecify.annotations.Nullable;

/**
 * Measures the phases of one append's latency, for observers. Owned by the thread that is
 * processing the append: first the caller's thread, then the event loop, then the callback thread.
 */
public final class AppendStopwatch {
  private final Probe probe;
  private final long calledNanos;
  private boolean wasHandedOn;
  private long handedNanos;
  private long writingBeforeNanos;
  private long committedNanos;
  private long diskNanos;

  private AppendStopwatch(Probe probe) {
    this.probe = probe;
    this.calledNanos = probe.nowNanos();
  }

  /** Starts a stopwatch, or returns null if this append is not timed. */
  public static @Nullable AppendStopwatch maybeStart(@Nullable Probe probe) {
    return probe != null && probe.shouldTime() ? new AppendStopwatch(probe) : null;
  }

  public void handedOn() {
    wasHandedOn = true;
    handedNanos = probe.nowNanos();
    writingBeforeNanos = probe.writingNanos();
  }

  public void committed() {
    committedNanos = probe.nowNanos();
    if (wasHandedOn) {
      diskNanos = Math.min(probe.writingNanos() - writingBeforeNanos, committedNanos - handedNanos);
    } else {
      // The append was never sent to a leader, because this node recognized it as a duplicate.
      handedNanos = committedNanos;
    }
  }

  public void acknowledged() {
    probe.timed(
        handedNanos - calledNanos,
        diskNanos,
        committedNanos - handedNanos - diskNanos,
        probe.nowNanos() - committedNanos);
  }
}
