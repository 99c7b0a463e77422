package io.raftlog.benchmarks.load;

import io.raftlog.benchmarks.contender.Payloads;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Appends numbered records, with a limit on the appends in flight. Every contender gets its input
 * from this class. Used by one thread.
 */
public final class Source {
  /** How long a load may make no progress before it fails. */
  public static final Duration LIMIT = Duration.ofMinutes(1);

  /** Record {@code n} has the key {@code n % KEYS}. */
  static final int KEYS = 10_007;

  /** Appends a record. May block while the contender's buffer is full. */
  public interface Sender {
    CompletableFuture<?> send(byte[] key, byte[] payload) throws InterruptedException;
  }

  private final Payloads payloads;
  private final Sender sender;
  private final Semaphore permits;
  private final int inFlight;
  private long sent;
  private volatile @Nullable Throwable failure;

  public Source(Payloads payloads, Sender sender, int inFlight) {
    this.payloads = payloads;
    this.sender = sender;
    this.permits = new Semaphore(inFlight);
    this.inFlight = inFlight;
  }

  /** The number of records sent, which is also the number of the next record. */
  public long sent() {
    return sent;
  }

  /** Sends the next records, each as soon as the limit on the appends in flight allows it. */
  public void send(int records) throws InterruptedException {
    for (int i = 0; i < records; i++) {
      acquire(1);
      byte[] key = ("key-" + sent % KEYS).getBytes(StandardCharsets.UTF_8);
      var unused =
          sender
              .send(key, payloads.create(sent++))
              .whenComplete(
                  (result, thrown) -> {
                    if (thrown != null) {
                      failure = thrown;
                    }
                    permits.release();
                  });
    }
  }

  /** Waits until all records are acknowledged. */
  public void flush() throws InterruptedException {
    acquire(inFlight);
    permits.release(inFlight);
  }

  private void acquire(int count) throws InterruptedException {
    if (!permits.tryAcquire(count, LIMIT.toSeconds(), TimeUnit.SECONDS) || failure != null) {
      throw new IllegalStateException("an append failed or timed out: " + failure, failure);
    }
  }
}
