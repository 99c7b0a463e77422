package io.raftlog.table.internal;

import io.raftlog.RaftLogs;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicReference;

/** Lets the Spring Boot starter wait for the locks of several ShedLock providers. Thread-safe. */
public final class LockShutdown {
  private static final AtomicReference<Wait> WAIT = new AtomicReference<>();

  /** Implements {@link #awaitReleased}. */
  public interface Wait {
    void await(Collection<RaftLogs> instances, Collection<?> providers, Duration timeout)
        throws InterruptedException;
  }

  private LockShutdown() {}

  /** Called when the provider's class is initialized, and so before any lock exists. */
  public static void register(Wait wait) {
    WAIT.set(wait);
  }

  /**
   * Waits like {@code TableLockProvider.awaitReleased} for the locks of several providers.
   *
   * @param instances members and clients; every provider on one of their tables is included
   * @param providers further instances of {@code TableLockProvider} to include
   * @param timeout the longest wait for all locks together
   */
  public static void awaitReleased(
      Collection<RaftLogs> instances, Collection<?> providers, Duration timeout)
      throws InterruptedException {
    Wait wait = WAIT.get();
    if (wait != null) {
      wait.await(instances, providers, timeout);
    }
  }
}
