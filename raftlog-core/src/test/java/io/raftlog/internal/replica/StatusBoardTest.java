package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogStatus;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageListener;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests that a replica's status reports a hung storage. */
class StatusBoardTest {
  private final MemoryStorage storage = new MemoryStorage();
  private final Replica replica =
      Replicas.lonely(Configs.single(), new SplittableRandom(1), this::open);

  private boolean hangs;
  private long lastWriteId;
  private StorageListener listener;

  private LogStorage open(StorageListener listens) {
    listener = listens;
    storage.open("cluster", Configs.node(1));
    return storage.openLog(
        "log",
        new StorageListener() {
          @Override
          public void onDurable(long writeId) {
            lastWriteId = writeId;
            if (!hangs) {
              listens.onDurable(writeId);
            }
          }

          @Override
          public void onFailure(long writeId, Throwable cause) {
            listens.onFailure(writeId, cause);
          }
        });
  }

  @Test
  void shouldNotBeReadyWhileTheStorageHangs() {
    // given
    long now = 0;
    while (!replica.status().isReady()) {
      now += Configs.ELECTION_NANOS;
      replica.doWork(now);
      assertThat(now).isLessThan(100 * Configs.ELECTION_NANOS);
    }
    // when
    hangs = true;
    var append =
        replica.appends().append(ProducerId.of("p"), 0, 0, RecordBodies.of(List.of(new byte[1])));
    replica.doWork(now);
    long limit = LogStatus.MAX_STORAGE_DELAY.toNanos();
    replica.doWork(now + limit - 1);
    // then
    assertThat(replica.status().isReady()).isTrue();
    assertThat(replica.status().storageDelay()).isEqualTo(Duration.ofNanos(limit - 1));
    // when
    replica.doWork(now + limit);
    // then
    assertThat(replica.status().isReady()).isFalse();
    assertThat(replica.status().isAlive()).isTrue();
    // when
    hangs = false;
    listener.onDurable(lastWriteId);
    replica.doWork(now + limit + 1);
    // then
    assertThat(replica.status().isReady()).isTrue();
    assertThat(replica.status().storageDelay()).isZero();
    assertThat(append).isDone();
  }
}
