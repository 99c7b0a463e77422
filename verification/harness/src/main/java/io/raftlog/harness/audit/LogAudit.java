package io.raftlog.harness.audit;

import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.ReadResult;
import io.raftlog.harness.Waiting;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/** Checks one node's log, record by record, against the published records. Not thread-safe. */
public final class LogAudit {
  private static final int DIGEST_BYTES_SHOWN = 6;
  private static final Duration CATCH_UP_LIMIT = Duration.ofMinutes(2);

  private final Map<String, Seen> producers = new LinkedHashMap<>();
  private final MessageDigest digest = sha256();
  private final ByteBuffer numbers = ByteBuffer.allocate(3 * Long.BYTES);
  private long records;
  private long doubled;
  private long reordered;
  private long foreign;
  private long misplaced;

  /** The records of one producer that were found so far. */
  private static final class Seen {
    private final Ledger ledger;
    private final BitSet sequences = new BitSet();

    Seen(Ledger ledger) {
      this.ledger = ledger;
    }
  }

  public LogAudit(Collection<Ledger> ledgers) {
    ledgers.forEach(ledger -> producers.put(ledger.producerId(), new Seen(ledger)));
  }

  /**
   * Waits until a node has as many records as were published, and checks its whole log. Blocks.
   *
   * @param batch the number of records in each read
   * @param progress gets the number of records that were read so far
   */
  public Findings read(String nodeId, RaftLog log, int batch, LongConsumer progress)
      throws InterruptedException {
    long published =
        producers.values().stream().mapToLong(seen -> seen.ledger.source().count()).sum();
    Waiting.until(
        nodeId + " to have all records",
        CATCH_UP_LIMIT,
        () -> log.status().endOffset() >= published);
    ReadResult result = log.blocking().read(0, batch);
    while (!result.records().isEmpty()) {
      result.records().forEach(this::accept);
      progress.accept(records);
      result = log.blocking().read(result.nextOffset(), batch);
    }
    return findings();
  }

  /** Checks the next record of the log. */
  public void accept(LogRecord record) {
    if (record.offset() != records) {
      misplaced++;
    }
    records++;
    addToDigest(record);
    Seen seen = producers.get(record.producerId());
    if (seen == null
        || record.sequence() >= seen.ledger.source().count()
        || !isPublished(record, seen.ledger)) {
      foreign++;
      return;
    }
    int sequence = (int) record.sequence();
    if (seen.sequences.get(sequence)) {
      doubled++;
      return;
    }
    if (sequence < seen.sequences.length() - 1) {
      reordered++;
    }
    seen.sequences.set(sequence);
    if (!seen.ledger.allows(sequence, record.offset())) {
      misplaced++;
    }
  }

  private static boolean isPublished(LogRecord record, Ledger ledger) {
    byte[] published = ledger.source().payload(record.sequence());
    return record.payload().equals(ByteBuffer.wrap(published));
  }

  /** Returns the findings. Must be called after the last record of the log. */
  public Findings findings() {
    long lost = 0;
    for (Seen seen : producers.values()) {
      lost += seen.ledger.source().count() - seen.sequences.cardinality();
    }
    byte[] shown = new byte[DIGEST_BYTES_SHOWN];
    System.arraycopy(digest.digest(), 0, shown, 0, shown.length);
    return new Findings(
        records, lost, doubled, reordered, foreign, misplaced, HexFormat.of().formatHex(shown));
  }

  private void addToDigest(LogRecord record) {
    numbers.clear();
    numbers.putLong(record.offset()).putLong(record.timestamp()).putLong(record.sequence());
    digest.update(numbers.flip());
    digest.update(record.producerId().getBytes(StandardCharsets.UTF_8));
    digest.update(record.payload());
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
