package io.raftlog;

import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StorageListener;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import io.raftlog.spi.StoredState;
import io.raftlog.spi.StoredState.TermStart;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One log on a {@link ChaosDisk}. Writes are synced immediately on the calling thread, unless the
 * disk hangs or fails. As the SPI permits, bytes are not copied until they are synced, and reads
 * return only synced entries.
 */
public final class ChaosLog {
  private final TreeMap<Long, StoredEntry> entries = new TreeMap<>();
  private final ArrayDeque<StorageWrite> unsynced = new ArrayDeque<>();
  private ByteBuffer hardState;
  private ByteBuffer checkpoint;
  private long lastIndex;
  private long syncs;
  private boolean hangs;
  private boolean ignoresTrims;
  private volatile boolean canRepair;
  private Supplier<? extends Throwable> failure;
  private Throwable readFailure;
  private CountDownLatch readGate = new CountDownLatch(0);
  private Runnable atReadGate = () -> {};
  private Consumer<StorageWrite> onStore = write -> {};
  private Consumer<ByteBuffer> onRead = entry -> {};
  private Opened opened;
  private volatile Optional<DiskSpace> space = Optional.empty();

  /** Sets the disk space level that the storage reports. */
  void fillTo(DiskSpace.Level level) {
    space = Optional.of(new DiskSpace(level, 1, 100));
  }

  public synchronized LogStorage open(StorageListener listener) {
    failure = null;
    opened = new Opened(listener);
    return opened;
  }

  synchronized void close() {
    // A real storage would wait for pending writes. Hung writes would never finish, so drop them.
    unsynced.clear();
    opened = null;
  }

  synchronized void crash() {
    unsynced.clear();
    opened = null;
    hangs = false;
  }

  /** Copies the durable state into an empty log. */
  synchronized void copyTo(ChaosLog copy) {
    copy.entries.putAll(entries);
    copy.hardState = hardState;
    copy.checkpoint = checkpoint;
    copy.lastIndex = lastIndex;
  }

  /** Keeps accepting writes, but does not make them durable until {@link #resume}. */
  synchronized void hang() {
    hangs = true;
  }

  void resume() {
    synchronized (this) {
      hangs = false;
    }
    sync();
  }

  /**
   * Makes all later writes fail. An Error or IOException is thrown from the write call; any other
   * cause is reported to the listener.
   */
  synchronized void failWrites(Supplier<? extends Throwable> cause) {
    failure = cause;
  }

  /** Makes reads throw {@code cause}, or succeed again if it is null. */
  synchronized void failReads(Throwable cause) {
    readFailure = cause;
  }

  /** Reads wait until the gate is opened. */
  synchronized void gateReads(CountDownLatch gate) {
    gateReads(gate, () -> {});
  }

  /** Makes each read run {@code whenThere} and then wait until the gate is opened. */
  synchronized void gateReads(CountDownLatch gate, Runnable whenThere) {
    readGate = gate;
    atReadGate = whenThere;
  }

  /** Reports each write that becomes durable, and each entry that a read returns. */
  public synchronized void watch(Consumer<StorageWrite> writes, Consumer<ByteBuffer> reads) {
    onStore = writes;
    onRead = reads;
  }

  /** Keeps the entries that later writes ask to trim. */
  synchronized void ignoreTrims() {
    ignoresTrims = true;
  }

  void allowRepairs() {
    canRepair = true;
  }

  synchronized long syncs() {
    return syncs;
  }

  synchronized long unsyncedBytes() {
    long bytes = 0;
    for (StorageWrite write : unsynced) {
      for (StoredEntry entry : write.entries()) {
        bytes += entry.bytes().remaining();
      }
    }
    return bytes;
  }

  synchronized long lastIndex() {
    return lastIndex;
  }

  /** Returns the durable entries without verifying them. */
  synchronized List<StoredEntry> entries() {
    return List.copyOf(entries.values());
  }

  /** Flips one bit of a durable entry. */
  synchronized void flip(long index, int bit) {
    StoredEntry entry = entries.get(index);
    entries.put(index, withBytes(entry, flipped(entry.bytes(), bit)));
  }

  synchronized void flipHardState(int bit) {
    hardState = flipped(hardState, bit);
  }

  synchronized void flipCheckpoint(int bit) {
    checkpoint = flipped(checkpoint, bit);
  }

  synchronized ByteBuffer durableHardState() {
    return hardState;
  }

  synchronized int hardStateBits() {
    return hardState.remaining() * 8;
  }

  synchronized int checkpointBits() {
    return checkpoint == null ? 0 : checkpoint.remaining() * 8;
  }

  private static ByteBuffer flipped(ByteBuffer bytes, int bit) {
    ByteBuffer copy = copy(bytes);
    copy.put(bit / 8, (byte) (copy.get(bit / 8) ^ (1 << (bit % 8))));
    return copy;
  }

  private static ByteBuffer copy(ByteBuffer bytes) {
    return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
  }

  /** Throws a checked exception without declaring it, as other JVM languages can. */
  @SuppressWarnings("unchecked")
  private static <E extends Throwable> RuntimeException undeclared(Throwable cause) throws E {
    throw (E) cause;
  }

  private static StoredEntry withBytes(StoredEntry entry, ByteBuffer bytes) {
    return new StoredEntry(
        entry.index(), entry.term(), entry.firstOffset(), entry.recordCount(), bytes);
  }

  private void sync() {
    StorageListener told;
    long durable = 0;
    synchronized (this) {
      if (hangs || opened == null) {
        return;
      }
      told = opened.listener;
      while (!unsynced.isEmpty()) {
        StorageWrite write = unsynced.remove();
        store(write);
        onStore.accept(write);
        durable = write.writeId();
      }
      if (durable == 0) {
        return;
      }
      syncs++;
    }
    told.onDurable(durable);
  }

  private void store(StorageWrite write) {
    if (write.truncateFrom() > 0) {
      entries.tailMap(write.truncateFrom(), true).clear();
      lastIndex = Math.min(lastIndex, write.truncateFrom() - 1);
    }
    for (StoredEntry entry : write.entries()) {
      entries.put(entry.index(), withBytes(entry, copy(entry.bytes())));
      lastIndex = entry.index();
    }
    hardState = write.hardState() == null ? hardState : copy(write.hardState());
    checkpoint = write.checkpoint() == null ? checkpoint : copy(write.checkpoint());
    if (!ignoresTrims) {
      entries.headMap(write.trimBefore()).clear();
    }
  }

  private final class Opened implements LogStorage {
    private final StorageListener listener;
    private boolean failed;
    private long lastWriteId;

    Opened(StorageListener listener) {
      this.listener = listener;
    }

    @Override
    public StoredState storedState() {
      synchronized (ChaosLog.this) {
        List<TermStart> terms = new ArrayList<>();
        long term = 0;
        for (StoredEntry entry : entries.values()) {
          if (entry.term() != term) {
            term = entry.term();
            terms.add(new TermStart(term, entry.index()));
          }
        }
        return new StoredState(
            hardState, checkpoint, lastIndex + 1 - entries.size(), lastIndex, terms);
      }
    }

    @Override
    public void write(StorageWrite write) {
      Throwable cause;
      synchronized (ChaosLog.this) {
        if (opened != this) {
          return;
        }
        if (write.writeId() != lastWriteId + 1) {
          throw new AssertionError("write " + write.writeId() + " after " + lastWriteId);
        }
        lastWriteId = write.writeId();
        failed |= failure != null;
        cause = failed && failure != null ? failure.get() : null;
        if (!failed) {
          unsynced.add(write);
        }
      }
      if (cause instanceof Error || cause instanceof IOException) {
        throw undeclared(cause);
      }
      if (cause != null) {
        listener.onFailure(write.writeId(), cause);
      }
      sync();
    }

    @Override
    public List<ByteBuffer> read(long fromIndex, int maxBytes) {
      awaitGate();
      synchronized (ChaosLog.this) {
        check();
        List<ByteBuffer> read = new ArrayList<>();
        long bytes = 0;
        if (entries.containsKey(fromIndex)) {
          for (StoredEntry entry : entries.tailMap(fromIndex, true).values()) {
            bytes += entry.bytes().remaining();
            if (bytes > maxBytes && !read.isEmpty()) {
              break;
            }
            read.add(copy(entry.bytes()));
          }
        }
        read.forEach(onRead);
        return read;
      }
    }

    @Override
    public boolean canRepair() {
      return canRepair;
    }

    @Override
    public void repair(long fromIndex, List<ByteBuffer> copies) {
      synchronized (ChaosLog.this) {
        long index = fromIndex;
        for (ByteBuffer bytes : copies) {
          entries.computeIfPresent(index++, (at, entry) -> withBytes(entry, copy(bytes)));
        }
      }
    }

    @Override
    public Optional<DiskSpace> space() {
      return space;
    }

    @Override
    public long indexOf(long offset) {
      awaitGate();
      synchronized (ChaosLog.this) {
        check();
        for (StoredEntry entry : entries.values()) {
          if (offset >= entry.firstOffset() && offset < entry.firstOffset() + entry.recordCount()) {
            return entry.index();
          }
        }
        return 0;
      }
    }

    private void awaitGate() {
      CountDownLatch gate;
      synchronized (ChaosLog.this) {
        gate = readGate;
        atReadGate.run();
      }
      boolean interrupted = false;
      while (gate.getCount() > 0) {
        try {
          gate.await();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    private void check() {
      if (readFailure != null) {
        throw undeclared(readFailure);
      }
      if (opened != this) {
        throw new StorageException("the storage is closed", null);
      }
    }
  }
}
