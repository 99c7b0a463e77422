package io.raftlog.internal.shared.writes;

import io.raftlog.BackpressureException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the heap that the pending calls of a node or client hold, on all its logs. A call is
 * charged once, when it is accepted, and stays charged until its outcome, wherever it waits or is
 * retried meanwhile. Thread-safe.
 *
 * <p>A call is accepted if its log's {@link Limits} allow it, and one of these rules does:
 *
 * <ol>
 *   <li>Any log may use the budget up to its <i>reserve</i>, so a busy log can use what idle logs
 *       do not.
 *   <li>Within the reserve, a log may hold only the free bytes divided by the number of logs with
 *       pending calls. A stuck log therefore leaves capacity for the others.
 *   <li>A log without pending calls may take half of the free bytes.
 *   <li>If its call is larger than that, the call is accepted outside the budget, because it might
 *       never fit. Only one such <i>oversized</i> call is pending at a time.
 * </ol>
 */
public final class CallBudget {
  /** The options of a log that limit its pending calls. They never reject its only call. */
  public interface Limits {
    String logId();

    int maxInFlightAppends();

    long maxInFlightBytes();
  }

  private final long reserveBytes;
  private final AtomicLong heldBytes = new AtomicLong();
  private final AtomicInteger busyLogs = new AtomicInteger();
  private final AtomicBoolean hasOversizedCall = new AtomicBoolean();
  private volatile long maxBytes;

  /** Creates a budget, a quarter of which is its reserve. */
  public CallBudget(long maxBytes) {
    this.maxBytes = maxBytes;
    this.reserveBytes = maxBytes / 4;
  }

  public long maxBytes() {
    return maxBytes;
  }

  /** Changes the size of the budget, but not of its reserve. */
  public void resize(long newMaxBytes) {
    maxBytes = newMaxBytes;
  }

  /** Creates the part of one log, which needs no removal when the log closes. */
  public OfLog ofLog(Limits limits) {
    return new OfLog(limits);
  }

  /** The pending calls of one log. */
  public final class OfLog {
    private final Limits limits;
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicLong recordBytes = new AtomicLong();
    private final AtomicLong logHeldBytes = new AtomicLong();
    private volatile Runnable onRelease = () -> {};

    private OfLog(Limits limits) {
      this.limits = limits;
    }

    /** Sets a task that runs whenever a call of this log frees capacity. It must not block. */
    public void onRelease(Runnable task) {
      onRelease = task;
    }

    /**
     * Charges a call, or returns null if there is no capacity for it.
     *
     * @param bytes the size of the call's records
     * @param held the heap that the call holds, including its futures and copies
     */
    public @Nullable Charge tryCharge(long bytes, long held) {
      // Add before checking, so that concurrent calls cannot exceed a limit together.
      Charge charge = new Charge(this, bytes, held);
      int count = add(1, bytes, held);
      long free = maxBytes - heldBytes.get();
      if (count == 1) {
        if (free >= Math.min(held, reserveBytes)) {
          return charge;
        }
        if (hasOversizedCall.compareAndSet(false, true)) {
          charge.isOversized = true;
          heldBytes.addAndGet(-held);
          return charge;
        }
      } else if (count <= limits.maxInFlightAppends()
          && recordBytes.get() <= limits.maxInFlightBytes()
          && (free >= reserveBytes || logHeldBytes.get() <= free / Math.max(1, busyLogs.get()))) {
        return charge;
      }
      add(-1, -bytes, -held);
      return null;
    }

    /** Charges a call that must not be rejected. Its caller limits the number of such calls. */
    public Charge charge(long bytes, long held) {
      Charge charge = new Charge(this, bytes, held);
      add(1, bytes, held);
      return charge;
    }

    /**
     * Makes a call that is no {@link Write}, and charges it until its future completes. Returns
     * null, without making the call, if there is no capacity for it.
     */
    public <T> @Nullable CompletableFuture<T> tryCall(
        long bytes, long held, Supplier<CompletableFuture<T>> call) {
      Charge charge = tryCharge(bytes, held);
      if (charge == null) {
        return null;
      }
      try {
        CompletableFuture<T> result = call.get();
        CheckedFuture.observe(result, thrown -> charge.release());
        return result;
      } catch (RuntimeException | Error e) {
        charge.release();
        throw e;
      }
    }

    private int add(int change, long bytes, long held) {
      recordBytes.addAndGet(bytes);
      logHeldBytes.addAndGet(held);
      heldBytes.addAndGet(held);
      int count = calls.addAndGet(change);
      if (count == 0 || count == change) {
        busyLogs.addAndGet(change);
      }
      return count;
    }

    /** Returns the exception for a call for which there was no capacity. */
    public BackpressureException rejection() {
      return new BackpressureException(
          "log %s: %s appends of %s bytes have no outcome yet (limits %s and %s), and the calls of all logs hold %s of this instance's %s bytes; nothing was appended, retry when some have completed"
              .formatted(
                  limits.logId(),
                  calls(),
                  recordBytes(),
                  limits.maxInFlightAppends(),
                  limits.maxInFlightBytes(),
                  heldBytes.get(),
                  maxBytes));
    }

    public int calls() {
      return calls.get();
    }

    public long recordBytes() {
      return recordBytes.get();
    }
  }

  /** What one call holds of the budget. */
  public final class Charge {
    private final OfLog log;
    private final long bytes;
    private final long held;
    private boolean isOversized;

    private Charge(OfLog log, long bytes, long held) {
      this.log = log;
      this.bytes = bytes;
      this.held = held;
    }

    /** Frees the capacity. Call this once, before the call's callbacks, which may append again. */
    public void release() {
      if (isOversized) {
        heldBytes.addAndGet(held);
        hasOversizedCall.set(false);
      }
      log.add(-1, -bytes, -held);
      log.onRelease.run();
    }
  }
}
