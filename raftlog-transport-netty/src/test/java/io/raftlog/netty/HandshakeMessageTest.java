package io.raftlog.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import io.raftlog.NodeId;
import io.raftlog.netty.HandshakeMessage.Kind;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class HandshakeMessageTest {
  private static final NodeId N2 = new NodeId("n2");
  private static final PeerIdentity N1 =
      new PeerIdentity("billing", new NodeId("n1"), new UUID(1, 2), new UUID(3, 4));

  @ParameterizedTest
  @EnumSource(Kind.class)
  void shouldRoundTripAHandshakeMessage(Kind kind) throws Exception {
    HandshakeMessage greeting = HandshakeMessage.of(kind, N1, N2, "why");

    assertThat(HandshakeMessage.tryDecode(Unpooled.wrappedBuffer(greeting.encode())))
        .isEqualTo(greeting);
  }

  /**
   * The layout must stay stable, so that nodes with different protocol versions can detect the
   * mismatch.
   */
  @Test
  void shouldKeepTheLayoutOfVersion1() {
    assertThat(HexFormat.of().formatHex(HandshakeMessage.of(Kind.HELLO, N1, N2, "").encode()))
        .isEqualTo(
            "52464c47" // magic
                + "0001" // version
                + "0034" // length
                + "00" // hello
                + "000762696c6c696e67" // billing
                + "00026e31" // n1
                + "00026e32" // n2
                + "00000000000000010000000000000002" // incarnation
                + "00000000000000030000000000000004" // session
                + "0000" // detail
                + "e5d93341"); // CRC32C
  }

  @Test
  void shouldFitTheLongestNamesAndDetail() throws Exception {
    PeerIdentity longest =
        new PeerIdentity(
            "\u20ac".repeat(170), new NodeId("a".repeat(64)), UUID.randomUUID(), UUID.randomUUID());
    HandshakeMessage greeting =
        HandshakeMessage.of(
            Kind.WRONG_CLUSTER, longest, new NodeId("b".repeat(64)), "\u20ac".repeat(1_000));

    byte[] bytes = greeting.encode();

    assertThat(bytes.length).isLessThanOrEqualTo(HandshakeMessage.MAX_BYTES);
    assertThat(greeting.detail()).isEqualTo("\u20ac".repeat(85));
    assertThat(HandshakeMessage.tryDecode(Unpooled.wrappedBuffer(bytes))).isEqualTo(greeting);
  }

  @Test
  void shouldWaitForACompleteMessageAndLeaveTrailingBytes() throws Exception {
    // given
    byte[] bytes = HandshakeMessage.of(Kind.HELLO, N1, N2, "").encode();
    for (int length = 0; length < bytes.length; length++) {
      ByteBuf partial = Unpooled.wrappedBuffer(bytes, 0, length);

      // when, then
      assertThat(HandshakeMessage.tryDecode(partial)).isNull();
      assertThat(partial.readableBytes()).isEqualTo(length);
    }
    ByteBuf more = Unpooled.wrappedBuffer(bytes, new byte[] {7});
    assertThat(HandshakeMessage.tryDecode(more)).isNotNull();
    assertThat(more.readByte()).isEqualTo((byte) 7);
  }

  @Test
  void shouldDetectEveryFlippedBit() {
    byte[] bytes = HandshakeMessage.of(Kind.HELLO, N1, N2, "").encode();
    for (int bit = 0; bit < 8 * bytes.length; bit++) {
      byte[] flipped = bytes.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);

      assertThat(isAccepted(flipped)).as("bit %d flipped", bit).isFalse();
    }
  }

  private static boolean isAccepted(byte[] bytes) {
    try {
      return HandshakeMessage.tryDecode(Unpooled.wrappedBuffer(bytes)) != null;
    } catch (CorruptedFrameException | HandshakeMessage.UnsupportedVersionException e) {
      return false;
    }
  }

  @Test
  void shouldDetectAnotherProtocolFromTheFirstByte() {
    assertThatThrownBy(() -> HandshakeMessage.tryDecode(Unpooled.wrappedBuffer(new byte[] {'G'})))
        .isInstanceOf(CorruptedFrameException.class);
  }
}
