package io.raftlog.internal.format.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.spi.Frame;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Pins the byte format of the node heartbeat, which released nodes send and expect. */
class NodeHeartbeatGoldenTest {
  private static final String STAMP = "91 05 0000000000000000";
  private static final OptionalLong NONE = OptionalLong.empty();
  private static final long DIGEST = 0x0102030405060708L;
  private static final long KNOWN = 0xf1f2f3f4f5f6f7f8L;
  private static final String DIGESTS = "00 09 0807060504030201 11 f8f7f6f5f4f3f2f1";

  @ParameterizedTest
  @MethodSource("samples")
  void shouldWriteAndReadTheGoldenBytes(NodeHeartbeat heartbeat, Frame golden) {
    assertThat(heartbeat.encode()).isEqualTo(golden);
    assertThat(NodeHeartbeat.isIn(golden)).isTrue();
    assertThat(NodeHeartbeat.decode(golden)).isEqualTo(heartbeat);
  }

  static Stream<Arguments> samples() {
    Set<Long> tokens = new TreeSet<>(List.of(-2L, 0x1112131415161718L));
    return Stream.of(
        Arguments.of(
            new NodeHeartbeat(DIGEST, KNOWN, true, false, false, 0, 0, NONE, tokens),
            frame(DIGESTS + "18 01" + STAMP, "fffffffffffffffe 1112131415161718")),
        Arguments.of(
            new NodeHeartbeat(DIGEST, KNOWN, false, true, false, 0, 0, NONE, Set.of()),
            frame(DIGESTS + "20 01" + STAMP)),
        Arguments.of(
            new NodeHeartbeat(0, 0, false, false, true, 2, 0, NONE, Set.of()),
            frame("00 80 05 01 88 05 02" + STAMP)),
        Arguments.of(
            new NodeHeartbeat(0, 0, false, false, false, 0, 0, OptionalLong.of(-2), Set.of()),
            frame("00 91 05 0000000000000000 99 05 feffffffffffffff")),
        Arguments.of(
            new NodeHeartbeat(0, 0, false, false, false, 0, 0, NONE, Set.of()),
            frame("00" + STAMP)));
  }

  private static Frame frame(String header, String... body) {
    return new Frame(
        Frame.Priority.CONTROL,
        hex(header),
        Stream.of(body).map(NodeHeartbeatGoldenTest::hex).toList());
  }

  private static ByteBuffer hex(String digits) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(digits.replace(" ", "")));
  }
}
