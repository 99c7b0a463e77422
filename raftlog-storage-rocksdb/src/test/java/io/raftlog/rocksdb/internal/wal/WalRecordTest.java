package io.raftlog.rocksdb.internal.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests the encoding and memory use of a write-ahead log record. */
class WalRecordTest {
  private static final ByteBuffer KEY = ByteBuffer.wrap(new byte[] {7});

  @Test
  void shouldEncodeValuesOfAllLengthsInOrder() {
    WalRecord record = new WalRecord();
    Random random = new Random(1);
    for (int round = 0; round < 5; round++) {
      ByteArrayOutputStream expected = new ByteArrayOutputStream();
      for (int i = 0; i < 300; i++) {
        byte[] value = new byte[WalRecord.LARGE_BYTES - 5 + random.nextInt(10)];
        random.nextBytes(value);
        int at = record.add(WalRecord.PUT, (byte) 1, KEY, ByteBuffer.wrap(value));
        expected.writeBytes(new byte[] {WalRecord.PUT, 1, 0, 1, 0, 0});
        expected.writeBytes(new byte[] {(byte) (value.length >> 8), (byte) value.length, 7});
        assertThat(at).isEqualTo(expected.size());
        expected.writeBytes(value);
      }

      ByteBuffer bytes = ByteBuffer.allocate(record.length());
      record.payload().forEach(piece -> bytes.put(piece.duplicate()));
      assertThat(bytes.array()).isEqualTo(expected.toByteArray());
      record.clear();
    }
  }

  @Test
  void shouldUseNoDirectMemoryRegardlessOfSize() {
    long before = directBytes();
    WalRecord record = new WalRecord();
    for (int length : new int[] {10, WalRecord.LARGE_BYTES - 1, 600_000}) {
      ByteBuffer value = ByteBuffer.allocate(length);
      for (long bytes = 0; bytes < WalRecord.MAX_BATCH_BYTES; bytes += length) {
        record.add(WalRecord.PUT, (byte) 1, KEY, value);
      }
    }

    assertThat(directBytes()).isLessThanOrEqualTo(before);
  }

  private static long directBytes() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }
}
