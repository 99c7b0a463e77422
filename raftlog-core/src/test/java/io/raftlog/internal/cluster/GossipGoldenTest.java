package io.raftlog.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import io.raftlog.internal.cluster.catalog.Roster;
import io.raftlog.internal.cluster.catalog.SampleCatalog;
import io.raftlog.internal.format.entry.GoldenBytes;
import io.raftlog.internal.shared.ReplicaNotice;
import io.raftlog.spi.Frame;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Pins the byte format of each kind of gossip message. */
class GossipGoldenTest {
  private static final String WHEN_CHANGED =
      "The format of notes changed: released nodes do not understand this any more. A new field"
          + " goes to the end, where they ignore it; keep reading a note without it.";

  @ParameterizedTest
  @EnumSource
  void shouldWriteTheGoldenBytes(GossipMessage.Kind kind) {
    GoldenBytes.assertGolden(file(kind), sample(kind).encode(), WHEN_CHANGED);
  }

  @ParameterizedTest
  @EnumSource
  void shouldReadTheGoldenBytes(GossipMessage.Kind kind) {
    ByteBuffer golden = ByteBuffer.wrap(GoldenBytes.read(file(kind)));

    assertThat(GossipMessage.isGossip(golden)).as(WHEN_CHANGED).isTrue();
    assertThat(GossipMessage.decode(golden)).as(WHEN_CHANGED).isEqualTo(sample(kind));
  }

  @ParameterizedTest
  @CsvSource({
    "NOT_READY, 01",
    "LAGGING, 06",
    "STOPPED, 02",
    "WAITING, 030000000100026e32",
    "WAITING_UNREADY, 040000000100026e32",
    "LEAVING, 050000000100026e32"
  })
  void shouldPutTheHealthBehindTheRequiredFields(MemberHealth health, String code) {
    GossipMessage message = sample(GossipMessage.Kind.ANSWER, health);
    String golden = HexFormat.of().formatHex(GoldenBytes.read(file(message.kind())));

    assertThat(HexFormat.of().formatHex(message.encode().array()))
        .isEqualTo(golden + "00000000" + code);
    assertThat(GossipMessage.decode(message.encode())).isEqualTo(message);
  }

  @Test
  void shouldReadAnUnknownHealthAsNotReadyAndIgnoreLaterFields() {
    String golden = HexFormat.of().formatHex(GoldenBytes.read(file(GossipMessage.Kind.ANSWER)));
    byte[] later = HexFormat.of().parseHex(golden + "00000000" + "ff" + "0102");

    assertThat(GossipMessage.decode(ByteBuffer.wrap(later)).report().health())
        .isEqualTo(MemberHealth.NOT_READY);
  }

  @ParameterizedTest
  @CsvSource({
    "UNREADABLE, 000a554e5245414441424c45",
    "COPYING, 0007434f5059494e47",
    "INDEXING, 0008494e444558494e47",
    "STARVED, 000753544152564544",
    "UNTRIMMED, 0009554e5452494d4d4544"
  })
  void shouldPutNoticesBehindTheHealthAndSkipUnknownKinds(ReplicaNotice.Kind kind, String name) {
    GossipMessage message = answerWith(List.of(new ReplicaNotice(kind, "a", "b", 3, 4)));
    String head =
        HexFormat.of().formatHex(GoldenBytes.read(file(message.kind()))) + "00000000" + "00";
    String fields = "000161" + "000162" + "0000000000000003" + "0000000000000004";
    byte[] later = HexFormat.of().parseHex(head + "00000002" + "000158" + fields + name + fields);

    assertThat(HexFormat.of().formatHex(message.encode().array()))
        .isEqualTo(head + "00000001" + name + fields);
    assertThat(GossipMessage.decode(ByteBuffer.wrap(later))).isEqualTo(message);
  }

  @Test
  void shouldFitTheNoticesOfManyLogsIntoAFrameAndKeepTheirRemedies() {
    ReplicaNotice notice = ReplicaNotice.unreadable("a", "€".repeat(100_000) + "remedy");

    ByteBuffer bytes = answerWith(Collections.nCopies(1_000, notice)).encode();

    assertThat(bytes.remaining()).isLessThan(Frame.MAX_HEADER_BYTES / 2);
    assertThat(GossipMessage.decode(bytes).report().notices())
        .hasSize(8)
        .allMatch(sent -> sent.text().endsWith("remedy"));
  }

  private static GossipMessage answerWith(List<ReplicaNotice> notices) {
    return sample(GossipMessage.Kind.ANSWER, MemberHealth.READY, notices);
  }

  private static GossipMessage sample(GossipMessage.Kind kind) {
    return sample(kind, MemberHealth.READY);
  }

  private static GossipMessage sample(GossipMessage.Kind kind, MemberHealth health) {
    return sample(kind, health, List.of());
  }

  private static GossipMessage sample(
      GossipMessage.Kind kind, MemberHealth health, List<ReplicaNotice> notices) {
    LogsReport report =
        new LogsReport(
            true,
            5,
            new TreeMap<>(Map.of(SampleCatalog.N1, 300L, SampleCatalog.N2, LogsReport.UNKNOWN)),
            health,
            health.isClosing() ? List.of(new NodeId("n2")) : List.of(),
            notices);
    return new GossipMessage(
        kind,
        SampleCatalog.INCARNATION_1,
        SampleCatalog.ORIGIN,
        0x31323334,
        SampleCatalog.roster(Roster.Phase.CATCHING_UP),
        0x4142434445464748L,
        kind == GossipMessage.Kind.ANSWER ? report : LogsReport.EMPTY);
  }

  private static String file(GossipMessage.Kind kind) {
    return "note/" + kind.name().toLowerCase(Locale.ROOT);
  }
}
