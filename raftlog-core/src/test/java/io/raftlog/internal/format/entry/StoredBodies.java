package io.raftlog.internal.format.entry;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;

/** Shows tests of other packages what {@link RecordBodies} puts into an entry. */
public final class StoredBodies {
  private StoredBodies() {}

  /** The body of the only record, without its length, checksum and attributes. */
  public static byte[] only(RecordBodies bodies) {
    assertThat(bodies.count()).isOne();
    ByteBuffer record = ByteBuffer.allocate((int) bodies.encodedBytes());
    bodies.put(record);
    return SampleEntries.bytes(record.position(EntryLayout.RECORD_HEADER_BYTES));
  }
}
