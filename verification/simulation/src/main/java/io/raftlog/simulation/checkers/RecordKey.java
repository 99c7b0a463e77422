package io.raftlog.simulation.checkers;

/**
 * Identifies a record. The payload of a record contains its key.
 *
 * @param producer the producer's ID
 * @param sequence the record's sequence
 * @param version increases when the sequence number is reused for another payload after a definite
 *     rejection
 */
public record RecordKey(String producer, long sequence, int version) {
  @Override
  public String toString() {
    return producer + "/" + sequence + "v" + version;
  }
}
