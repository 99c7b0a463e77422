package io.raftlog.internal.replica.append;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.tables.Check;
import io.raftlog.internal.replica.tables.ForgottenRecords;
import io.raftlog.internal.replica.tables.ForgottenRecords.Place;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Replays a log in which each entry has one record of every writer. */
class StoredRetriesTest {
  private static final int WRITERS = 3_000;
  private static final int ENTRIES = 8;

  private final List<LogEntry> log =
      IntStream.range(0, ENTRIES).mapToObj(StoredRetriesTest::entry).toList();
  private final StoredRetries retries = new StoredRetries(CountedEntries::new, Runnable::run);
  private int lookups;

  @Test
  void shouldContinueTheSearchOfEachOfManyWriters() {
    replay(0);
    lookups = 0;

    for (int sequence = 1; sequence < ENTRIES - 1; sequence++) {
      replay(sequence);
    }

    // The rest of the previous record's entry, and the entry with the wanted record.
    assertThat(lookups).isLessThanOrEqualTo(2 * WRITERS * (ENTRIES - 2));
  }

  private void replay(int sequence) {
    for (int writer = 0; writer < WRITERS; writer++) {
      PendingAppend.Records append =
          new PendingAppend.Records(
              id(writer), 0, sequence, record(writer, sequence).crcs(), 0, null, null);
      Place last = new Place(ENTRIES - 1, offset(writer, ENTRIES - 1));
      append.uncompared =
          new ForgottenRecords(sequence, sequence + 1L, new Place(-1, -1), last, ENTRIES);

      assertThat(retries.tryCompare(append, () -> {})).isTrue();

      assertThat(append.check)
          .isEqualTo(new Check(Check.Kind.DUPLICATE, 0, offset(writer, sequence), 0));
    }
  }

  /** Returns an id that shares its hash code with another writer's id. */
  private static ProducerId id(int writer) {
    return ProducerId.of((writer % 2 == 0 ? "Aa" : "BB") + writer / 2);
  }

  private static RecordBodies record(int writer, int sequence) {
    return RecordBodies.copyOf((writer + ":" + sequence).getBytes(UTF_8));
  }

  private static long offset(int writer, int sequence) {
    return (long) sequence * WRITERS + writer;
  }

  private static LogEntry entry(int sequence) {
    EntryDraft draft = new EntryDraft(0);
    for (int writer = 0; writer < WRITERS; writer++) {
      int unused = draft.append(id(writer), 0, sequence, record(writer, sequence));
    }
    ByteBuffer body = draft.finish();
    return LogEntry.seal(
        new EntryHeader(
            EntryKind.RECORDS, body.limit(), WRITERS, sequence + 1L, 1, offset(0, sequence), 0, 0),
        body);
  }

  private final class CountedEntries implements StoredRetries.Entries {
    @Override
    public long startOffset() {
      return 0;
    }

    @Override
    public long endOffset() {
      return offset(0, ENTRIES);
    }

    @Override
    public CompletableFuture<?> scan(Consumer<LongFunction<LogEntry>> task) {
      task.accept(
          offset -> {
            lookups++;
            return log.get((int) (offset / WRITERS));
          });
      return CompletableFuture.completedFuture(true);
    }
  }
}
