package io.raftlog.simulation.operations;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;

/**
 * Callers that arrive at a fixed rate, however slow the responses are. Each caller waits for {@link
 * #TIMEOUT}, and makes three attempts. Owned by the run's thread.
 */
final class OpenLoad {
  static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final Zones zones;
  private final IntFunction<CompletableFuture<?>> call;
  private int requests;
  private int successes;

  /** Creates a load. {@code call} receives the request's number, which is the same in a retry. */
  OpenLoad(Zones zones, IntFunction<CompletableFuture<?>> call) {
    this.zones = zones;
    this.call = call;
  }

  /** Offers requests for some seconds, and returns the successes per second in that time. */
  double offer(int perSecond, int seconds) {
    int before = successes;
    for (int i = 0; i < perSecond * seconds; i++) {
      zones.world.queue.after(i * Site.SECOND / perSecond, () -> attempt(requests++, 2));
    }
    zones.script.sleep(seconds * Site.SECOND);
    return (double) (successes - before) / seconds;
  }

  private void attempt(int request, int retries) {
    CompletableFuture<?> result = call.apply(request);
    zones.world.queue.after(
        TIMEOUT.toNanos(), () -> result.completeExceptionally(new TimeoutException()));
    var unused =
        result.whenComplete(
            (value, thrown) -> {
              if (thrown == null) {
                successes++;
              } else if (retries > 0) {
                zones.world.queue.after(
                    zones.script.random.between(100, 300) * Site.MILLI,
                    () -> attempt(request, retries - 1));
              }
            });
  }
}
