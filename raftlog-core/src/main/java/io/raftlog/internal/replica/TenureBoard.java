package io.raftlog.internal.replica;

import io.raftlog.internal.raft.RaftCore;
import io.raftlog.internal.raft.Tenure;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the {@link Tenure} to other threads: the term in which this replica leads, and when a
 * majority last confirmed its leadership. Written by the loop thread, read by any thread.
 */
public final class TenureBoard {
  private final RaftCore core;
  private final Executor loop;
  private volatile @Nullable Tenure current;
  private volatile boolean isWatched;
  private long refreshedNanos;

  TenureBoard(RaftCore core, Executor loop) {
    this.core = core;
    this.loop = loop;
  }

  /**
   * Returns the tenure, or null unless this replica leads and a majority has confirmed its
   * leadership. From the first call on, the tenure stays current even while the log is idle and its
   * replica is suspended.
   */
  public @Nullable Tenure watch() {
    if (!isWatched) {
      isWatched = true;
      // Submit an empty task, because the scheduler checks isWatched only after running the
      // replica.
      loop.execute(() -> {});
    }
    return current;
  }

  public boolean isWatched() {
    return isWatched;
  }

  /**
   * Updates the published tenure. A busy log calls this method very often, so a recently confirmed
   * tenure of the current term is updated at most four times per heartbeat interval.
   */
  public void refresh(long nowNanos) {
    Tenure last = current;
    if (last == null
        || last.term() != core.term()
        || nowNanos - refreshedNanos >= core.config().heartbeatNanos() / 4
        || nowNanos - last.confirmedNanos() >= core.config().heartbeatNanos()) {
      refreshedNanos = nowNanos;
      current = core.tenure(nowNanos);
    }
  }
}
