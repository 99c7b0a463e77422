package io.raftlog.rocksdb.internal.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.NodeStartException;
import io.raftlog.NodeStartException.Reason;
import io.raftlog.rocksdb.CrashImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/**
 * Tests recovery of a write-ahead log that is corrupted or torn at many byte positions, without
 * RocksDB.
 */
class WalRecoveryTest {
  private static final UUID INCARNATION = new UUID(1, 2);

  /** The value size of each test record. The fourth record spans several pages. */
  private static final int[] VALUE_BYTES = {20, 40, 1, 9_000, 20, 60};

  private static final int LAST = VALUE_BYTES.length;

  /** A small file size, so that a file is full after a few records. */
  private static final int FILE_BYTES = 64 << 10;

  @TempDir Path temp;
  private Path directory;

  /** The values that the last recovery replayed, by record number. */
  private final Map<Long, byte[]> replayed = new TreeMap<>();

  /** The start position of each record, followed by the end position of the log. */
  private final List<Integer> recordStarts = new ArrayList<>();

  /** The original contents of the log's only file. */
  private byte[] intact;

  @BeforeEach
  void write() throws Exception {
    directory = temp.resolve("wal");
    WalDirectory.format(directory, INCARNATION);
    try (WriteAheadLog log = open(0, 0)) {
      long position = WalFile.FIRST_RECORD;
      for (int i = 1; i <= LAST; i++) {
        recordStarts.add((int) position);
        WalRecord record = record(value(i));
        position = WalFile.end(position, record.length());
        assertThat(log.append(record)).isEqualTo(i);
      }
      recordStarts.add((int) position);
    }
    intact = Files.readAllBytes(file(1));
  }

  private static byte[] value(int record) {
    byte[] value = new byte[VALUE_BYTES[record - 1]];
    new Random(record).nextBytes(value);
    return value;
  }

  private static WalRecord record(byte[] value) {
    WalRecord record = new WalRecord();
    record.add(WalRecord.PUT, (byte) 1, ByteBuffer.wrap(new byte[] {7}), ByteBuffer.wrap(value));
    return record;
  }

  private Path file(int name) {
    return directory.resolve("%06d.wal".formatted(name));
  }

  private WriteAheadLog open(long applied, long durable) throws IOException, RocksDBException {
    return open(INCARNATION, applied, durable);
  }

  private WriteAheadLog open(UUID incarnation, long applied, long durable)
      throws IOException, RocksDBException {
    replayed.clear();
    return WalRecovery.run(
        "n1", new WalDirectory(directory), incarnation, FILE_BYTES, applied, durable, this::accept);
  }

  private void accept(long number, long fileNumber, long position, ByteBuffer payload)
      throws RocksDBException {
    WalRecord.decode(
        payload,
        new WalRecord.Operations() {
          @Override
          public void put(byte family, ByteBuffer key, ByteBuffer value) {
            assertThat(family).isEqualTo((byte) 1);
            assertThat(key).isEqualTo(ByteBuffer.wrap(new byte[] {7}));
            byte[] copy = new byte[value.remaining()];
            value.get(copy);
            replayed.put(number, copy);
          }

          @Override
          public void entry(byte family, ByteBuffer key, ByteBuffer bytes, int at) {
            throw new AssertionError("no entry was put");
          }

          @Override
          public void delete(byte family, ByteBuffer key) {
            throw new AssertionError("nothing was deleted");
          }

          @Override
          public void deleteRange(byte family, ByteBuffer from, ByteBuffer to) {
            throw new AssertionError("nothing was deleted");
          }
        });
  }

  private void assertRejected(long applied, long durable) throws IOException {
    Map<Path, byte[]> before = contents();
    assertCorrupted(() -> open(applied, durable).close());
    Map<Path, byte[]> after = contents();
    assertThat(after.keySet()).isEqualTo(before.keySet());
    after.forEach((file, bytes) -> assertThat(bytes).isEqualTo(before.get(file)));
  }

  private Map<Path, byte[]> contents() throws IOException {
    Map<Path, byte[]> contents = new TreeMap<>();
    for (Path file : new WalDirectory(directory).files()) {
      contents.put(file, Files.readAllBytes(file));
    }
    return contents;
  }

  private static void assertCorrupted(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            NodeStartException.class,
            e -> assertThat(e.reason()).as(e.getMessage()).isEqualTo(Reason.CORRUPTED));
  }

  private void assertEndsAt(int lastRecord, long durable) throws Exception {
    try (WriteAheadLog log = open(0, durable)) {
      assertThat(log.lastRecord()).isEqualTo(lastRecord);
    }
    assertThat(replayed).hasSize(lastRecord);
    replayed.forEach((number, value) -> assertThat(value).isEqualTo(value(number.intValue())));
  }

  private int startOf(int record) {
    return recordStarts.get(record - 1);
  }

  @Test
  void shouldReplayAnIntactLog() throws Exception {
    assertEndsAt(LAST, LAST);
    assertThat(Files.readAllBytes(file(1))).isEqualTo(intact);
  }

  @Test
  void shouldReplayOnlyUnflushedRecords() throws Exception {
    open(LAST - 2, 0).close();
    assertThat(replayed).containsOnlyKeys((long) LAST - 1, (long) LAST);
    open(LAST, 0).close();
    assertThat(replayed).isEmpty();
  }

  @Test
  void shouldDropATornLastRecordWhereverItIsTorn() throws Exception {
    for (int length = startOf(LAST); length < startOf(LAST + 1); length++) {
      byte[] torn = intact.clone();
      Arrays.fill(torn, length, torn.length, (byte) 0);
      boolean complete = Arrays.equals(torn, intact);
      Files.write(file(1), torn);

      assertEndsAt(complete ? LAST : LAST - 1, LAST - 1);
      if (!complete) {
        assertRejected(0, LAST);
      }
    }
  }

  @Test
  void shouldDropALastRecordOfWhichPagesAreMissing() throws Exception {
    int big = 4;
    byte[] torn = intact.clone();
    Arrays.fill(torn, startOf(big + 1), torn.length, (byte) 0);
    for (int page = startOf(big) / 4096; page <= startOf(big + 1) / 4096; page++) {
      byte[] missing = torn.clone();
      int from = Math.max(page * 4096, startOf(big));
      Arrays.fill(missing, from, Math.min((page + 1) * 4096, startOf(big + 1)), (byte) 0);
      Files.write(file(1), missing);

      assertEndsAt(big - 1, big - 1);
      assertRejected(0, big);
    }
  }

  @Test
  void shouldRejectAFlippedBitBeforeTheLastRecordRegardlessOfTheDurableMark() throws Exception {
    for (int position = startOf(1); position < startOf(LAST); position++) {
      if (isTestedPosition(position)) {
        CrashImage.flip(file(1), position);
        assertCorrupted(() -> open(0, 0).close());
        CrashImage.flip(file(1), position);
      }
    }
  }

  @Test
  void shouldRejectAFlippedBitInTheLastRecordOnlyWhenItWasDurable() throws Exception {
    for (int position = startOf(LAST); position < startOf(LAST + 1); position++) {
      if (isTestedPosition(position)) {
        CrashImage.flip(file(1), position);
        assertRejected(0, LAST);
        assertEndsAt(LAST - 1, LAST - 1);
        CrashImage.flip(file(1), position);
      }
    }
  }

  @Test
  void shouldSkipAFlippedBitOnlyInARecordAlreadyFlushedToTables() throws Exception {
    int applied = 4;
    for (int position = startOf(1); position < startOf(LAST); position += 3) {
      if (isTestedPosition(position)) {
        CrashImage.flip(file(1), position);
        if (position < startOf(applied + 1)) {
          open(applied, 0).close();
          assertThat(replayed).containsOnlyKeys((long) LAST - 1, (long) LAST);
        } else {
          assertRejected(applied, 0);
        }
        CrashImage.flip(file(1), position);
      }
    }
  }

  @Test
  void shouldSkipZerosOnlyIfTheyEndWithinFlushedRecords() throws Exception {
    for (int next = 3; next <= LAST + 1; next++) {
      byte[] damaged = intact.clone();
      Arrays.fill(damaged, startOf(2), startOf(next), (byte) 0);
      Files.write(file(1), damaged);

      assertRejected(next - 2, 0);
      if (next > LAST) {
        assertRejected(LAST, 0); // No intact record remains to show where the log ends.
      } else {
        try (WriteAheadLog log = open(next - 1, 0)) {
          assertThat(log.lastRecord()).isEqualTo(LAST);
          assertThat(log.position()).isEqualTo(startOf(LAST + 1));
        }
        assertThat(replayed).hasSize(LAST + 1 - next);
      }
    }
  }

  /**
   * Returns whether to test a bit flip at this position. Excludes the padding in and between
   * records, which no checksum covers, and most bytes of a long payload.
   */
  private boolean isTestedPosition(int position) {
    int i = 1;
    while (startOf(i + 1) <= position) {
      i++;
    }
    int inRecord = position - startOf(i);
    if (inRecord > 200 && inRecord % 101 != 0) {
      return false; // Sample a long payload instead of testing every byte.
    }
    int end = WalFile.RECORD_HEADER_BYTES + record(value(i)).length();
    return inRecord < 20 || (inRecord >= WalFile.RECORD_HEADER_BYTES && inRecord < end);
  }

  @Test
  void shouldRejectAFlippedBitInTheFilesHeader() throws Exception {
    for (int position = 0; position < WalHeader.BYTES; position++) {
      CrashImage.flip(file(1), position);
      assertRejected(0, 0);
      CrashImage.flip(file(1), position);
    }
  }

  @Test
  void shouldRejectAFileWhoseDurableRecordsWereTruncated() throws Exception {
    for (int length :
        new int[] {0, 1, 43, 4096, startOf(2), startOf(4) + 100, startOf(LAST + 1) - 8}) {
      Files.write(file(1), Arrays.copyOf(intact, length));
      assertRejected(0, LAST);
    }
    Files.delete(file(1));
    assertRejected(0, 0);
  }

  @Test
  void shouldReplayARecordThatEndsAtTheLastByteOfTheFile() throws Exception {
    int end = startOf(LAST) + WalFile.RECORD_HEADER_BYTES + record(value(LAST)).length();
    Files.write(file(1), Arrays.copyOf(intact, end));

    WalRecovery.inspect("n1", new WalDirectory(directory), INCARNATION, 0, 0, this::accept);

    assertThat(replayed.get((long) LAST)).isEqualTo(value(LAST));
  }

  @Test
  void shouldRejectALogThatIsOlderThanTheTables() throws Exception {
    open(LAST, 0).close();
    assertRejected(LAST + 1, 0);
  }

  @Test
  void shouldRejectTheLogOfAnotherDirectory() {
    assertCorrupted(() -> open(new UUID(1, 3), 0, 0).close());
  }

  @Test
  void shouldRejectALogWithoutFiles() throws Exception {
    Files.delete(file(1));
    assertRejected(0, 0);
    Files.delete(directory);
    assertRejected(0, 0);
  }

  /**
   * Detects {@link WalFile#rewrite} by the file's modification time. The test cannot observe
   * whether the write reaches the disk.
   */
  @Test
  void shouldRewriteTheLastRecordDuringRecovery() throws Exception {
    FileTime longAgo = FileTime.fromMillis(1000);
    Files.setLastModifiedTime(file(1), longAgo);

    open(LAST, LAST).close();

    assertThat(Files.getLastModifiedTime(file(1))).isGreaterThan(longAgo);
    assertThat(Files.readAllBytes(file(1))).isEqualTo(intact);
  }

  @Test
  void shouldContinueAfterATornRecord() throws Exception {
    byte[] torn = intact.clone();
    torn[startOf(LAST) + WalFile.RECORD_HEADER_BYTES] ^= 1;
    Files.write(file(1), torn);

    try (WriteAheadLog log = open(0, 0)) {
      assertThat(log.append(record(new byte[] {1}))).isEqualTo(LAST);
      assertThat(log.append(record(new byte[] {2}))).isEqualTo(LAST + 1);
    }

    open(0, LAST + 1).close();
    assertThat(replayed).hasSize(LAST + 1);
    assertThat(replayed.get((long) LAST)).containsExactly(1);
    assertThat(replayed.get((long) LAST + 1)).containsExactly(2);
  }

  /**
   * Appends 10,000-byte records through record number {@code upTo}, starting new files as needed.
   */
  private void fill(int upTo) throws Exception {
    try (WriteAheadLog log = open(0, 0)) {
      for (int i = LAST + 1; i <= upTo; i++) {
        if (log.isFull()) {
          log.beginFile();
        }
        log.append(record(new byte[10_000]));
      }
    }
  }

  @Test
  void shouldRequireOnlyFilesWithUnflushedRecords() throws Exception {
    fill(40);
    List<Path> files = new WalDirectory(directory).files();
    assertThat(files).hasSizeGreaterThan(4);

    // when the files before the first unflushed record are deleted
    int needed = (int) new WalDirectory(directory).fileOf(38, files.size());
    for (Path file : files.subList(0, needed - 1)) {
      Files.delete(file);
    }

    assertThat(new WalDirectory(directory).files()).hasSizeBetween(1, 2);
    try (WriteAheadLog log = open(37, 0)) {
      assertThat(log.lastRecord()).isEqualTo(40);
    }
    assertThat(replayed).containsOnlyKeys(38L, 39L, 40L);
    assertRejected(0, 0);
  }

  @Test
  void shouldFailToOpenWhenAFileIsMissingOrCorrupted() throws Exception {
    fill(30);
    List<Path> files = new WalDirectory(directory).files();
    assertThat(files).hasSizeGreaterThan(3);
    for (Path file : files) {
      byte[] bytes = Files.readAllBytes(file);
      Files.delete(file);
      assertRejected(0, 30);
      Files.write(file, bytes);
      CrashImage.flip(file, WalFile.FIRST_RECORD + 5000);
      assertRejected(0, 30);
      Files.write(file, bytes);
    }
  }

  @Test
  void shouldAcceptANewFileWithoutRecords() throws Exception {
    try (WriteAheadLog log = open(0, 0)) {
      log.beginFile();
    }
    assertThat(Files.exists(file(2))).isTrue();

    assertEndsAt(LAST, LAST);
    try (WriteAheadLog log = open(0, LAST)) {
      log.append(record(new byte[] {1}));
    }
    open(0, LAST + 1).close();
    assertThat(replayed).hasSize(LAST + 1);
  }

  @Test
  void shouldRejectALostRecordThatOnlyTheNextFilesHeaderProves() throws Exception {
    try (WriteAheadLog log = open(0, 0)) {
      log.beginFile();
    }

    CrashImage.flip(file(1), startOf(LAST));

    assertRejected(0, 0);
  }

  @Test
  void shouldRejectARenamedFile() throws Exception {
    Files.move(file(1), file(2));

    assertRejected(0, 0);
  }

  @Test
  void shouldDiscardAPartiallyCreatedFile() throws Exception {
    Files.write(directory.resolve("000002.wal.new"), new byte[100]);

    try (WriteAheadLog log = open(0, LAST)) {
      log.beginFile();
    }

    assertThat(directory.resolve("000002.wal.new")).doesNotExist();
    assertEndsAt(LAST, LAST);
  }

  @Test
  void shouldStoreARecordLargerThanTheConfiguredFileSize() throws Exception {
    byte[] value = new byte[5 << 20];
    new Random(1).nextBytes(value);
    try (WriteAheadLog log = open(0, 0)) {
      log.append(record(value));
      assertThat(log.isFull()).isTrue();
      log.beginFile();
      log.append(record(value));
    }

    open(LAST, LAST + 2).close();
    assertThat(replayed).hasSize(2).allSatisfy((n, bytes) -> assertThat(bytes).isEqualTo(value));
  }

  @Test
  void shouldNotMistakePayloadBytesForARecord() throws Exception {
    // given the bytes of a record with a higher number, as they were in this very file
    int position = startOf(LAST + 1);
    int length;
    try (WriteAheadLog log = open(0, 0)) {
      WalRecord later = record(new byte[8]);
      length = WalFile.RECORD_HEADER_BYTES + later.length();
      log.append(record(new byte[1000]));
      position = (int) WalFile.end(position, record(new byte[1000]).length());
      log.append(later);
    }
    byte[] bytes = Files.readAllBytes(file(1));
    byte[] copy = Arrays.copyOfRange(bytes, position, position + length);
    Files.write(file(1), intact);

    // when a torn record's payload contains those bytes at every alignment
    assertThat(length % 2).as("an odd length gives each copy a different alignment").isOne();
    ByteBuffer copies = ByteBuffer.allocate(8 * length);
    for (int shift = 0; shift < 8; shift++) {
      copies.put(copy);
    }
    try (WriteAheadLog log = open(0, 0)) {
      log.append(record(copies.array()));
    }
    CrashImage.flip(file(1), startOf(LAST + 1) + WalFile.RECORD_HEADER_BYTES);

    // then recovery does not mistake the copies for a later record
    assertEndsAt(LAST, LAST);
  }

  @Test
  void shouldFailToOpenWhenALaterHeaderFollowsACorruptedRecord() throws Exception {
    // given a log whose second-to-last record is completely zeroed
    byte[] damaged = intact.clone();
    Arrays.fill(damaged, startOf(LAST - 1), startOf(LAST), (byte) 0);
    // and whose last record has a torn payload
    damaged[startOf(LAST) + WalFile.RECORD_HEADER_BYTES] ^= 1;
    Files.write(file(1), damaged);

    // then recovery fails, because the last header proves that the zeroed record was durable
    assertRejected(0, 0);
  }

  @Test
  void shouldNotMistakeOldBytesForALaterRecordWhenItsNumberIsImpossible() throws Exception {
    // given stale bytes after the log's end that happen to form a header with a valid checksum
    long position = startOf(LAST + 1) + 4096L;
    long impossible = 0x1234_5678_9ABC_DEF0L;
    int length = 5;
    int payloadCrc = 6;
    byte[] bytes = intact.clone();
    try (WalFile file = WalFile.open(file(1))) {
      ByteBuffer.wrap(bytes, (int) position, WalFile.RECORD_HEADER_BYTES)
          .putLong(impossible)
          .putInt(length)
          .putInt(payloadCrc)
          .putInt(file.headerChecksum(position, impossible, length, payloadCrc));
    }
    Files.write(file(1), bytes);

    // then the header is ignored, because that many records could not fit before it
    assertEndsAt(LAST, LAST);
  }
}
