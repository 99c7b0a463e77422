package io.raftlog.benchmarks.kernels;

import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures the encoding of an entry: fills a reused buffer with single appends of one producer,
 * copies the entry out of it, and adds the header with the checksum. A leader does the same with
 * appends on its own node. Copying the payloads and computing their checksums is not measured, as
 * the callers of append do that. Used by one thread. Not final, because JMH generates a subclass.
 */
@State(Scope.Thread)
public class EncodeKernel {
  static final int APPENDS = 1_000;

  /** The size of each payload in bytes. */
  @Param({"100", "1024"})
  public int payloadBytes;

  private final ProducerId producer = ProducerId.of("producer-1");
  private List<RecordBodies> appends = List.of();
  private byte[] reusedBuffer = {};

  /** Called by JMH. */
  public EncodeKernel() {}

  /** Makes the payloads. */
  @Setup
  public void prepare() {
    Random random = new Random(payloadBytes);
    List<RecordBodies> made = new ArrayList<>();
    for (int i = 0; i < APPENDS; i++) {
      byte[] payload = new byte[payloadBytes];
      random.nextBytes(payload);
      made.add(RecordBodies.copyOf(payload));
    }
    appends = made;
    reusedBuffer = new byte[1024];
  }

  /**
   * Encodes one entry.
   *
   * @return the entry
   */
  @Benchmark
  @OperationsPerInvocation(APPENDS)
  public ByteBuffer encode() {
    EntryDraft draft = new EntryDraft(reusedBuffer);
    long sequence = 0;
    for (RecordBodies append : appends) {
      draft.append(producer, 0, sequence++, append);
    }
    ByteBuffer entry = draft.copy();
    reusedBuffer = draft.array();
    EntryHeader header =
        new EntryHeader(EntryKind.RECORDS, entry.limit(), draft.recordCount(), 1, 1, 0, 0, 0);
    EntryLayout.putHeader(entry, header);
    return entry;
  }
}
