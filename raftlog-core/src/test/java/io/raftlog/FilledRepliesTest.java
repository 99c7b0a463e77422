package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.support.SliceFilter;
import io.raftlog.memory.MemoryStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a client that reads one slice of a backlog from disk. The member filters out the other
 * slices, and keeps scanning to fill its reply.
 */
@Tag("slow")
class FilledRepliesTest {
  private static final int SLICES = 8;
  private static final int RECORDS = 8_000;
  private static final LogOptions NO_CACHE =
      TestCluster.calm().cacheBytes(0).maxPayloadBytes(6 << 20).maxBatchBytes(8 << 20).build();

  private final ChaosDisk disk = new ChaosDisk();
  private final CountDownLatch gate = new CountDownLatch(1);
  private final ServedCluster cluster =
      new ServedCluster(
          NO_CACHE,
          RaftLogNode::builder,
          id -> id.equals("n1") ? disk.storage() : new MemoryStorage());
  private final RaftLog member = cluster.node("n1").log(ServedCluster.LOG);
  private final NodeLog client =
      (NodeLog) cluster.client("c", ServedCluster.TOKEN, "n1").log(ServedCluster.LOG);
  private final List<byte[]> payloads = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom(1);

  @AfterEach
  void close() {
    gate.countDown();
    cluster.close();
  }

  /** Appends one entry. Records without a key are assigned to slices round-robin. */
  private void append(int records, int bytes) {
    int first = payloads.size();
    for (int i = 0; i < records; i++) {
      payloads.add(new byte[bytes]);
      random.nextBytes(payloads.get(first + i));
    }
    get(
        member.appendMessages(
            "p",
            first,
            List.copyOf(payloads.subList(first, first + records)).stream()
                .map(Message::of)
                .toList()));
  }

  private void appendUpTo(int end) {
    while (payloads.size() < end) {
      append(Math.min(100, end - payloads.size()), 1_000);
    }
  }

  private CompletableFuture<ReadResult> readSliceZero(long offset) {
    ReadOptions options = ReadOptions.DEFAULT.withMaxRecords(RECORDS);
    return client.backend().read(offset, options, null, new SliceFilter(SLICES, Map.of(0, offset)));
  }

  /** Asserts that a result holds exactly the records of slice 0, and returns its next offset. */
  private long check(long offset, ReadResult result) {
    assertThat(result.records())
        .map(LogRecord::offset)
        .isEqualTo(
            LongStream.range(offset, result.nextOffset())
                .filter(each -> each % SLICES == 0)
                .boxed()
                .toList());
    for (LogRecord record : result.records()) {
      assertThat(record.sequence()).isEqualTo(record.offset());
      assertThat(record.payloadBytes()).isEqualTo(payloads.get((int) record.offset()));
    }
    return result.nextOffset();
  }

  @Test
  void shouldFillOneReplyFromSeveralReads() {
    appendUpTo(RECORDS);

    await().atMost(SOON).until(() -> check(0, get(readSliceZero(0))) > 5_000);
  }

  @Test
  void shouldDeliverAVeryLargeRecordInTheMiddle() {
    appendUpTo(RECORDS / 2);
    append(1, 5 << 20);
    appendUpTo(RECORDS);

    for (long offset = 0; offset < RECORDS; ) {
      offset = check(offset, get(readSliceZero(offset)));
    }
  }

  @Test
  void shouldReturnTheRecordsBeforeACorruptEntryAndThenFail() {
    appendUpTo(RECORDS);
    disk.log().flip(50, 8_000); // this storage cannot repair it

    long offset = 0;
    while (ServedCluster.thrownBy(readSliceZero(offset)) == null) {
      offset = check(offset, get(readSliceZero(offset)));
    }

    TestCluster.failure(readSliceZero(offset), CorruptedLogException.class);
    TestCluster.failure(member.read(offset, 1), CorruptedLogException.class);
    assertThat(get(member.read(offset - 1, 1)).records()).hasSize(1);
  }

  @Test
  void shouldEndTheReplyBeforeRecordsThatAreTrimmedMeanwhile() {
    appendUpTo(RECORDS);
    get(client.read(0, 1)); // caches the first load
    CompletableFuture<Void> loading = new CompletableFuture<>();
    disk.log().gateReads(gate, () -> loading.complete(null));
    CompletableFuture<ReadResult> read = readSliceZero(0);
    get(CompletableFuture.anyOf(loading, read));

    get(member.trimBefore(RECORDS));
    gate.countDown();

    long next = check(0, get(read));
    assertThat(next).isLessThan(RECORDS);
    TestCluster.failure(readSliceZero(next), OffsetTrimmedException.class);
  }
}
