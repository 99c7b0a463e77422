package io.raftlog.internal.format.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import io.raftlog.Retention;
import io.raftlog.internal.format.entry.GoldenBytes;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.TrimState;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.AppendResponse;
import io.raftlog.internal.format.message.DiskReport;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.ForwardRequest;
import io.raftlog.internal.format.message.ForwardResponse;
import io.raftlog.internal.format.message.Lineage;
import io.raftlog.internal.format.message.PreVoteRequest;
import io.raftlog.internal.format.message.PreVoteResponse;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.format.message.ReadIndexRequest;
import io.raftlog.internal.format.message.ReadIndexResponse;
import io.raftlog.internal.format.message.RepairRequest;
import io.raftlog.internal.format.message.RepairResponse;
import io.raftlog.internal.format.message.SnapshotRequest;
import io.raftlog.internal.format.message.SnapshotResponse;
import io.raftlog.internal.format.message.TimeoutNow;
import io.raftlog.internal.format.message.TrimRequest;
import io.raftlog.internal.format.message.Verdict;
import io.raftlog.internal.format.message.VoteRequest;
import io.raftlog.internal.format.message.VoteResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Pins the byte format of each kind of message header. */
class WireGoldenTest {
  private static final String WHEN_CHANGED =
      "The wire format changed: nodes of the released version do not understand this any more. If"
          + " that is meant, raise WireCodec.PROTOCOL_VERSION, keep reading the old version, and"
          + " put the new bytes into the file.";

  private static final String LOG_ID = "orders";
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final ProducerId PRODUCER = ProducerId.of("orders-é");
  private static final UUID FORMATION = new UUID(0x0102030405060708L, 0x090a0b0c0d0e0f10L);
  private static final UUID INCARNATION_1 = new UUID(0x1112131415161718L, 0x191a1b1c1d1e1f20L);
  private static final UUID INCARNATION_2 = new UUID(0x2122232425262728L, 0x292a2b2c2d2e2f30L);

  private final WireCodec codec = new WireCodec();

  @ParameterizedTest
  @EnumSource
  void shouldWriteTheGoldenBytes(RaftMessage.Kind kind) {
    // given
    Envelope envelope = sample(kind);

    // when
    ByteBuffer header = codec.encode(LOG_ID, envelope);

    // then
    byte[] bytes = new byte[header.remaining()];
    header.get(bytes);
    GoldenBytes.assertGolden(file(kind), bytes, WHEN_CHANGED);
  }

  @ParameterizedTest
  @EnumSource
  void shouldReadTheGoldenBytes(RaftMessage.Kind kind) {
    // given
    ByteBuffer header = ByteBuffer.wrap(GoldenBytes.read(file(kind)));

    // when
    Addressed addressed = codec.decode(header);

    // then
    assertThat(addressed).as(WHEN_CHANGED).isEqualTo(new Addressed(LOG_ID, sample(kind)));
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfReluctance() {
    assertGolden(
        "wire/append_response_reluctant",
        bootstrapped(AppendResponse.matched(7, 300, 1010, false, false, true)));
    assertGolden("wire/timeout_now_named", bootstrapped(new TimeoutNow(7, true)));
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfTheLeadersClock() {
    assertGolden(
        "wire/read_index_response_clock",
        bootstrapped(new ReadIndexResponse(7, 1_700_000_000_000L, 13, 300, 1_800_000_000_000L)));
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfADeclaredRetention() {
    AppendResponse response = AppendResponse.matched(7, 300, 1010, false, false, false);
    Retention retention = new Retention(Duration.ofNanos(4), 5, 6, Long.MAX_VALUE);
    assertGolden("wire/append_response_retention", bootstrapped(response.with(retention, false)));
    assertGolden("wire/append_response_undeclared", bootstrapped(response.with(null, true)));
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfRaisedProducerLimits() {
    assertGolden(
        "wire/trim_request_limits",
        bootstrapped(new TrimRequest(7, TrimState.NONE, new LogSettings(8, 9))));
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfAMaximumRetainedSize() {
    TrimState wanted = new TrimState(500, 3, new Retention(Duration.ofNanos(4), 5, 6, 7));
    RaftMessage request = new TrimRequest(7, wanted);
    assertGolden("wire/trim_request_ceiling", bootstrapped(request).with(request, 6));
  }

  @Test
  void shouldWriteAndReadTheGoldenBytesOfTheLeadersLastIndex() {
    RaftMessage response =
        new ForwardResponse(7, 8, 12, ForwardResponse.Status.ACCEPTED, List.of(), 0, 0, 1010);
    assertGolden("wire/forward_response_last_index", bootstrapped(response).with(response, 14));
  }

  @ParameterizedTest
  @CsvSource({"APPEND_REQUEST, 7", "VOTE_REQUEST, 6"})
  void shouldWriteAndReadTheGoldenBytesOfTheStoredIndexAndTheLineage(
      RaftMessage.Kind kind, long lineageTerm) {
    assertGolden(
        file(kind) + "_lineage",
        new Envelope(
            N1,
            N2,
            FORMATION,
            INCARNATION_1,
            INCARNATION_2,
            sample(kind).message(),
            14,
            DiskReport.NONE,
            998,
            new Lineage(3, lineageTerm, 0xf1f2f3f4)));
  }

  private void assertGolden(String file, Envelope envelope) {
    ByteBuffer header = codec.encode(LOG_ID, envelope);
    byte[] bytes = new byte[header.remaining()];
    header.get(bytes);
    GoldenBytes.assertGolden(file, bytes, WHEN_CHANGED);
    assertThat(codec.decode(ByteBuffer.wrap(bytes))).isEqualTo(new Addressed(LOG_ID, envelope));
  }

  private static String file(RaftMessage.Kind kind) {
    return "wire/" + kind.name().toLowerCase(Locale.ROOT);
  }

  private static Envelope sample(RaftMessage.Kind kind) {
    return switch (kind) {
      case PRE_VOTE_REQUEST -> unbootstrapped(new PreVoteRequest(1, 0, 0, List.of(N1, N2, N3)));
      case PRE_VOTE_RESPONSE -> bootstrapped(new PreVoteResponse(6, 7, true));
      case VOTE_REQUEST -> bootstrapped(new VoteRequest(7, 1000, 6, true, List.of(N1, N2, N3)));
      case VOTE_RESPONSE -> bootstrapped(new VoteResponse(7, true));
      case APPEND_REQUEST ->
          bootstrapped(new AppendRequest(7, 300, 1000, 6, 999, false, 0, false, List.of()));
      case APPEND_RESPONSE ->
          bootstrapped(new AppendResponse(7, 300, true, 1010, 1005, 1004, 5, 990, true, false));
      case TRIM_REQUEST ->
          ofLevelTwo(
              new TrimRequest(
                  7,
                  new TrimState(500, 3, new Retention(Duration.ofNanos(4), 5, 6, Long.MAX_VALUE))));
      case SNAPSHOT_REQUEST -> ofLevelTwo(new SnapshotRequest(7, 12, 9, 100, 64));
      case SNAPSHOT_RESPONSE -> ofLevelTwo(new SnapshotResponse(7, 12, 100));
      case REPAIR_REQUEST -> ofLevelTwo(new RepairRequest(7, 12));
      case REPAIR_RESPONSE -> ofLevelTwo(new RepairResponse(7, 12));
      case TIMEOUT_NOW -> bootstrapped(new TimeoutNow(7));
      case FORWARD_REQUEST -> bootstrapped(new ForwardRequest(7, 1_700_000_000_000L, 12, 34));
      case FORWARD_RESPONSE ->
          bootstrapped(
              new ForwardResponse(
                  7,
                  1_700_000_000_000L,
                  12,
                  ForwardResponse.Status.ACCEPTED,
                  List.of(
                      Verdict.duplicate(PRODUCER, 42, 2),
                      Verdict.gap(PRODUCER, 42, 2, 40, 33),
                      Verdict.unknownProducer(PRODUCER, 42, 2, 500)),
                  200,
                  203,
                  0));
      case READ_INDEX_REQUEST -> bootstrapped(new ReadIndexRequest(7, 1_700_000_000_000L, 13));
      case READ_INDEX_RESPONSE ->
          bootstrapped(new ReadIndexResponse(7, 1_700_000_000_000L, 13, Long.MAX_VALUE, 0));
    };
  }

  private static Envelope ofLevelTwo(RaftMessage message) {
    return bootstrapped(message).with(message, 2);
  }

  private static Envelope bootstrapped(RaftMessage message) {
    return new Envelope(N1, N2, FORMATION, INCARNATION_1, INCARNATION_2, message);
  }

  private static Envelope unbootstrapped(RaftMessage message) {
    return new Envelope(
        N1, N2, Envelope.UNBOOTSTRAPPED, INCARNATION_1, Envelope.NO_INCARNATION, message);
  }
}
