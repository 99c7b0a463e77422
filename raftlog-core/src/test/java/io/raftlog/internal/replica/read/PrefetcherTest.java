package io.raftlog.internal.replica.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.spi.StorageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests which thread reads which entry, in virtual time. Each entry holds ten records. */
class PrefetcherTest {
  private static final long HANDOFF_NANOS = 50_000;

  private final List<Long> read = new ArrayList<>();
  private final List<Long> fetched = new ArrayList<>();
  private long now;
  private boolean isPrefetching;
  private long readNanos = 1_000_000;
  private long queuedNanos = HANDOFF_NANOS;
  private int entryBytes = 100;
  private long corruptOffset = -1;
  private Executor threads =
      task -> {
        now += HANDOFF_NANOS;
        isPrefetching = true;
        task.run();
        isPrefetching = false;
      };
  private final Prefetcher prefetcher =
      new Prefetcher(
          task -> threads.execute(task), () -> now, offset -> offset / 10 + 1, this::readEntry);

  @Test
  void shouldPrefetchLaterEntriesAfterWaitingTwiceForTheDisk() {
    readAll(0, 10, 20, 30, 40);

    assertThat(read).containsExactly(0L, 10L, 20L);
    assertThat(fetched).containsExactly(30L, 40L);
  }

  @Test
  void shouldNotPrefetchIfReadingIsAsFastAsAHandoff() {
    readNanos = HANDOFF_NANOS;

    readAll(0, 10, 20, 30);

    assertThat(fetched).isEmpty();
  }

  @Test
  void shouldPrefetchForAReadThatWasQueued() {
    readAll(0);
    queuedNanos = 100 * readNanos;

    readAll(0, 10, 20, 30);

    assertThat(fetched).containsExactly(30L);
  }

  @Test
  void shouldCorrectAHandoffEstimateThatWasTooLow() {
    readNanos = HANDOFF_NANOS / 2;
    queuedNanos = 1;
    readAll(0, 10, 20, 30);
    queuedNanos = HANDOFF_NANOS;

    readAll(40, 50, 60, 70);

    assertThat(fetched).containsExactly(30L);
  }

  @Test
  void shouldPrefetchAnEntryOnceForSeveralRecords() {
    readAll(0, 10, 11, 20, 21, 30, 31, 32, 40);

    assertThat(fetched).containsExactly(30L, 40L);
  }

  @Test
  void shouldLimitThePrefetchedBytes() {
    entryBytes = (int) (RecordScan.MAX_BYTES / 2 + 1);

    readAll(0, 10, 20, 30, 40, 50);

    assertThat(fetched).containsExactly(30L, 40L);
    assertThat(read).containsExactly(0L, 10L, 20L, 40L, 50L);
  }

  @Test
  void shouldLeaveAFailedEntryToTheRead() {
    corruptOffset = 30;

    readAll(0, 10, 20, 30, 40);

    assertThat(read).containsExactly(0L, 10L, 20L, 30L, 40L);
  }

  @Test
  void shouldReadAloneIfNoThreadIsFree() {
    threads =
        task -> {
          throw new RejectedExecutionException();
        };

    readAll(0, 10, 20, 30);

    assertThat(read).containsExactly(0L, 10L, 20L, 30L);
  }

  @Test
  void shouldStopPrefetchingWhenTheReadEndsEarly() {
    List<Runnable> late = new ArrayList<>();
    threads = late::add;
    List<LogEntry> result =
        prefetcher
            .task(
                new long[] {0, 10, 20, 30}, entries -> List.of(entries.apply(0), entries.apply(10)))
            .get();

    late.forEach(Runnable::run);

    assertThat(result).hasSize(2);
    assertThat(late).hasSize(1);
    assertThat(read).containsExactly(0L, 10L);
  }

  private void readAll(long... offsets) {
    Supplier<Boolean> task =
        prefetcher.task(
            offsets, entries -> LongStream.of(offsets).allMatch(at -> entries.apply(at).holds(at)));
    now += queuedNanos;
    assertThat(task.get()).as("each entry holds its offset").isTrue();
  }

  private LogEntry readEntry(long offset) {
    if (isPrefetching) {
      return fetchEntry(offset);
    }
    now += readNanos;
    read.add(offset);
    return entry(offset);
  }

  private LogEntry fetchEntry(long offset) {
    if (offset == corruptOffset) {
      throw StorageException.corrupted("wrong checksum", null);
    }
    fetched.add(offset);
    return entry(offset);
  }

  private LogEntry entry(long offset) {
    long number = offset / 10;
    return LogEntry.seal(
        new EntryHeader(EntryKind.RECORDS, entryBytes, 10, number + 1, 1, 10 * number, 0, 0),
        ByteBuffer.allocate(entryBytes));
  }
}
