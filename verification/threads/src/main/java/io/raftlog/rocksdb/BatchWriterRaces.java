package io.raftlog.rocksdb;

import static io.raftlog.threads.Race.check;
import static io.raftlog.threads.Race.resultOf;

import io.raftlog.rocksdb.internal.index.Batch;
import io.raftlog.threads.Race;
import io.raftlog.threads.Schedules;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.RocksDB;

/** Races between the logs that submit writes to {@link BatchWriter} and the storage's close. */
public final class BatchWriterRaces {
  static {
    RocksDB.loadLibrary();
  }

  private static final class NoDisk implements Committer {
    @Override
    public void checkLock() {}

    @Override
    public void begin(Batch batch, Task first) {}

    @Override
    public void commit(Batch batch) {}

    @Override
    public boolean isMarkDirty() {
      return false;
    }

    @Override
    public void syncMark() {}
  }

  /** An empty write that counts its outcomes. */
  private static final class Write implements Task {
    final AtomicInteger outcomes = new AtomicInteger();

    @Override
    public Object owner() {
      return this;
    }

    @Override
    public long bytes() {
      return 0;
    }

    @Override
    public boolean readsBeforeItWrites() {
      return false;
    }

    @Override
    public void addTo(Batch batch) {}

    @Override
    public void durable() {
      outcomes.incrementAndGet();
    }

    @Override
    public void failed(Throwable cause) {
      throw new AssertionError(cause);
    }

    void submitTo(BatchWriter writer) {
      try {
        writer.submit(this);
      } catch (IllegalStateException rejected) {
        outcomes.incrementAndGet();
      }
    }
  }

  private BatchWriterRaces() {}

  /** A write that races with {@code stop} is either rejected or durable when the thread ends. */
  @Schedules(300)
  public static void stoppedWriterLeavesNoWrite() throws Exception {
    CompletableFuture<Void> exited = new CompletableFuture<>();
    BatchWriter writer =
        new BatchWriter("a", Path.of("data"), new NoDisk(), () -> exited.complete(null));
    writer.newThread().start();
    Write first = new Write();
    Write second = new Write();

    Race.together(() -> first.submitTo(writer), () -> second.submitTo(writer), writer::stop);

    resultOf("the writer thread", exited);
    check(
        first.outcomes.get() == 1 && second.outcomes.get() == 1,
        "the two writes had %s and %s outcomes",
        first.outcomes,
        second.outcomes);
  }
}
