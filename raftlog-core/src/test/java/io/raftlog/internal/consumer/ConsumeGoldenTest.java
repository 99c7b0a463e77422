package io.raftlog.internal.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.ConsumerStatus;
import io.raftlog.NodeId;
import io.raftlog.ProblemKind;
import io.raftlog.internal.consumer.assignment.ConsumerHeartbeat;
import io.raftlog.internal.consumer.assignment.GroupMember;
import io.raftlog.internal.consumer.failures.AttemptMarker;
import io.raftlog.internal.format.entry.GoldenBytes;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.format.wire.ConsumerDetails;
import io.raftlog.internal.support.Slicing;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Pins the formats of consumer heartbeats and attempt markers, and the mapping of keys to slices.
 */
class ConsumeGoldenTest {
  /**
   * The byte that is 1 in the last heartbeat, and consumer 5's extension with its problem's kind.
   */
  private static final String END = "00" + "0a0b" + "090500000000000000" + "3005";

  /** The number of the golden problem's kind. */
  private static final int RECORD = 5;

  @Test
  void shouldWriteAndReadTheGoldenBytesOfAHeartbeat() {
    NodeId from = new NodeId("n1");
    BitSet held = BitSet.valueOf(new long[] {0x205});
    ConsumerHeartbeat heartbeat =
        new ConsumerHeartbeat(
            1,
            2,
            new ConsumerHeartbeat.Echo(3, 4),
            List.of(
                new ConsumerHeartbeat.Entry(
                    new GroupMember(5, "orders", "mails", 16, 6, true, held),
                    new ConsumerStatus(
                        "mails",
                        from,
                        ConsumerStatus.State.BLOCKED,
                        List.of(0, 9),
                        7,
                        8,
                        9,
                        OptionalLong.of(10),
                        "why",
                        ProblemKind.RECORD,
                        List.of(),
                        Optional.empty(),
                        Optional.empty()),
                    0)),
            List.of(new ConsumerHeartbeat.SliceAssignment(11, 12, held)));

    assertThat(heartbeat.encode()).isEqualTo(goldenWith("00026e31" + "0000000000000000" + "01"));
    assertThat(decode(heartbeat.encode())).isEqualTo(heartbeat);
  }

  @Test
  void shouldNameAClientAfterTheRequiredFields() {
    NodeId from = new NodeId("n1");
    ConsumerHeartbeat own = decode(extended(""));
    List<ConsumerHeartbeat.Entry> remoteConsumers =
        List.of(own.consumers().get(0).of(new NodeId("c7"), 3));
    ConsumerHeartbeat heartbeat =
        new ConsumerHeartbeat(1, 2, own.echo(), remoteConsumers, own.assignments());
    ByteBuffer expected = goldenWith("00026337" + "0000000000000003" + "01");

    assertThat(heartbeat.encode()).isEqualTo(expected);
    assertThat(ConsumerHeartbeat.decode(from, expected)).isEqualTo(heartbeat);
  }

  @Test
  void shouldWriteAllSectionsAlthoughTheyHoldOnlyDefaults() {
    ConsumerHeartbeat empty =
        new ConsumerHeartbeat(1, 2, ConsumerHeartbeat.Echo.NONE, List.of(), List.of());

    assertThat(empty.encode()).isEqualTo(ByteBuffer.allocate(41).putLong(0, 1).putLong(8, 2));
  }

  /** The golden problem's text and offset alone would mean {@code RECORD}. */
  @ParameterizedTest
  @CsvSource({
    "WARNING, 01",
    "DELAYED, 02",
    "EXAMINING, 03",
    "SLICE_COUNT_CHANGE, 04",
    "RECORD, 05",
    "HUNG_HANDLER, 06",
    "ENVIRONMENT, 07",
    "INSTANCE, 08",
    "OTHER, 09",
    "WAITING_KEYS, 0a"
  })
  void shouldReadAndWriteTheKindOfAProblemInItsOwnField(ProblemKind kind, String code) {
    String extension = "0a0b" + "090500000000000000" + "30" + code;

    ConsumerHeartbeat heartbeat = decode(extended(extension));

    assertThat(heartbeat.consumers().get(0).status().problemKind()).isEqualTo(kind);
    assertThat(heartbeat.encode()).isEqualTo(extended(extension));
  }

  @Test
  void shouldTreatAnUnknownKindWithABlockedOffsetAsARecordsProblem() {
    ConsumerHeartbeat heartbeat = decode(extended("0a0b" + "090500000000000000" + "3063"));

    assertThat(heartbeat.consumers().get(0).status().problemKind()).isEqualTo(ProblemKind.RECORD);
  }

  @Test
  void shouldKeepTheSliceOfAKeyAndTheNameOfASlice() {
    // The check value of CRC-32C is 0xE3069283, which is mixed to 0xF0071C4A.
    assertThat(Slicing.sliceOf(ByteBuffer.wrap("123456789".getBytes(UTF_8)), 0, 250)).isEqualTo(84);
    assertThat(Slicing.sliceOf(null, 35, 16)).isEqualTo(3);
    SubscriptionId group = SubscriptionId.of("a/b");
    assertThat(group.slice(3, 16).name()).isEqualTo(ProducerId.internal("16/3/a/b"));
    assertThat(group.slice(3, 16).group()).isEqualTo(group);
  }

  @Test
  void shouldReportUnfitnessAfterTheRequiredFields() {
    NodeId from = new NodeId("n1");
    ConsumerHeartbeat fit = decode(extended(""));
    ConsumerHeartbeat.Entry entry = fit.consumers().get(0);
    ConsumerHeartbeat unfit =
        new ConsumerHeartbeat(
            1,
            2,
            fit.echo(),
            List.of(new ConsumerHeartbeat.Entry(entry.member().unfit(), entry.status(), 0)),
            fit.assignments());

    assertThat(unfit.encode()).isEqualTo(goldenWith("00026e31" + "0000000000000000" + "00"));
    assertThat(ConsumerHeartbeat.decode(from, unfit.encode())).isEqualTo(unfit);
  }

  /** The required fields, followed by the consumer's node, its connection epoch and its fitness. */
  private static ByteBuffer goldenWith(String consumer) {
    String required = HexFormat.of().formatHex(GoldenBytes.read("note/consumers"));
    return ByteBuffer.wrap(HexFormat.of().parseHex(required + consumer + END));
  }

  @Test
  void shouldMarkTheLastHeartbeatWithOneMoreByte() {
    ConsumerHeartbeat last =
        new ConsumerHeartbeat(1, 2, ConsumerHeartbeat.Echo.NONE, List.of(), List.of(), true);
    ByteBuffer golden = ByteBuffer.allocate(41).putLong(0, 1).putLong(8, 2).put(40, (byte) 1);

    assertThat(last.encode()).isEqualTo(golden);
    assertThat(ConsumerHeartbeat.decode(new NodeId("n1"), golden)).isEqualTo(last);
  }

  @Test
  void shouldAppendTheExtensionAfterAllOtherFields() {
    ConsumerHeartbeat plain = decode(extended(""));
    ConsumerDetails details =
        new ConsumerDetails(new ConsumerDetails.Outbox(300, 2, 7), List.of(), 0, RECORD);
    ConsumerHeartbeat heartbeat =
        new ConsumerHeartbeat(
            1,
            2,
            plain.echo(),
            List.of(plain.consumers().get(0).with(details)),
            plain.assignments());
    String golden = "0a14" + "090500000000000000" + "120708ac0210021807" + "3005";

    assertThat(heartbeat.encode()).isEqualTo(extended(golden));
    assertThat(decode(extended(golden))).isEqualTo(heartbeat);
    assertThat(decode(extended(golden + "7801"))).as("with an unknown field").isEqualTo(heartbeat);
    assertThat(decode(extended(golden + "7801".repeat(128)))).as("oversized").isEqualTo(plain);
  }

  @Test
  void shouldSendAsManyFailingRecordsAsFitIntoTheExtension() {
    ConsumerHeartbeat plain = decode(extended(""));
    List<ConsumerDetails.Failing> failing =
        IntStream.range(0, 256)
            .mapToObj(
                i -> new ConsumerDetails.Failing(i, 1_000_000_000L + i, "java.io.IOException"))
            .toList();
    long max = Long.MAX_VALUE;
    ConsumerDetails details =
        new ConsumerDetails(new ConsumerDetails.Outbox(max, max, max), failing, max, RECORD);
    ConsumerHeartbeat heartbeat =
        new ConsumerHeartbeat(
            1, 2, plain.echo(), List.of(plain.consumers().get(0).with(details)), List.of());

    assertThat(decode(heartbeat.encode()).consumers().get(0).details())
        .isEqualTo(new ConsumerDetails(details.outbox(), failing.subList(0, 28), max, RECORD));
  }

  @Test
  void shouldRejectATruncatedExtensionAndANegativeBacklog() {
    for (String extension : List.of("0a1409", "0a0d120b08ffffffffffffffffff01")) {
      assertThatThrownBy(() -> decode(extended(extension)))
          .isInstanceOf(MalformedEntryException.class);
    }
  }

  /** Returns the golden heartbeat with all optional fields, followed by an extension in hex. */
  private static ByteBuffer extended(String extension) {
    HexFormat hex = HexFormat.of();
    String optionalFields = "00026e31" + "0000000000000000" + "01" + "00";
    return ByteBuffer.wrap(
        hex.parseHex(
            hex.formatHex(GoldenBytes.read("note/consumers")) + optionalFields + extension));
  }

  private static ConsumerHeartbeat decode(ByteBuffer bytes) {
    return ConsumerHeartbeat.decode(new NodeId("n1"), bytes);
  }

  @Test
  void shouldKeepTheEncodingOfAnAttemptMarker() {
    AttemptMarker marker = new AttemptMarker(AttemptMarker.Kind.CALLING, 5);
    long nonce = (0x9E3779L << 39) | (3L << 37) | (5L << 30) | 77;

    assertThat(marker.encode(0, (1L << 40) | 77, 0)).isEqualTo(nonce);
    assertThat(AttemptMarker.decode(nonce, 0, 0)).isEqualTo(marker);
    assertThat(AttemptMarker.decode(nonce, 1, 0)).isEqualTo(AttemptMarker.NONE);
  }
}
