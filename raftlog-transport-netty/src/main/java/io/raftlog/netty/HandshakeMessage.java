package io.raftlog.netty;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;
import io.raftlog.NodeId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The greeting that each end sends first on a new connection: the dialing node a {@link
 * Kind#HELLO}, the accepting node its response. Layout, big-endian:
 *
 * <pre>
 *   0  4  magic "RFLG"
 *   4  2  protocol version
 *   6  2  length n of the content, at most 1,024
 *   8  n  content: kind (1), cluster (2 + length), from (2 + length), to (2 + length),
 *         incarnation (16), session (16), detail (2 + length)
 * 8+n  4  CRC32C of everything before
 * </pre>
 *
 * <p>Magic, version, length and CRC have the same place in every version of the protocol, so that
 * nodes of two versions can at least tell each other that they do not match. The layout of the
 * content may differ between versions.
 *
 * @param kind a hello or a response
 * @param clusterId the sender's cluster
 * @param from the sender
 * @param to the node that the sender expects at the other end
 * @param incarnation the sender's incarnation
 * @param session the random id that the sender's transport created when it started
 * @param detail the reason of a rejection, in words; otherwise empty
 */
record HandshakeMessage(
    Kind kind,
    String clusterId,
    NodeId from,
    NodeId to,
    UUID incarnation,
    UUID session,
    String detail) {
  /** The version of the protocol. A greeting of another version is rejected. */
  static final short VERSION = 1;

  static final int MAGIC = 0x52464C47;
  static final int PREFIX_BYTES = 8;
  static final int CRC_BYTES = 4;

  /**
   * The maximum length of a greeting's content, in bytes. It is enough for the longest cluster id,
   * two node ids and the detail text.
   */
  static final int MAX_CONTENT_BYTES = 1_024;

  /**
   * The longest greeting, in bytes. It bounds the data buffered for a connection during its
   * handshake.
   */
  static final int MAX_BYTES = PREFIX_BYTES + MAX_CONTENT_BYTES + CRC_BYTES;

  private static final int MAX_DETAIL_BYTES = 256;

  /** The kinds of greeting, with their codes on the wire. */
  enum Kind {
    HELLO(0),
    WELCOME(1),
    WRONG_CLUSTER(2),
    UNKNOWN_NODE(3),
    WRONG_TARGET(4),
    UNSUPPORTED_VERSION(5),
    NODE_ID_IN_USE(6),
    /** Sent instead of {@link #HELLO} on a connection that carries only one gossip message. */
    NOTE(7);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    private static Kind of(int code) {
      for (Kind kind : values()) {
        if (kind.code == code) {
          return kind;
        }
      }
      throw new CorruptedFrameException("greeting of unknown kind " + code);
    }
  }

  /** Thrown for a greeting of another protocol version. */
  static final class UnsupportedVersionException extends Exception {
    private static final long serialVersionUID = 1;

    UnsupportedVersionException(short version) {
      super("protocol version " + Short.toUnsignedInt(version) + ", here " + VERSION);
    }
  }

  static HandshakeMessage of(Kind kind, PeerIdentity self, NodeId to, String detail) {
    return new HandshakeMessage(
        kind,
        self.clusterId(),
        self.node(),
        to,
        self.incarnation(),
        self.session(),
        shortened(detail));
  }

  private static String shortened(String detail) {
    ByteBuffer bytes = ByteBuffer.allocate(MAX_DETAIL_BYTES);
    StandardCharsets.UTF_8
        .newEncoder()
        .onMalformedInput(CodingErrorAction.REPLACE)
        .encode(CharBuffer.wrap(detail), bytes, true);
    return new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
  }

  /** The greeting's bytes. */
  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(MAX_BYTES);
    out.putInt(MAGIC).putShort(VERSION).putShort((short) 0).put((byte) kind.code);
    putText(out, clusterId);
    putText(out, from.value());
    putText(out, to.value());
    putUuid(out, incarnation);
    putUuid(out, session);
    putText(out, detail);
    out.putShort(PREFIX_BYTES - 2, (short) (out.position() - PREFIX_BYTES));
    out.putInt(crcOf(out.array(), out.position()));
    return Arrays.copyOf(out.array(), out.position());
  }

  private static void putText(ByteBuffer out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    out.putShort((short) bytes.length).put(bytes);
  }

  private static void putUuid(ByteBuffer out, UUID uuid) {
    out.putLong(uuid.getMostSignificantBits()).putLong(uuid.getLeastSignificantBits());
  }

  /**
   * Reads a greeting from the buffer. If it is not complete, leaves the buffer alone and returns
   * null. Bytes of another protocol are detected at the first byte that differs.
   *
   * @throws CorruptedFrameException when the bytes are not a greeting
   * @throws UnsupportedVersionException when the greeting has another protocol version
   */
  static @Nullable HandshakeMessage tryDecode(ByteBuf in) throws UnsupportedVersionException {
    int start = in.readerIndex();
    checkMagic(in);
    if (in.readableBytes() < PREFIX_BYTES) {
      return null;
    }
    int contentBytes = in.getUnsignedShort(start + PREFIX_BYTES - 2);
    if (contentBytes > MAX_CONTENT_BYTES) {
      throw new CorruptedFrameException(
          "expected a handshake of at most %s bytes, found %s"
              .formatted(MAX_CONTENT_BYTES, contentBytes));
    }
    int total = PREFIX_BYTES + contentBytes + CRC_BYTES;
    if (in.readableBytes() < total) {
      return null;
    }
    byte[] bytes = new byte[total];
    in.readBytes(bytes);
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    if (crcOf(bytes, total - CRC_BYTES) != buffer.getInt(total - CRC_BYTES)) {
      throw new CorruptedFrameException("greeting with wrong checksum");
    }
    short version = buffer.getShort(4);
    if (version != VERSION) {
      throw new UnsupportedVersionException(version);
    }
    return decodeContent(buffer.position(PREFIX_BYTES).limit(total - CRC_BYTES).slice());
  }

  private static void checkMagic(ByteBuf in) {
    int known = Math.min(Integer.BYTES, in.readableBytes());
    for (int i = 0; i < known; i++) {
      if (in.getByte(in.readerIndex() + i) != (byte) (MAGIC >>> (24 - 8 * i))) {
        throw new CorruptedFrameException(
            "not raftlog's protocol"
                + (Tls.isRecord(in) ? " but TLS, which is not expected here" : ""));
      }
    }
  }

  private static HandshakeMessage decodeContent(ByteBuffer in) {
    try {
      return new HandshakeMessage(
          Kind.of(in.get()),
          text(in),
          new NodeId(text(in)),
          new NodeId(text(in)),
          uuid(in),
          uuid(in),
          text(in));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new CorruptedFrameException("malformed greeting", e);
    }
  }

  private static String text(ByteBuffer in) {
    int length = Short.toUnsignedInt(in.getShort());
    if (length > in.remaining()) {
      throw new CorruptedFrameException("malformed greeting");
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static UUID uuid(ByteBuffer in) {
    return new UUID(in.getLong(), in.getLong());
  }

  private static int crcOf(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
