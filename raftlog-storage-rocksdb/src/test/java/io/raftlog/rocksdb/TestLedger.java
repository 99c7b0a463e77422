package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.spi.StoredEntry;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/** A log that is never trimmed, whose random entries and checkpoints can be verified later. */
final class TestLedger {
  static final int ENTRY_BYTES = 200;

  final TestLog log;

  TestLedger(RocksDbStorage node, String logId) {
    log = new TestLog(node, logId);
  }

  static ByteBuffer entry(long index) {
    return randomBytes(ENTRY_BYTES, index);
  }

  private static ByteBuffer randomBytes(int length, long seed) {
    byte[] bytes = new byte[length];
    new SplittableRandom(seed).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  /** Appends entries without waiting for them. */
  void append(int count) {
    log.append(
        LongStream.range(log.nextIndex(), log.nextIndex() + count)
            .mapToObj(index -> new StoredEntry(index, 1, index - 1, 1, entry(index)))
            .toList());
  }

  /** Writes a checkpoint that depends on the last index, without waiting for it. */
  void checkpoint(int bytes) {
    log.write(null, 0, List.of(), randomBytes(bytes, -log.nextIndex()), 0);
  }

  /** Asserts that the log was opened with the checkpoint that followed its last entry. */
  void assertCheckpoint(int bytes) {
    assertThat(log.stored.checkpoint()).isEqualTo(randomBytes(bytes, -log.nextIndex()));
  }

  void assertEntries(long count) {
    assertThat(log.nextIndex()).isEqualTo(count + 1);
    for (long index = 1; index <= count; ) {
      List<ByteBuffer> entries = log.storage.read(index, 1 << 20);
      assertThat(entries)
          .isNotEmpty()
          .isEqualTo(
              LongStream.range(index, index + entries.size()).mapToObj(TestLedger::entry).toList());
      index += entries.size();
    }
  }
}
