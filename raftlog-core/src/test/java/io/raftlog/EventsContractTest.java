package io.raftlog;

import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.shared.NodeInternals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the reads by key and the conditional appends of {@link Events} on three members. */
@Execution(ExecutionMode.CONCURRENT)
class EventsContractTest {
  private final TestCluster cluster = TestCluster.startedWithKeyIndex(3);

  @AfterEach
  void close() {
    cluster.close();
  }

  private Events events(String member) {
    return cluster.instance(member).events(TestCluster.LOG);
  }

  private static List<Message> texts(String... texts) {
    return Stream.of(texts).map(Message::ofText).toList();
  }

  private static Message event(String key, String text) {
    return Message.ofText(text).withTextKey(key);
  }

  private List<String> history(String member, String key, long afterVersion) {
    List<String> texts = new ArrayList<>();
    get(events(member).read(key, afterVersion, record -> texts.add(record.text())));
    return texts;
  }

  private long endOffset() {
    return get(cluster.log("n1").endOffset(Consistency.LINEARIZABLE));
  }

  private static Throwable thrownBy(CompletableFuture<?> call) {
    return get(call.handle((value, thrown) -> thrown));
  }

  @Test
  void shouldDropRequestsThatAreCancelledWhileAGroupIsBeingCreated() {
    get(events("n1").appendRequest("first", event("a", "first")));
    NodeLog log = (NodeLog) cluster.instance("n1").log(TestCluster.LOG);
    CompletableFuture<Void> group = new CompletableFuture<>();
    log.gate().holdUntil(group);
    for (int i = 0; i < 10; i++) {
      events("n1").appendRequest("r" + i, event("a", "cancelled")).cancel(false);
    }

    group.complete(null);

    get(log.append("other", 0, bytes("b")));
    get(events("n1").appendRequest("last", event("a", "last")));
    assertThat(history("n1", "a", 0)).containsExactly("first", "last");
  }

  @Test
  void shouldDecideEachRequestOfABatchOnItsOwn() {
    long stored = get(events("n1").appendRequest("stored", event("a", "stored")));
    CompletableFuture<Void> group = new CompletableFuture<>();
    ((NodeLog) cluster.instance("n1").log(TestCluster.LOG)).gate().holdUntil(group);

    List<CompletableFuture<Long>> fresh =
        IntStream.range(0, 200)
            .mapToObj(i -> events("n1").appendRequest("r" + i, event("a", "text" + i)))
            .toList();
    CompletableFuture<Long> retry = events("n1").appendRequest("stored", event("a", "stored"));
    CompletableFuture<Long> reuse = events("n1").appendRequest("stored", event("a", "other"));
    CompletableFuture<Long> twin = events("n1").appendRequest("r199", event("a", "text199"));
    group.complete(null);

    assertThat(get(retry)).isEqualTo(stored);
    assertThat(thrownBy(reuse)).isInstanceOf(SequenceReusedException.class);
    assertThat(get(twin)).isEqualTo(get(fresh.get(199)));
    List<Long> offsets = fresh.stream().map(offset -> get(offset)).toList();
    List<String> history = history("n2", "a", 0);
    assertThat(history).hasSize(201);
    for (int i = 0; i < offsets.size(); i++) {
      assertThat(history.get(offsets.get(i).intValue())).isEqualTo("text" + i);
    }
  }

  @Test
  void shouldAppendOnlyAtTheCurrentVersionAndReadItOnAnyMember() {
    assertThat(get(events("n1").read("a", 0, record -> {}))).isZero();
    assertThat(get(events("n1").last("a"))).isEmpty();

    long first = get(events("n1").append("a", 0, texts("1", "2"))).version("a");
    get(events("n2").append("b", 0, texts("other")));
    Events.Result stale = get(events("n3").append("a", 0, texts("lost")));
    long second = get(events("n3").append("a", first, texts("3"))).version("a");

    assertThat(List.of(first, second, endOffset())).containsExactly(2L, 4L, 4L);
    assertThat(stale.isAppended()).isFalse();
    assertThat(stale.changedKey()).contains("a");
    assertThatIllegalStateException().isThrownBy(() -> stale.version("a"));
    assertThat(history("n2", "a", 0)).containsExactly("1", "2", "3");
    assertThat(history("n1", "a", first)).containsExactly("3");
    assertThat(get(events("n1").read("a", second, record -> {}))).isEqualTo(second);
    assertThat(get(events("n2").last("a")).map(LogRecord::text)).contains("3");
  }

  @Test
  @Tag("slow")
  void shouldWaitForTheIndexAfterAnAppendThatPutsItFarBehind() {
    List<Message> events = Collections.nCopies(70_000, Message.ofText("1"));

    // Only the caller's index matters, and further members would compete with it for the CPU.
    try (TestCluster alone = TestCluster.startedWithKeyIndex(1)) {
      Events onlyMember = alone.instance("n1").events(TestCluster.LOG);

      assertThat(get(onlyMember.append("a", 0, events)).version("a")).isEqualTo(70_000);
    }
  }

  @Test
  void shouldLetOneOfManyConcurrentWritersWin() {
    List<CompletableFuture<Events.Result>> appends =
        IntStream.range(0, 30)
            .mapToObj(i -> events("n" + (1 + i % 3)).append("a", 0, texts("writer " + i)))
            .toList();

    assertThat(appends).filteredOn(append -> get(append).isAppended()).hasSize(1);
    assertThat(endOffset()).isEqualTo(1);
  }

  @Test
  void shouldAppendAnIdOnceAtAnyVersion() {
    long version = get(events("n1").append("request", "a", 0, texts("1"))).version("a");
    long later = get(events("n1").append("a", version, texts("2"))).version("a");

    for (long retriedAt : List.of(0L, version, later)) {
      assertThat(get(events("n2").append("request", "a", retriedAt, texts("1"))).version("a"))
          .isEqualTo(version);
    }

    assertThat(get(events("n3").find("request", "a")).orElseThrow().version("a")).isEqualTo(1);
    assertThat(get(events("n3").find("request", "b"))).isEmpty();
    assertThat(get(events("n3").find("unknown", "a"))).isEmpty();
    assertThat(endOffset()).isEqualTo(2);
  }

  @Test
  void shouldRecognizeARetryInAnotherTrace() {
    Message debit = event("a", "-5");
    get(events("n1").append("pay", "a", 0, List.of(debit.withTextHeader("traceparent", "00-1"))));

    Message retry = debit.withTextHeader("traceparent", "00-2").withTextHeader("tracestate", "x=1");

    assertThat(get(events("n2").append("pay", "a", 1, List.of(retry))).version("a")).isEqualTo(1);
    assertThat(
            failure(events("n2").append("pay", "a", 1, texts("-6")), SequenceReusedException.class))
        .hasMessageContainingAll("an earlier request is stored", "A retry must not get a new id");
    assertThat(endOffset()).isEqualTo(1);
  }

  @Test
  void shouldReportThatARefusedVersionHadNoEffect() {
    Throwable refused = thrownBy(events("n1").append("a", 7, texts("1")));

    assertThat(refused).isInstanceOf(IllegalArgumentException.class);
    assertThat(Failure.of(refused).effect()).isEqualTo(Failure.Effect.NONE);
  }

  @Test
  void shouldRejectAnIdThatWasUsedForOtherEvents() {
    Message debit = event("a", "-5");
    Message credit = event("b", "+5");
    Map<String, Long> versions = Map.of("a", 0L, "b", 0L);
    get(events("n1").append("transfer", versions, List.of(debit, credit)));

    for (List<Message> other :
        List.of(
            List.of(credit, debit),
            List.of(debit, credit, credit),
            List.of(debit, event("b", "+6")),
            List.of(debit, credit.withTextHeader("type", "refund")))) {
      failure(events("n2").append("transfer", versions, other), SequenceReusedException.class);
    }
    failure(events("n2").append("transfer", "a", 1, List.of(debit)), SequenceReusedException.class);
    failure(
        events("n2")
            .append("transfer", Map.of("0", 0L, "b", 2L), List.of(event("0", "-5"), credit)),
        SequenceReusedException.class);
    assertThat(endOffset()).isEqualTo(2);
  }

  @Test
  void shouldAppendToSeveralKeysOnlyIfNoneHasChanged() {
    long ofB = get(events("n1").append("b", 0, texts("opened"))).version("b");
    List<Message> transfer = List.of(event("a", "-5"), event("b", "+5"), event("a", "fee"));

    Events.Result stale = get(events("n2").append("t", Map.of("a", 0L, "b", 0L), transfer));
    Events.Result done = get(events("n2").append("t", Map.of("a", 0L, "b", ofB), transfer));

    assertThat(stale.changedKey()).contains("b");
    assertThat(List.of(done.version("a"), done.version("b"))).containsExactly(4L, 3L);
    assertThat(get(events("n3").find("t", "b")).orElseThrow().version("a")).isEqualTo(4);
    assertThatIllegalArgumentException().isThrownBy(() -> done.version("c"));
  }

  @Test
  void shouldQuoteNoKeyAndEscapeTheIdInFailures() {
    String key = "card-4111";
    get(events("n1").appendRequest("a\nb", Message.ofText("1").withTextKey(key)));

    assertThat(thrownBy(events("n2").appendRequest("a\nb", Message.ofText("2").withTextKey(key))))
        .hasMessageContaining("\"a\\nb\"");
    assertThat(thrownBy(events("n2").append(key, 99, texts("2")))).hasMessageNotContaining(key);
    assertThatThrownBy(() -> events("n2").append(key, -1, texts("2"))).hasMessageNotContaining(key);
  }

  @Test
  void shouldRejectANumberThatWasNeverTheVersion() {
    get(events("n1").append("other", 0, texts("x", "y")));
    get(events("n1").append("a", 0, texts("1")));

    for (long count : List.of(1L, 99L)) {
      assertThat(thrownBy(events("n2").append("a", count, texts("2"))))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("never had version " + count);
      assertThat(thrownBy(events("n2").read("a", count, record -> {})))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThat(endOffset()).isEqualTo(3);
  }

  @Test
  void shouldRejectInvalidArgumentsImmediately() {
    Events events = events("n1");
    List<Runnable> calls =
        List.of(
            () -> events.append("a", 0, List.of()).join(),
            () -> events.append("a", -1, texts("1")).join(),
            () -> events.append("a", 0, List.of(event("b", "1"))).join(),
            () -> events.append("", "a", 0, texts("1")).join(),
            () -> events.append("x".repeat(256), "a", 0, texts("1")).join(),
            () -> events.append("id", Map.of("a", 0L), texts("no key")).join(),
            () -> events.append("id", Map.of("a", 0L, "b", 0L), List.of(event("a", "1"))).join(),
            () -> events.read("\uD800", 0, record -> {}).join());

    calls.forEach(call -> assertThatIllegalArgumentException().isThrownBy(call::run));
    assertThat(endOffset()).isZero();
  }

  @Test
  void shouldCountPlainRecordsButNeitherReplaysNorCopiedIds() {
    RaftLog log = cluster.log("n1");
    Message copied = event("a", "plain").withTextHeader("raftlog-append-id", "copied");
    get(log.append("importer", 0, copied));
    get(log.append("raftlog-replay-for-group", 0, event("a", "replayed")));

    assertThat(history("n2", "a", 0)).containsExactly("plain");
    assertThat(get(events("n2").find("copied", "a"))).isEmpty();
    assertThat(get(events("n2").append("a", 0, texts("new"))).isAppended()).isFalse();
    assertThat(get(events("n2").append("own", "a", 1, List.of(copied))).isAppended()).isTrue();
    assertThat(get(events("n2").last("a")).orElseThrow().headers())
        .filteredOn(header -> !header.name().equals("raftlog-append-scope")) // set for a client
        .extracting(Header::text)
        .containsExactly("own");
    assertThat(
            get(
                NodeInternals.of(cluster.node("n2"))
                    .findKey(TestCluster.LOG, bytes("a"), Long.MAX_VALUE, 2)))
        .extracting(LogRecord::offset)
        .containsExactly(2L, 1L);
  }

  @Test
  void shouldReserveTheProducerOfConditionalAppends() {
    assertThat(thrownBy(cluster.log("n1").producer("raftlog-events")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("reserved");
  }

  @Test
  void shouldReadALongHistoryInPagesAndStopWhenTheConsumerThrows() {
    List<Message> many = IntStream.range(0, 1_000).mapToObj(i -> Message.ofText("" + i)).toList();
    get(events("n1").append("a", 0, many));
    RuntimeException broken = new IllegalStateException("cannot apply");
    List<Long> seen = Collections.synchronizedList(new ArrayList<>());

    Throwable thrown =
        thrownBy(
            events("n2")
                .read(
                    "a",
                    0,
                    record -> {
                      seen.add(record.offset());
                      throw broken;
                    }));

    assertThat(history("n2", "a", 0))
        .isEqualTo(IntStream.range(0, 1_000).mapToObj(i -> "" + i).toList());
    assertThat(thrown).isSameAs(broken);
    assertThat(seen).containsExactly(0L);
  }

  @Test
  void shouldReturnTheFirstOffsetForARetriedRequestAndRejectAnotherBody() {
    Message order = Message.ofText("order");
    get(events("n1").append("a", 0, texts("earlier")));

    for (Message message : List.of(order, order.withTextKey("a"))) {
      long next = endOffset();
      assertThat(get(events("n1").appendRequest("id", message))).isEqualTo(next);
      assertThat(get(events("n2").appendRequest("id", message.withTextHeader("traceparent", "t"))))
          .isEqualTo(next);
      assertThat(
              failure(
                      events("n3").appendRequest("id", message.withTextHeader("h", "v")),
                      SequenceReusedException.class)
                  .offset())
          .isEqualTo(next);
    }
    failure(
        events("n3").appendRequest("id", Message.ofText("other")), SequenceReusedException.class);

    assertThat(history("n1", "id", 0)).containsExactly("order");
    assertThat(history("n1", "a", 0)).containsExactly("earlier", "order");
  }

  @Test
  void shouldStoreEachOfManyConcurrentRequestsOnce() {
    List<List<CompletableFuture<Long>>> requests = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      String id = "id-" + i;
      Message message = i % 2 == 0 ? event("shop", id) : Message.ofText(id);
      requests.add(
          Stream.of("n1", "n2", "n3")
              .map(each -> events(each).appendRequest(id, message))
              .toList());
    }

    assertThat(
            requests.stream().flatMap(copies -> copies.stream().map(TestCluster::get).distinct()))
        .hasSize(40)
        .doesNotHaveDuplicates();
    assertThat(endOffset()).isEqualTo(40);
  }

  @Test
  @Tag("slow")
  void shouldStoreEachRequestOnceWhenTheLeaderIsKilled() {
    String leader = cluster.awaitLeader();
    List<Events> survivors = cluster.others(leader).stream().map(this::events).toList();
    Message order = event("shop", "order");
    List<CompletableFuture<Long>> requests =
        IntStream.range(0, 60)
            .mapToObj(i -> survivors.get(0).appendRequest("id-" + i, order))
            .toList();
    get(requests.get(0));

    cluster.kill(leader);
    cluster.network.heal();
    cluster.start(leader);

    for (int i = 0; i < requests.size(); i++) {
      String id = "id-" + i;
      long offset = TestCluster.repeated(() -> survivors.get(1).appendRequest(id, order));
      if (thrownBy(requests.get(i)) == null) {
        assertThat(requests.get(i)).isCompletedWithValue(offset);
      }
    }
    assertThat(endOffset()).isEqualTo(60);
  }

  @Test
  void shouldRememberARequestWhileItsRecordIsRetained() {
    Events events = events("n1");
    get(events.appendRequest("trimmed", event("a", "1")));
    get(events.appendRequest("retained", event("a", "2")));
    get(cluster.log("n1").trimBefore(1));

    assertThat(get(events.appendRequest("retained", event("a", "2")))).isEqualTo(1);
    assertThat(get(events.appendRequest("new", Message.ofText("3")))).isEqualTo(2);
    assertThat(get(events.appendRequest("trimmed", event("a", "1")))).isEqualTo(3);
  }

  @Test
  void shouldRemoveTheReservedHeadersOfAForwardedRequest() {
    Message copied =
        event("a", "1")
            .withTextHeader("raftlog-append-id", "copied")
            .withTextHeader("raftlog-decision", "hash 1");

    get(events("n1").appendRequest("own", copied));

    assertThat(get(events("n2").last("a")).orElseThrow().headers())
        .filteredOn(header -> !header.name().equals("raftlog-append-scope")) // set for a client
        .extracting(Header::text)
        .containsExactly("own");
  }

  @Test
  void shouldRejectAnInvalidRequestImmediately() {
    Events events = events("n1");
    Message order = Message.ofText("order");

    assertThatNullPointerException()
        .isThrownBy(() -> events.appendRequest(null, order))
        .withMessage("id must not be null");
    assertThatNullPointerException()
        .isThrownBy(() -> events.appendRequest("id", null))
        .withMessage("message must not be null");
    for (String id : List.of("", "x".repeat(256), "é".repeat(128))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> events.appendRequest(id, order))
          .withMessageContaining("1 to 255 bytes");
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> events.appendRequest("id", order.withKey(new byte[] {-1})))
        .withMessageContaining("must be UTF-8 text");
    assertThat(get(events.appendRequest("x".repeat(255), order))).isZero();
  }

  @Test
  void shouldAcceptOnlyRetainedVersionsAfterATrim() {
    get(events("n1").append("gone", 0, texts("1")));
    get(events("n1").append("a", 0, texts("1", "2", "3")));
    long start = get(cluster.log("n1").trimBefore(2));

    failure(events("n1").read("a", 0, record -> {}), OffsetTrimmedException.class);
    failure(events("n1").append("new", 0, texts("1")), OffsetTrimmedException.class);
    failure(events("n1").last("gone"), OffsetTrimmedException.class);
    assertThat(history("n1", "a", start)).containsExactly("2", "3");
    long version = get(events("n1").read("gone", start, record -> {}));
    assertThat(version).isEqualTo(4);
    assertThat(get(events("n1").append("gone", version, texts("2"))).isAppended()).isTrue();
  }
}
