package io.raftlog.simulation.operations;

import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Reads a backlog of large, compressed entries through a client. Members send such entries as they
 * are stored.
 */
record BacklogReader(World world, ClientLoad load, SeededRandom random) {
  private static final int BATCHES = 10;
  private static final int BATCH_RECORDS = 20;
  private static final int RECORD_BYTES = 2_000;

  /** Fills an empty log, and reads it in steps of random size while the connection breaks. */
  void run(ClientProcess client, String logId) {
    RaftLog log = client.log(logId);
    Producer producer = load.await(log.producer("backlog"));
    for (long batch = 0; batch < BATCHES; batch++) {
      load.await(
          producer.appendMessages(
              LongStream.range(batch * BATCH_RECORDS, (batch + 1) * BATCH_RECORDS)
                  .mapToObj(BacklogReader::payload)
                  .map(Message::of)
                  .toList()));
    }

    ReadOptions options = ReadOptions.DEFAULT.withWaitFor(Duration.ofHours(1));
    for (long offset = 0; offset < BATCHES * BATCH_RECORDS; ) {
      int limit = 1 + random.nextInt(4 * BATCH_RECORDS);
      if (random.chance(0.2)) {
        world.queue.after(
            random.logUniform(Site.MILLI / 10, 10 * Site.MILLI), client.network::disconnect);
      }
      ReadResult result = load.await(log.read(offset, options.withMaxRecords(limit)));
      check(offset, limit, result);
      offset = result.nextOffset();
    }
  }

  private static void check(long offset, int limit, ReadResult result) {
    List<ByteBuffer> expected =
        LongStream.range(offset, result.nextOffset())
            .mapToObj(at -> ByteBuffer.wrap(payload(at)))
            .toList();
    Violation.unless(
        expected.size() <= limit
            && result.records().stream().map(LogRecord::payload).toList().equals(expected),
        "ReadsAreSlices",
        () -> "a read of %d records from offset %d returned %s".formatted(limit, offset, result));
  }

  private static byte[] payload(long offset) {
    return ByteBuffer.allocate(RECORD_BYTES).putLong(offset).array();
  }
}
