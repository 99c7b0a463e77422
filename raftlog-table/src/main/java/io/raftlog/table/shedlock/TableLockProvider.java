package io.raftlog.table.shedlock;

import io.raftlog.Failure;
import io.raftlog.table.Table;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

/**
 * A ShedLock provider that stores each lock in a {@link Table}, under the key {@code
 * shedlock/APPLICATION/NAME}. Works on members and clients. Thread-safe.
 *
 * <p>Like ShedLock's other providers, it trusts the wall clocks of the instances, and a job that
 * outlasts its lock can overlap the next. Use {@link Table#elect} for work that needs a fencing
 * token.
 *
 * <p>All calls block, so do not make them in the callback of a raftlog future. During an outage,
 * {@code extend} keeps trying until the lock expires. {@code unlock} waits up to five seconds, then
 * continues in the background, and does not throw.
 */
@SuppressWarnings("exports") // A transitive dependency would make every module need ShedLock.
public final class TableLockProvider implements ExtensibleLockProvider {
  /** How long {@code lock} and {@code unlock} wait. This outlasts an election or a restart. */
  static final int WAIT_SECONDS = 5;

  private final Table table;
  private final String prefix;
  private final ExpiredLocks expired;

  /**
   * Creates a provider.
   *
   * @param table the table that stores the locks
   * @param application separates these locks from those of other applications in the table
   */
  public TableLockProvider(Table table, String application) {
    this.table = Objects.requireNonNull(table, "table must not be null");
    this.prefix = "shedlock/" + application.replace("%", "%25").replace("/", "%2F") + "/";
    this.expired = new ExpiredLocks(table, prefix);
  }

  /**
   * Takes a lock if it is free or has expired.
   *
   * @param configuration the lock's name and durations
   * @return the lock; empty if another holder has it
   * @throws LockException if the table is full, or has not responded within five seconds. The job
   *     must not run, and a lock that is stored later is removed
   * @throws IllegalArgumentException if the lock's key exceeds 255 bytes of UTF-8
   */
  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    String key = prefix + configuration.getName();
    String holder = Utils.getHostname() + " " + UUID.randomUUID();
    long beginNanos = System.nanoTime();
    // The time spent waiting for the table does not count, so that it cannot use up the lock.
    Supplier<TableLock> own =
        () ->
            new TableLock(
                table,
                key,
                configuration,
                LockValue.of(
                    configuration.getLockAtMostUntil().plusNanos(System.nanoTime() - beginNanos),
                    holder));
    CompletableFuture<Table.Entry> read = table.get(key);
    CompletableFuture<Optional<SimpleLock>> acquired =
        read.thenCompose(entry -> acquire(entry, own));
    try {
      Optional<SimpleLock> lock = acquired.copy().orTimeout(WAIT_SECONDS, TimeUnit.SECONDS).join();
      expired.onAttempt(false);
      return lock;
    } catch (CompletionException e) {
      // Nothing was written if the read is still pending, and cancelling it keeps it that way.
      if (!read.cancel(false) && !read.isCompletedExceptionally()) {
        var unused = acquired.whenComplete((lock, thrown) -> own.get().undo(null));
        expired.onAttempt(true);
      }
      throw failure(key, Failure.of(e).cause());
    }
  }

  private CompletableFuture<Optional<SimpleLock>> acquire(
      Table.Entry entry, Supplier<TableLock> own) {
    LockValue stored = LockValue.decode(entry);
    if (stored == null && entry.isPresent()) {
      throw new IllegalStateException(
          "expected a lock of format 1 as the key's value; upgrade this instance, or remove the key");
    }
    if (stored != null && !stored.isExpired()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    TableLock lock = own.get();
    // A conflict does not prove that the lock is held: a sweep may have removed the expired key.
    return table
        .putIf(entry.key(), entry.version(), lock.value.encode())
        .thenCompose(
            result ->
                result.isApplied()
                    ? CompletableFuture.completedFuture(Optional.<SimpleLock>of(lock))
                    : acquire(result.entry(), own));
  }

  private LockException failure(String key, Throwable cause) {
    return new LockException(
        "cannot take the lock %s in the table of log %s, so its job was not run: %s"
            .formatted(
                key,
                table.logId(),
                cause instanceof TimeoutException
                    ? "no response within %s s; check that a majority of the members is reachable and hosts the table"
                        .formatted(WAIT_SECONDS)
                    : cause.getMessage()),
        cause);
  }
}
