package io.raftlog.rocksdb;

import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageListener;
import io.raftlog.spi.StorageWrite;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;

/** Holds the writer thread in a callback, so that the reclaimer advances by one write at a time. */
final class WriterGate implements StorageListener {
  private final Semaphore arrivals = new Semaphore(0);
  private final Semaphore departures = new Semaphore(0);
  private final LogStorage log;
  private long writeId;

  WriterGate(RocksDbStorage storage) {
    log = storage.openLog("gate", this);
    hold(() -> {});
  }

  /** Lets the writer run the tasks that are queued now, and then holds it again. */
  void step() {
    hold(departures::release);
  }

  private void hold(Runnable afterQueueing) {
    log.write(new StorageWrite(++writeId, TestLog.text("state"), 0, List.of(), null, 0));
    afterQueueing.run();
    arrivals.acquireUninterruptibly();
  }

  void open() {
    departures.release();
  }

  @Override
  public void onDurable(long id) {
    arrivals.release();
    departures.acquireUninterruptibly();
  }

  @Override
  public void onFailure(long id, Throwable cause) {
    throw new AssertionError(cause);
  }

  static boolean isReclaimerWaitingForWriter() {
    return isReclaimerIn("join");
  }

  static boolean isReclaimerIn(String method) {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> thread.getKey().getName().endsWith("storage-reclaimer"))
        .flatMap(thread -> Arrays.stream(thread.getValue()))
        .anyMatch(frame -> frame.getMethodName().equals(method));
  }
}
