package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.spi.StoredEntry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;

/** A {@link TestCluster} for retention tests, in which each payload contains its own offset. */
final class TrimmedCluster implements AutoCloseable {
  static final int RECORD_BYTES = 1000;

  final TestCluster nodes;
  private long appended;

  TrimmedCluster(int size, Retention retention) {
    LogOptions.Builder options = TestCluster.fast().compression(Compression.OFF).cacheBytes(0);
    if (!retention.equals(Retention.FOREVER)) {
      options.retention(retention);
    }
    nodes = TestCluster.started(size, options.build());
  }

  static byte[] payload(long offset) {
    return ByteBuffer.allocate(RECORD_BYTES).putLong(offset).array();
  }

  static void until(Callable<Boolean> condition) {
    await().atMost(SOON).pollInterval(Duration.ofMillis(5)).until(condition);
  }

  RaftLog leader() {
    return nodes.log(nodes.awaitLeader());
  }

  String follower() {
    return nodes.other(nodes.awaitLeader());
  }

  /** Appends records one at a time, so that each gets its own entry. */
  void append(RaftLog log, int count) {
    for (int i = 0; i < count; i++) {
      assertThat(get(log.append("p", appended, payload(appended))).offset()).isEqualTo(appended);
      appended++;
    }
  }

  /** Waits until each of the given nodes stores at most this many records. */
  void awaitStored(List<String> ids, long records) {
    for (String id : ids) {
      until(
          () ->
              nodes.stored(id).entries().stream().mapToLong(StoredEntry::recordCount).sum()
                  <= records);
    }
  }

  /** Waits until all running nodes have this start offset, and verifies their remaining records. */
  void assertAllBeginAt(long start) {
    for (String id : nodes.running()) {
      RaftLog log = nodes.log(id);
      until(() -> log.status().startOffset() >= start && log.status().endOffset() == appended);
      assertThat(failure(log.read(start - 1), OffsetTrimmedException.class).startOffset())
          .isEqualTo(start);
      assertThat(get(log.offsetAt(Instant.EPOCH))).isEqualTo(start);
      assertRecordsFrom(log, start);
    }
  }

  /** Reads each record separately, because a longer read may end where the cached entries end. */
  void assertRecordsFrom(RaftLog log, long start) {
    for (long offset = start; offset < appended; offset++) {
      assertThat(get(log.read(offset, 1)).records().get(0).payloadBytes())
          .isEqualTo(payload(offset));
    }
  }

  void restartAll() {
    nodes.running().forEach(nodes::stop);
    nodes.startAll();
  }

  @Override
  public void close() {
    nodes.close();
  }
}
