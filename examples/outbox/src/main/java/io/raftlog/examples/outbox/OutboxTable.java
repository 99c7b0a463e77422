package io.raftlog.examples.outbox;

import java.util.List;
import java.util.UUID;

/**
 * The outbox in the application's database. The application inserts a row in the same transaction
 * as its other changes, and the {@link OutboxRelay} moves the rows to the log. In SQL:
 *
 * <pre>
 * CREATE TABLE outbox (n BIGINT GENERATED ALWAYS AS IDENTITY, id UUID PRIMARY KEY, payload BYTEA);
 * CREATE TABLE outbox_mark (mark BIGINT NOT NULL);
 * INSERT INTO outbox_mark VALUES (0);
 * </pre>
 *
 * <p>The column {@code n} only sorts the rows. It may have gaps, and rows may commit in any order.
 */
public interface OutboxTable {
  /**
   * A message that is waiting in the outbox.
   *
   * @param id unique among all rows, including deleted ones
   * @param payload the payload of the record
   */
  @SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
  record Row(UUID id, byte[] payload) {}

  /**
   * Returns the oldest committed rows, no more than fit into one append: {@code SELECT id, payload
   * FROM outbox ORDER BY n LIMIT 100}.
   */
  List<Row> oldestRows() throws InterruptedException;

  /**
   * Returns the mark, which is a log offset. The rows of all records before it have been deleted.
   */
  long mark();

  /**
   * Deletes rows and advances the mark, in one transaction. Rows that are already deleted are
   * ignored.
   *
   * <pre>
   * DELETE FROM outbox WHERE id = ANY (:ids);
   * UPDATE outbox_mark SET mark = GREATEST(mark, :mark);
   * </pre>
   */
  void delete(List<UUID> ids, long mark);
}
