package io.raftlog.benchmarks.contender;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Records which entries the replicas' state machines have applied, for contenders whose log is not
 * read back. It only stores a record's number, so it costs almost nothing during a measurement.
 * Each replica's part is written by the thread that applies entries there.
 */
public final class AppliedNumbers {
  private final List<SeenNumbers> replicas =
      IntStream.range(0, Contender.REPLICAS).mapToObj(i -> new SeenNumbers()).toList();

  /** Records that a replica has applied a record. The payload starts at the current position. */
  public void add(int replica, ByteBuffer payload) {
    of(replica).add(payload.remaining() < Long.BYTES ? -1 : payload.getLong(payload.position()));
  }

  /** The numbers of the records that a replica has applied so far. */
  public SeenNumbers of(int replica) {
    return replicas.get(replica);
  }
}
