package io.raftlog.harness.audit;

/**
 * The records that one producer publishes: its outbox. It must always return the same bytes for a
 * sequence, even after a restart. In an application it is a table or a file.
 */
public interface RecordSource {
  /** The number of records. Their sequences are 0 to count - 1. */
  long count();

  /** The payload of the record with a sequence. */
  byte[] payload(long sequence);
}
