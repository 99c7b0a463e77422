package io.raftlog.examples.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Consistency;
import io.raftlog.Failure;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.ReadResult;
import io.raftlog.Subscription;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * Appends each row of an {@link OutboxTable} to a log exactly once, even if its process is killed
 * at any point. It repeats two steps:
 *
 * <ol>
 *   <li>Read the log from the table's mark to its end, and delete the rows whose ids are there.
 *   <li>Append the oldest remaining rows, each with its id in a header.
 * </ol>
 *
 * <p>The relay never derives its position from row numbers. A rollback leaves a gap in them, and a
 * slow transaction commits a low number late, so that would duplicate or lose rows.
 */
public final class OutboxRelay {
  /** The header that holds the id of a record's row. */
  public static final String ID_HEADER = "outbox-id";

  private static final int READ_RECORDS = 1_000;
  private static final long POLL_MILLIS = 100;

  private OutboxRelay() {}

  /**
   * Runs until the thread is interrupted, another relay takes over, or a call fails permanently.
   * After a failure, it is safe to register the producer again and to call this method again.
   *
   * @param producer from {@link RaftLog#producer}, with the same id for every relay of this table.
   *     Registering it fences the previous relay, so none of that relay's appends can arrive after
   *     step 1
   */
  public static void run(OutboxTable table, RaftLog log, Producer producer)
      throws InterruptedException, ExecutionException {
    // The subscription keeps retention from trimming the records that step 1 still needs.
    try (Subscription retained = retry(() -> log.subscription(producer.id()))) {
      while (true) {
        deleteAppendedRows(table, log, retained);
        List<Message> messages = table.oldestRows().stream().map(OutboxRelay::messageOf).toList();
        if (messages.isEmpty()) {
          Thread.sleep(POLL_MILLIS);
        } else {
          producer.whenRoom(() -> producer.appendMessages(messages)).get();
        }
      }
    }
  }

  private static void deleteAppendedRows(OutboxTable table, RaftLog log, Subscription retained)
      throws InterruptedException, ExecutionException {
    long mark = table.mark();
    long next = mark == 0 ? retained.position() : mark; // A new outbox may join a trimmed log.
    long end = retry(() -> log.endOffset(Consistency.LINEARIZABLE));
    if (next > end) {
      throw new IllegalStateException(
          "the outbox mark %s is beyond the log's end %s; was the log restored?"
              .formatted(next, end));
    }
    while (next < end) {
      long from = next;
      ReadResult read = retry(() -> log.read(from, READ_RECORDS));
      table.delete(idsIn(read.records()), read.nextOffset());
      retry(() -> retained.commit(Math.max(retained.position(), read.nextOffset())));
      next = read.nextOffset();
    }
  }

  private static Message messageOf(OutboxTable.Row row) {
    return Message.of(row.payload()).withHeader(ID_HEADER, row.id().toString().getBytes(UTF_8));
  }

  private static List<UUID> idsIn(List<LogRecord> records) {
    return records.stream()
        .flatMap(record -> record.headers().stream())
        .filter(header -> header.name().equals(ID_HEADER))
        .map(header -> UUID.fromString(UTF_8.decode(header.value()).toString()))
        .toList();
  }

  /** Retries an idempotent call while its failure is temporary, as during an election. */
  private static <T> T retry(Supplier<CompletableFuture<T>> call)
      throws InterruptedException, ExecutionException {
    while (true) {
      try {
        return call.get().get();
      } catch (ExecutionException e) {
        if (Failure.of(e).retry() != Failure.Retry.LATER) {
          throw e;
        }
        Thread.sleep(POLL_MILLIS);
      }
    }
  }
}
