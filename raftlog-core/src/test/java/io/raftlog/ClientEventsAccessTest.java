package io.raftlog;

import static io.raftlog.ServedCluster.LOG;
import static io.raftlog.ServedCluster.thrownBy;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlog.ClientRights.Action;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.remote.proto.Fault;
import io.raftlog.internal.remote.proto.KeyAppend;
import io.raftlog.internal.remote.proto.KeyRead;
import io.raftlog.internal.remote.proto.KeyRequest;
import io.raftlog.internal.remote.proto.Request;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests which calls of {@link Events} a member accepts from a client. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ClientEventsAccessTest {
  private static final String NAME = "raftlog-events";
  private static final Message KEYED = Message.ofText("event").withTextKey("a");
  private static final List<Message> EVENT = List.of(KEYED);
  private static final ClientRights LEDGER =
      ClientRights.of("ledger").allow(Action.READ, LOG).allow(Action.APPEND, LOG, NAME);

  private final ServedCluster cluster =
      new ServedCluster(TestCluster.CALM, id -> RaftLogNode.builder(id).indexKeys(LOG));

  @AfterEach
  void close() {
    cluster.close();
  }

  private RaftLogClient clientWith(ClientRights rights) {
    cluster.rights.put(rights.principal(), rights);
    return cluster.client(rights.principal(), rights.principal(), "n1");
  }

  private static void assertDenied(CompletableFuture<?> call, String rule) {
    assertThat(thrownBy(call))
        .isInstanceOf(AccessRefusedException.class)
        .hasMessageContaining(rule);
  }

  private static void assertReserved(CompletableFuture<?> call) {
    assertThat(thrownBy(call)).hasMessageContaining("reserved for conditional appends");
  }

  @Test
  void shouldRequireReadForEveryCallAndTheReservedNameForAppends() {
    Events blind = clientWith(ClientRights.of("blind").allow(Action.APPEND, LOG, NAME)).events(LOG);
    Events reader =
        clientWith(ClientRights.of("reader").allow(Action.READ, LOG).allow(Action.APPEND, LOG, "r"))
            .events(LOG);

    assertDenied(blind.read("a", 0, record -> {}), "allow read orders");
    assertDenied(blind.last("a"), "allow read orders");
    assertDenied(blind.find("id", "a"), "allow read orders");
    assertDenied(blind.append("a", 0, EVENT), "allow read orders");
    assertDenied(reader.append("a", 0, EVENT), "allow append orders raftlog-events");
    assertDenied(blind.appendRequest("id", KEYED), "allow read orders");
    assertDenied(reader.appendRequest("id", KEYED), "allow append orders raftlog-events");
    assertThat(get(reader.last("a"))).isEmpty();
    assertThat(get(clientWith(LEDGER).events(LOG).append("a", 0, EVENT)).isAppended()).isTrue();
  }

  private Events scoped(String principal) {
    return clientWith(ClientRights.of(principal).allowAll("*")).events(LOG);
  }

  @Test
  void shouldRefuseTheIdOfAnotherScopedPrincipal() {
    Events music = scoped("music");
    Events video = scoped("video");
    Events member = cluster.node("n2").events(LOG);
    List<Message> unkeyed = List.of(Message.ofText("event"));
    get(member.append("shared", "b", 0, unkeyed));
    get(music.append("invoice-1", "a", 0, EVENT));

    assertThat(thrownBy(video.append("invoice-1", "a", 2, EVENT)))
        .isInstanceOf(SequenceReusedException.class);
    assertThat(get(video.find("invoice-1", "a"))).isEmpty();
    assertThat(get(music.append("invoice-1", "a", 2, EVENT)).version("a")).isEqualTo(2);
    assertThat(get(member.append("invoice-1", "a", 2, EVENT)).version("a")).isEqualTo(2);
    assertThat(get(video.append("shared", "b", 1, unkeyed)).version("b")).isEqualTo(1);
    assertThat(get(member.last("a")).orElseThrow().headers())
        .extracting(header -> header.name() + "=" + header.text())
        .containsExactly("raftlog-append-id=invoice-1", "raftlog-append-scope=music");
    get(music.appendRequest("order-1", KEYED));
    failure(video.appendRequest("order-1", KEYED), SequenceReusedException.class);
  }

  @Test
  void shouldRequireSubmitOnTheLogOfAStateMachine() {
    ServedCluster.MEMBERS.forEach(
        id -> cluster.node(id).replicated(LOG, () -> new Ledger(line -> {})));
    get(cluster.node("n1").commands(LOG).submit(bytes("first")));

    assertDenied(clientWith(LEDGER).events(LOG).append("a", 0, EVENT), "allow submit orders");
    assertThat(get(cluster.client("c2").events(LOG).append("a", 0, EVENT)).isAppended()).isTrue();
  }

  @Test
  void shouldAllowOnlyConditionalAppendsWithTheReservedName() {
    RaftLog log = clientWith(LEDGER.allow(Action.SUBSCRIBE, LOG, "*")).log(LOG);
    get(cluster.node("n1").log(LOG).append("p", 0, bytes("input")));

    assertReserved(log.append(NAME, 0, KEYED));
    assertReserved(log.producer(NAME));
    assertReserved(get(log.subscription(NAME)).commit(1, EVENT));
    assertDenied(log.append("other", 0, KEYED), "allow append orders other");
    assertDenied(log.append("dead-letters/orders/group", 0, KEYED), "allow append");
    assertThat(cluster.payloads("n1")).containsExactly("input");
  }

  @Test
  void shouldUseNoProducerQuota() {
    RaftLogClient client =
        clientWith(LEDGER.allow(Action.APPEND, LOG, "ledger-*").withMaxProducers(1));

    get(client.events(LOG).append("a", 0, EVENT));
    get(client.log(LOG).producer("ledger-1"));

    assertThat(get(client.events(LOG).append("a", 1, EVENT)).isAppended()).isTrue();
    assertDenied(client.log(LOG).producer("ledger-2"), "max-producers");
  }

  @Test
  void shouldReportTheSameFailuresAsAMember() {
    Events member = cluster.node("n1").events(LOG);
    Events client = cluster.client("c1", ServedCluster.TOKEN, "n1").events(LOG);
    get(member.append("a", 0, List.of(KEYED, KEYED)));
    get(member.append("id", "a", 2, EVENT));
    get(cluster.node("n1").log(LOG).trimBefore(1));
    List<Message> other = List.of(Message.ofText("other"));

    assertThat(failure(client.append("id", "a", 3, other), SequenceReusedException.class))
        .hasMessage(thrownBy(member.append("id", "a", 3, other)).getMessage())
        .returns(2L, SequenceReusedException::offset);
    assertThat(failure(client.read("a", 0, record -> {}), OffsetTrimmedException.class))
        .hasMessage(thrownBy(member.read("a", 0, record -> {})).getMessage())
        .returns(1L, OffsetTrimmedException::startOffset);
    Throwable unknownVersion = thrownBy(client.append("a", 99, other));
    assertThat(unknownVersion)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(thrownBy(member.append("a", 99, other)).getMessage());
    assertThat(Failure.of(unknownVersion).effect()).isEqualTo(Failure.Effect.NONE);
  }

  private static Request.Builder append(String id, List<Message> events, long... versions) {
    return Request.newBuilder()
        .setKeyAppend(
            KeyAppend.newBuilder()
                .setId(id)
                .setRecords(ByteString.copyFrom(RecordBodies.ofMessages(events).encode()))
                .addAllVersions(LongStream.of(versions).boxed().toList()));
  }

  private static Request.Builder request(String id, List<Message> records) {
    return Request.newBuilder()
        .setKeyRequest(
            KeyRequest.newBuilder()
                .setId(id)
                .setRecord(ByteString.copyFrom(RecordBodies.ofMessages(records).encode())));
  }

  private static Request.Builder page(long afterVersion, long toVersion) {
    return Request.newBuilder()
        .setKeyRead(
            KeyRead.newBuilder()
                .setKey("a")
                .setPage(
                    KeyRead.Page.newBuilder()
                        .setAfterVersion(afterVersion)
                        .setToVersion(toVersion)));
  }

  @Test
  void shouldRejectInvalidRequestsAndKeepServing() {
    get(cluster.node("n1").events(LOG).append("a", 0, List.of(KEYED, KEYED)));
    Message tooLarge = Message.of(new byte[LogOptions.DEFAULT_MAX_PAYLOAD_BYTES]).withTextKey("a");
    List<Request.Builder> invalid =
        List.of(
            append("", EVENT, 2),
            append("x".repeat(256), EVENT, 2),
            append("id", List.of()),
            append("id", EVENT),
            append("id", EVENT, 2, 2),
            append("id", EVENT, -1),
            append("id", EVENT, Long.MAX_VALUE),
            append("id", List.of(Message.ofText("no key"))),
            append("id", List.of(KEYED.withKey(new byte[] {(byte) 0xff})), 0),
            append("id", List.of(KEYED.withTextHeader(RecordBodies.REQUEST_HEADER, "x")), 2),
            append("id", List.of(tooLarge), 2),
            request("", EVENT),
            request("id", List.of()),
            request("id", List.of(KEYED, KEYED)),
            request("id", List.of(tooLarge)),
            page(-1, 2),
            page(0, -1),
            page(2, 1),
            page(Long.MAX_VALUE, 2),
            Request.newBuilder().setKeyRead(KeyRead.newBuilder().setKey("a").setFind("")));

    try (RawClient client = new RawClient(cluster, ServedCluster.TOKEN)) {
      for (int i = 0; i < invalid.size(); i++) {
        Fault fault = client.call(invalid.get(i)).getFault();
        assertThat(fault.getKind()).as("request %s", i).isEqualTo(Fault.Kind.ILLEGAL_ARGUMENT);
        assertThat(fault.getMayHaveEffect()).isFalse();
      }
      Request.Builder newer = Request.newBuilder().setKeyRead(KeyRead.getDefaultInstance());
      assertThat(client.call(newer).getFault().getKind()).isEqualTo(Fault.Kind.UNSUPPORTED);

      Request.Builder truncated = append("id", EVENT, 2);
      truncated.getKeyAppendBuilder().setRecords(ByteString.copyFrom(new byte[3]));
      client.call(truncated);
      assertThat(client.isClosed()).isTrue();
    }
    assertThat(get(cluster.client("c1").events(LOG).append("a", 2, EVENT)).version("a"))
        .isEqualTo(3);
  }
}
