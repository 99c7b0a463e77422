package io.raftlog;

import static io.raftlog.ServedCluster.LOG;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.AppendResult.Outcome;
import io.raftlog.internal.replica.tables.ProducerTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An append whose sequence number is too old for the producer table is compared with the log. */
@Tag("slow")
class OldRetriesTest {
  private static final int LIST = 1_000;

  private final ServedCluster cluster =
      new ServedCluster(TestCluster.calm().maxProducers(8).cacheBytes(1 << 16).build());
  private final RaftLog member = cluster.node("n1").log(LOG);
  private long otherSequence;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldFindEveryRecordInAnyOrderForAClientThatMayNotRead() {
    Random random = new Random(1);
    List<Long> offsets = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      offsets.add(get(member.append("p", i, bytes("line " + i))).offset());
      appendOthers(random.nextInt(3) == 0 ? 1 + random.nextInt(2 * LIST) : 1);
    }
    forgetChecksums();
    cluster.rights.put(
        "writer", ClientRights.of("writer").allow(ClientRights.Action.APPEND, LOG, "p"));
    RaftLog client = cluster.client("writer", "writer").log(LOG);
    List<Integer> order = new ArrayList<>(IntStream.range(0, offsets.size()).boxed().toList());
    Collections.shuffle(order, random);

    for (int i : order) {
      assertThat(
              failure(client.append("p", i, bytes("new")), SequenceReusedException.class).offset())
          .isEqualTo(offsets.get(i));
      assertThat(get(client.append("p", i, bytes("line " + i))))
          .extracting(AppendResult::outcome, AppendResult::offset)
          .containsExactly(Outcome.DUPLICATE, offsets.get(i));
    }
  }

  @Test
  void shouldCompareAPipelinedReplayAndEveryRecordOfALongList() {
    List<byte[]> lines = lines("line");
    long first =
        get(member.appendMessages("p", 0, lines.stream().map(Message::of).toList())).offset();
    forgetChecksums();

    List<CompletableFuture<AppendResult>> replay =
        IntStream.range(0, LIST).mapToObj(i -> member.append("p", i, lines.get(i))).toList();
    List<byte[]> changed = new ArrayList<>(lines);
    changed.set(900, bytes("changed"));

    for (int i = 0; i < LIST; i++) {
      assertThat(get(replay.get(i)).offset()).isEqualTo(first + i);
    }
    assertThat(
            failure(
                    member.appendMessages("p", 0, changed.stream().map(Message::of).toList()),
                    SequenceReusedException.class)
                .sequence())
        .isEqualTo(900);
  }

  @Test
  void shouldNotCompareWithTheRecordsOfAnEvictedId() {
    get(member.appendMessages("p", 0, lines("old").stream().map(Message::of).toList()));
    forgetChecksums();
    get(member.append("p", 5, bytes("old 5")));
    for (int i = 0; i < 8; i++) {
      get(member.append("evictor-" + i, 0, bytes("x")));
    }
    otherSequence = 0;
    long first =
        get(member.appendMessages("p", 0, lines("new").stream().map(Message::of).toList()))
            .offset();
    forgetChecksums();

    failure(member.append("p", 5, bytes("old 5")), SequenceReusedException.class);
    assertThat(get(member.append("p", 5, bytes("new 5"))).offset()).isEqualTo(first + 5);
  }

  @Test
  void shouldNotAcknowledgeAnAppendWhoseOriginalWasTrimmed() {
    long first =
        get(member.appendMessages(
                "p", 0, lines("line").subList(0, 10).stream().map(Message::of).toList()))
            .offset();
    get(
        member.appendMessages(
            "p", 10, lines("line").subList(10, 20).stream().map(Message::of).toList()));
    forgetChecksums();
    get(member.trimBefore(first + 10));

    for (RaftLog log : List.of(member, cluster.client("c", ServedCluster.TOKEN, "n1").log(LOG))) {
      assertThat(
              failure(log.append("p", 5, bytes("line 5")), SequenceTrimmedException.class)
                  .nextSequence())
          .isEqualTo(20);
      assertThat(get(log.append("p", 10, bytes("line 10"))).offset()).isEqualTo(first + 10);
    }
  }

  private static List<byte[]> lines(String text) {
    return IntStream.range(0, LIST).mapToObj(i -> bytes(text + " " + i)).toList();
  }

  private void forgetChecksums() {
    for (int i = 0; i <= ProducerTable.REMEMBERED_RECORDS / LIST; i++) {
      appendOthers(LIST);
    }
  }

  private void appendOthers(int count) {
    get(
        member.appendMessages(
            "other", otherSequence, Collections.nCopies(count, Message.of(new byte[0]))));
    otherSequence += count;
  }
}
