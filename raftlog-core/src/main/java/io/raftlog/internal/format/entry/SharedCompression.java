package io.raftlog.internal.format.entry;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Compresses a long block on two threads: the caller takes its stretches from the first one on, and
 * a helper from the last one backwards. The caller waits for at most one stretch, which the helper
 * has begun. The block is the same whichever thread does the work.
 */
final class SharedCompression {
  /** No match reaches into an earlier stretch, so shorter ones compress worse. */
  private static final int STRETCH_BYTES = 128 << 10;

  private SharedCompression() {}

  /** Compresses the bytes between two positions, which must not change meanwhile. */
  static ByteBuffer compress(byte[] plain, int from, int to, Executor helper) {
    int count = Math.max(1, (to - from) / STRETCH_BYTES);
    List<Stretch> stretches = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int start = from + (to - from) / count * i;
      int end = i == count - 1 ? to : start + (to - from) / count;
      stretches.add(new Stretch(plain, start, end));
    }
    if (count > 1) {
      askForHelp(stretches, helper);
    }
    stretches.forEach(Stretch::compressUnlessTaken);
    return Lz4Block.join(
        plain, from, to, stretches.stream().map(stretch -> stretch.part.join()).toList());
  }

  private static void askForHelp(List<Stretch> stretches, Executor helper) {
    try {
      helper.execute(
          () -> {
            for (int i = stretches.size() - 1; i > 0; i--) {
              stretches.get(i).compressUnlessTaken();
            }
          });
    } catch (RejectedExecutionException e) {
      // The caller compresses all of them.
    }
  }

  private static final class Stretch {
    /** Taken by the thread that does the work, so a helper that comes late holds no bytes. */
    private final AtomicReference<byte @Nullable []> plain;

    private final int from;
    private final int to;
    private final CompletableFuture<Lz4Block.Part> part = new CompletableFuture<>();

    Stretch(byte[] plain, int from, int to) {
      this.plain = new AtomicReference<>(plain);
      this.from = from;
      this.to = to;
    }

    void compressUnlessTaken() {
      byte[] taken = plain.getAndSet(null);
      if (taken == null) {
        return;
      }
      Lz4Block.Part result = Lz4Block.Part.WITHOUT_MATCHES;
      try {
        result = Lz4Block.compress(taken, from, to);
      } catch (OutOfMemoryError e) {
        // The stretch stays as it is.
      } finally {
        part.complete(result);
      }
    }
  }
}
