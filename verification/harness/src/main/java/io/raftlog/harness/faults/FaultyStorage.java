package io.raftlog.harness.faults;

import io.raftlog.DiskSpace;
import io.raftlog.NodeId;
import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageListener;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Wraps a storage and injects faults: it delays writes like a slow disk, and drops all writes and
 * callbacks once its {@link KillSwitch} is flipped. Thread-safe.
 */
public final class FaultyStorage implements NodeStorage {
  private final NodeStorage storage;
  private final KillSwitch killSwitch;

  /** Passes writes on, in order. Its thread starts with the first delayed write. */
  private final ExecutorService delayed =
      Executors.newSingleThreadExecutor(
          task -> {
            Thread thread = new Thread(task, "slow-storage");
            thread.setDaemon(true);
            return thread;
          });

  /** Negative until a delay is set: writes then go straight to the storage. */
  private volatile long delayNanos = -1;

  /** Wraps a storage without a kill switch, so that only delays can be injected. */
  public FaultyStorage(NodeStorage storage) {
    this(storage, new KillSwitch());
  }

  /** Wraps a storage whose writes are dropped once the kill switch is flipped. */
  public FaultyStorage(NodeStorage storage, KillSwitch killSwitch) {
    this.storage = storage;
    this.killSwitch = killSwitch;
  }

  /** Delays every write from now on, one after another, on a thread of this storage. */
  public void delay(Duration delay) {
    delayNanos = delay.toNanos();
  }

  @Override
  public UUID open(String clusterId, NodeId nodeId) {
    return storage.open(clusterId, nodeId);
  }

  @Override
  public LogStorage openLog(String logId, StorageListener listener) {
    LogStorage log = storage.openLog(logId, new KillableListener(listener, killSwitch));
    return new FaultyLog(log);
  }

  @Override
  public boolean deleteLog(String logId) {
    return storage.deleteLog(logId);
  }

  @Override
  public CompletableFuture<Void> eraseRemoved() {
    // The storage must first receive the delayed writes, which may remove entries.
    return delayNanos < 0
        ? storage.eraseRemoved()
        : CompletableFuture.runAsync(() -> {}, delayed)
            .thenCompose(passed -> storage.eraseRemoved());
  }

  @Override
  public OptionalLong remainingErasureBytes() {
    return storage.remainingErasureBytes();
  }

  @Override
  public Optional<KeyIndex> openKeyIndex(String logId, UUID formation) {
    return storage.openKeyIndex(logId, formation);
  }

  @Override
  public void dropKeyIndex(String logId) {
    storage.dropKeyIndex(logId);
  }

  @Override
  public Optional<Set<String>> logIds() {
    return storage.logIds();
  }

  @Override
  public Optional<NodeStorage> replaceDamaged() {
    return storage.replaceDamaged().map(empty -> new FaultyStorage(empty, killSwitch));
  }

  @Override
  public Optional<String> damagedData() {
    return storage.damagedData();
  }

  @Override
  public void close() {
    delayNanos = Math.min(delayNanos, 0);
    delayed.shutdown();
    boolean interrupted = false;
    try {
      delayed.awaitTermination(1, TimeUnit.MINUTES);
    } catch (InterruptedException e) {
      interrupted = true;
    }
    storage.close();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private final class FaultyLog implements LogStorage {
    private final LogStorage log;

    FaultyLog(LogStorage log) {
      this.log = log;
    }

    @Override
    public StoredState storedState() {
      return log.storedState();
    }

    @Override
    public void write(StorageWrite write) {
      if (delayNanos < 0) {
        passOn(write);
      } else {
        delayed.execute(() -> passOn(write));
      }
    }

    private void passOn(StorageWrite write) {
      long until = System.nanoTime() + delayNanos;
      for (long left = delayNanos; left > 0; left = until - System.nanoTime()) {
        LockSupport.parkNanos(left);
      }
      if (!killSwitch.isFlipped()) {
        log.write(write);
      }
    }

    @Override
    public List<ByteBuffer> read(long fromIndex, int maxBytes) {
      return log.read(fromIndex, maxBytes);
    }

    @Override
    public long indexOf(long offset) {
      return log.indexOf(offset);
    }

    @Override
    public Optional<DiskSpace> space() {
      return log.space();
    }

    @Override
    public boolean canRepair() {
      return log.canRepair();
    }

    @Override
    public void repair(long fromIndex, List<ByteBuffer> entries) {
      if (!killSwitch.isFlipped()) {
        log.repair(fromIndex, entries);
      }
    }
  }

  private record KillableListener(StorageListener listener, KillSwitch killSwitch)
      implements StorageListener {
    @Override
    public void onDurable(long writeId) {
      if (!killSwitch.isFlipped()) {
        listener.onDurable(writeId);
      }
    }

    @Override
    public void onFailure(long writeId, Throwable cause) {
      if (!killSwitch.isFlipped()) {
        listener.onFailure(writeId, cause);
      }
    }
  }

  @Override
  public Optional<String> permanentFailure() {
    return storage.permanentFailure();
  }
}
