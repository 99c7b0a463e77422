package io.raftlog;

import static io.raftlog.ServedCluster.LOG;
import static io.raftlog.ServedCluster.thrownBy;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.remote.proto.Reply;
import io.raftlog.internal.shared.ProducerInternals;
import io.raftlog.spi.ClientChannel;
import io.raftlog.spi.ClientDialer;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that appends which share a request keep their own offsets, outcomes and exceptions. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ClientSharedRequestsTest {
  /** A log for which n2 has a smaller batch limit than the other members. */
  private static final String UNEVEN_LOG = "uneven";

  private static final LogOptions SMALL_BATCHES =
      TestCluster.calm().maxPayloadBytes(1_024).maxBatchBytes(4_096).build();

  private final ServedCluster cluster =
      new ServedCluster(
          TestCluster.CALM,
          id ->
              RaftLogNode.builder(id)
                  .log(UNEVEN_LOG, id.equals("n2") ? SMALL_BATCHES : TestCluster.CALM));
  private final WatchedDialer dialer = new WatchedDialer();
  private final RaftLogClient client =
      RaftLogClient.builder()
          .id("c1")
          .cluster("test")
          .token(ServedCluster.TOKEN)
          .transport(dialer)
          .start();
  private final Producer producer = get(client.log(LOG).producer("p"));
  private final RaftLog member = cluster.node("n1").log(LOG);

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  @Test
  void shouldGiveEachAppendItsOwnOffset() {
    get(member.append("other", 0, bytes("x")));

    List<CompletableFuture<AppendResult>> appends =
        inOneRequest(
            () ->
                List.of(
                    producer.append(bytes("a")),
                    producer.appendMessages(List.of(Message.ofText("b"), Message.ofText("c"))),
                    producer.append(Message.of(bytes("d")).withKey(bytes("key")))));

    assertThat(offsets(appends)).containsExactly(1L, 2L, 4L);
    assertThat(dialer.acknowledgements).hasValue(1);
    assertThat(cluster.payloads("n1")).containsExactly("x", "a", "b", "c", "d");
    assertThat(producer.lastOffset()).isEqualTo(4);
  }

  @Test
  void shouldAppendTheRecordOfACancelledFuture() {
    List<CompletableFuture<AppendResult>> appends =
        inOneRequest(
            () -> {
              List<CompletableFuture<AppendResult>> queued = append("a", "b", "c", "d");
              queued.get(0).cancel(true);
              queued.get(2).cancel(true);
              return List.of(queued.get(1), queued.get(3));
            });

    assertThat(offsets(appends)).containsExactly(1L, 3L);
    assertThat(cluster.payloads("n1")).containsExactly("a", "b", "c", "d");
  }

  @Test
  void shouldAppendTheRecordsBeforeARejectedOneEvenIfTheProducerIsClosed() {
    Message forbidden = Message.of(bytes("c")).withHeader(RecordBodies.REQUEST_HEADER, bytes("x"));

    List<CompletableFuture<AppendResult>> appends =
        inOneRequest(
            () -> {
              List<CompletableFuture<AppendResult>> sent =
                  List.of(
                      producer.append(bytes("a")),
                      producer.append(bytes("b")),
                      producer.append(forbidden),
                      producer.append(bytes("d")));
              ProducerInternals.closeWithoutWaiting(producer);
              return sent;
            });

    assertThat(offsets(appends.subList(0, 2))).containsExactly(0L, 1L);
    assertThat(thrownBy(appends.get(2))).hasMessageContaining(RecordBodies.REQUEST_HEADER);
    assertThat(failure(appends.get(3), RaftLogException.class).fate())
        .isEqualTo(RaftLogException.Fate.NOT_APPENDED);
    assertThat(cluster.payloads("n1")).containsExactly("a", "b");
  }

  @Test
  void shouldFailOnlyTheAppendWhoseSequenceWasReused() {
    get(member.appendMessages("p", 0, List.of(Message.ofText("a"), Message.ofText("different"))));

    List<CompletableFuture<AppendResult>> appends = inOneRequest(() -> append("a", "b"));

    assertThat(get(appends.get(0)).offset()).isZero();
    assertThat(failure(appends.get(1), SequenceReusedException.class).sequence()).isEqualTo(1);
  }

  @Test
  void shouldAppendTheRestOfARequestThatIsPartlyInTheLog() {
    get(member.append("p", 0, bytes("a")));
    get(member.append("other", 0, bytes("x")));

    assertThat(offsets(inOneRequest(() -> append("a", "b", "c")))).containsExactly(0L, 2L, 3L);
  }

  @Test
  void shouldFindTheOffsetsOfDuplicatesThatAreNotConsecutive() {
    get(member.append("p", 0, bytes("a")));
    get(member.append("other", 0, bytes("x")));
    get(member.append("p", 1, bytes("b")));

    assertThat(offsets(inOneRequest(() -> append("a", "b")))).containsExactly(0L, 2L);
  }

  @Test
  void shouldFailEachAppendOfAFencedProducerWithItsOwnException() {
    List<CompletableFuture<AppendResult>> appends =
        inOneRequest(
            () -> {
              List<CompletableFuture<AppendResult>> queued = append("a", "b", "c");
              get(member.producer("p")).close();
              return queued;
            });

    for (int i = 0; i < appends.size(); i++) {
      assertThat(failure(appends.get(i), ProducerFencedException.class))
          .hasMessage(new ProducerFencedException("p", i).getMessage());
    }
    assertThat(cluster.payloads("n1")).isEmpty();
  }

  @Test
  void shouldReportAnUnknownOutcomeForEachAppendIfFencedAfterALostReply() {
    dialer.dropsAcknowledgements = true;
    List<CompletableFuture<AppendResult>> appends = inOneRequest(() -> append("a", "b", "c"));
    await().atMost(SOON).until(() -> dialer.acknowledgements.get() > 0);
    get(member.producer("p")).close();
    assertThat(cluster.payloads("n2")).containsExactly("a", "b", "c");

    failOver();

    appends.forEach(append -> failure(append, AppendOutcomeUnknownException.class));
  }

  @Test
  void shouldFailOverToAMemberWithASmallerBatchLimit() {
    Producer uneven = get(client.log(UNEVEN_LOG).producer("p"));
    dialer.dropsAcknowledgements = true;
    List<CompletableFuture<AppendResult>> appends =
        inOneRequest(
            () -> Stream.generate(() -> uneven.append(new byte[1_000])).limit(10).toList());
    await().atMost(SOON).until(() -> dialer.acknowledgements.get() > 0);

    failOver();

    assertThat(offsets(appends)).isEqualTo(IntStream.range(0, 10).mapToObj(i -> (long) i).toList());
    assertThat(get(uneven.append(bytes("next"))).offset()).isEqualTo(10);
  }

  private List<CompletableFuture<AppendResult>> append(String... payloads) {
    return Stream.of(payloads).map(payload -> producer.append(bytes(payload))).toList();
  }

  /** Makes the appends while the client is disconnected, so that they are sent together. */
  private <T> T inOneRequest(Supplier<T> appends) {
    cluster.stopServing("n1");
    await().atMost(SOON).until(() -> client.member().isEmpty());
    T result = appends.get();
    cluster.serve("n1");
    return result;
  }

  private void failOver() {
    dialer.current = dialer.second;
    dialer.disconnect.run();
  }

  private static List<Long> offsets(List<CompletableFuture<AppendResult>> appends) {
    List<AppendResult> results = appends.stream().map(TestCluster::get).toList();
    assertThat(results).allMatch(result -> result.outcome() == AppendResult.Outcome.APPENDED);
    return results.stream().map(AppendResult::offset).toList();
  }

  /** Connects to n1 until {@link #failOver}, and counts n1's acknowledgements of appends. */
  private final class WatchedDialer implements ClientDialer {
    final ClientDialer first = cluster.network.dial("n1");
    final ClientDialer second = cluster.network.dial("n2");
    final AtomicInteger acknowledgements = new AtomicInteger();
    volatile ClientDialer current = first;
    volatile boolean dropsAcknowledgements;
    volatile Runnable disconnect = () -> {};

    @Override
    public void start(NodeId id) {
      first.start(id);
      second.start(id);
    }

    @Override
    public ClientChannel dial(ClientChannel.Receiver receiver) {
      if (current == second) {
        return second.dial(receiver);
      }
      disconnect = () -> receiver.onClosed("disconnected by the test");
      return first.dial(
          new ClientChannel.Receiver() {
            @Override
            public void onFrame(byte[] frame) {
              if (isAcknowledgement(frame)) {
                acknowledgements.incrementAndGet();
                if (dropsAcknowledgements) {
                  return;
                }
              }
              receiver.onFrame(frame);
            }

            @Override
            public void onClosed(String reason) {
              receiver.onClosed(reason);
            }
          });
    }

    @Override
    public void close() {
      first.close();
      second.close();
    }
  }

  private static boolean isAcknowledgement(byte[] frame) {
    try {
      return Reply.parseFrom(frame).hasAppended();
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }
}
