package io.raftlog.internal.replica.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.NodeId;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StorageListener;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import io.raftlog.spi.StoredState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A replica that is closed and opened again forgets no vote and no entry. */
class ReopenableLogTest {
  private static final NodeId NODE = new NodeId("n1");

  private final ReopenableLog log = new ReopenableLog(new SilentStorage(), "orders");
  private final Outcomes first = new Outcomes();
  private final Outcomes second = new Outcomes();

  @Test
  void shouldReopenOnlyAfterAllDelayedWritesAreDurable() {
    log.reopen(first).write(vote(1, 7));
    log.write(vote(2, 8));

    log.onDurable(1);
    assertThat(log.canReopen()).isFalse();
    assertThatThrownBy(() -> log.reopen(second)).isInstanceOf(IllegalStateException.class);

    log.onDurable(2);
    assertThat(log.reopen(second).storedState().hardState()).isEqualTo(bytes(8));
  }

  @Test
  void shouldNotMistakeARepeatedReportForTheNextReplicasWrite() {
    log.reopen(first).write(vote(1, 7));
    log.onDurable(1);
    log.reopen(second).write(vote(1, 8));

    log.onDurable(1);
    assertThat(second.reports).isEmpty();

    log.onDurable(2);
    assertThat(second.reports).containsExactly("durable 1");
    assertThat(first.reports).containsExactly("durable 1");
  }

  @Test
  void shouldNeverReopenAfterAFailedWrite() {
    log.reopen(first).write(vote(1, 7));
    log.onDurable(1);
    log.reopen(second).write(vote(1, 8));

    log.onFailure(2, new IOException("disk error"));

    assertThat(second.reports).containsExactly("failed 1");
    assertThatThrownBy(() -> log.reopen(new Outcomes()))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("disk error");
  }

  @Test
  void shouldFindWhatARestartFindsAfterRandomWrites() {
    Random random = new Random(1);
    MemoryStorage disk = new MemoryStorage();
    StoredState reopened = StoredState.EMPTY;
    long term = 1;
    for (int restart = 0; restart < 500; restart++) {
      var unused = disk.open("test", NODE);
      ReopenableLog restarted = new ReopenableLog(disk, "orders");
      assertThat(restarted.storedState()).as("restart %s", restart).isEqualTo(reopened);
      for (int writes = random.nextInt(6); writes > 0; writes--) {
        term += random.nextInt(2);
        restarted.reopen(first).write(randomWrite(random, reopened, term));
        reopened = restarted.storedState();
      }
      disk.close();
      disk = disk.reopened();
    }
  }

  private static StorageWrite randomWrite(Random random, StoredState state, long term) {
    long next = state.lastIndex() + 1;
    long truncateFrom = random.nextInt(4) == 0 ? Math.max(1, next + 1 - random.nextInt(8)) : 0;
    if (truncateFrom > 0) {
      next = Math.max(state.firstIndex(), Math.min(next, truncateFrom));
    }
    List<StoredEntry> entries = new ArrayList<>();
    for (int count = random.nextInt(4); count > 0; count--, next++) {
      entries.add(new StoredEntry(next, term, next - 1, 1, bytes(next)));
    }
    return new StorageWrite(
        1,
        random.nextBoolean() ? bytes(term) : null,
        truncateFrom,
        entries,
        random.nextBoolean() ? bytes(next) : null,
        random.nextInt(4) == 0 ? Math.max(0, next - random.nextInt(8)) : 0);
  }

  private static StorageWrite vote(long writeId, long term) {
    return new StorageWrite(writeId, bytes(term), 0, List.of(), null, 0);
  }

  private static ByteBuffer bytes(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(0, value);
  }

  private static final class Outcomes implements StorageListener {
    final List<String> reports = new ArrayList<>();

    @Override
    public void onDurable(long writeId) {
      reports.add("durable " + writeId);
    }

    @Override
    public void onFailure(long writeId, Throwable cause) {
      reports.add("failed " + writeId);
    }
  }

  /** Accepts writes, and leaves it to the test to report their outcomes. */
  private static final class SilentStorage implements NodeStorage {
    private final MemoryStorage memory = new MemoryStorage();
    private final UUID incarnation = memory.open("test", NODE);

    @Override
    public UUID open(String clusterId, NodeId nodeId) {
      return incarnation;
    }

    @Override
    public LogStorage openLog(String logId, StorageListener listener) {
      return memory.openLog(logId, new Outcomes());
    }

    @Override
    public void close() {
      memory.close();
    }
  }
}
