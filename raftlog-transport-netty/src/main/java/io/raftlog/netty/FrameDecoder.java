package io.raftlog.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.CorruptedFrameException;
import io.raftlog.NodeId;
import io.raftlog.netty.internal.frame.PacketHeader;
import io.raftlog.spi.Frame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Decodes frames from the bytes of a connection whose handshake is complete. Owned by the
 * connection's event loop.
 *
 * <p>Payload bytes are copied from the network's buffer directly into the array that is delivered
 * to the listener. At most one frame of each priority is incomplete at a time, so a connection
 * holds at most two frames of maximal size.
 */
// Netty's futures can be ignored: a failure closes the connection, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class FrameDecoder extends ChannelInboundHandlerAdapter {
  private enum State {
    HEADER,
    PAYLOAD,
    FAILED
  }

  /** A frame of which some bytes have arrived. */
  private static final class Assembly {
    final int headerBytes;
    final byte[] bytes;
    int filled;

    Assembly(PacketHeader first) {
      headerBytes = first.headerBytes();
      bytes = new byte[first.frameBytes()];
    }
  }

  private final NodeId peer;
  private final Delivery delivery;
  private final NodeLogger log;
  private final CRC32C crc = new CRC32C();
  private final byte[] headerBytes = new byte[PacketHeader.BYTES];
  private State state = State.HEADER;
  private int headerFilled;
  private @Nullable PacketHeader packet;
  private @Nullable Assembly control;
  private @Nullable Assembly bulk;

  FrameDecoder(NodeId peer, Delivery delivery, NodeLogger log) {
    this.peer = peer;
    this.delivery = delivery;
    this.log = log;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf in = (ByteBuf) message;
    try {
      while (in.isReadable() && state != State.FAILED && !delivery.isStopped()) {
        switch (state) {
          case HEADER -> readHeader(ctx, in);
          case PAYLOAD -> readPayload(in);
          case FAILED -> {}
        }
      }
    } catch (CorruptedFrameException e) {
      fail(ctx, e);
    } finally {
      in.release();
    }
  }

  private void readHeader(ChannelHandlerContext ctx, ByteBuf in) {
    int bytes = Math.min(in.readableBytes(), PacketHeader.BYTES - headerFilled);
    in.readBytes(headerBytes, headerFilled, bytes);
    headerFilled += bytes;
    if (headerFilled < PacketHeader.BYTES) {
      return;
    }
    headerFilled = 0;
    PacketHeader header = PacketHeader.decode(headerBytes, crc);
    switch (header.type()) {
      case PING -> Liveness.answerPing(ctx);
      case PONG -> {}
      case FRAME -> begin(header);
    }
  }

  private void begin(PacketHeader header) {
    Assembly frame = assembly(header.priority());
    if (frame == null) {
      if (header.offset() != 0) {
        throw new CorruptedFrameException(
            "packet of a frame whose first packet is missing: " + header);
      }
      frame = new Assembly(header);
      setAssembly(header.priority(), frame);
    } else if (frame.headerBytes != header.headerBytes()
        || frame.bytes.length != header.frameBytes()
        || frame.filled != header.offset()) {
      throw new CorruptedFrameException("packet does not continue its frame: " + header);
    }
    packet = header;
    state = State.PAYLOAD;
    if (header.payloadBytes() == 0) {
      complete(header, frame);
    }
  }

  private void readPayload(ByteBuf in) {
    PacketHeader header = packet;
    Assembly frame = header == null ? null : assembly(header.priority());
    if (header == null || frame == null) {
      throw new IllegalStateException("payload without a frame");
    }
    int end = header.offset() + header.payloadBytes();
    int bytes = Math.min(in.readableBytes(), end - frame.filled);
    in.readBytes(frame.bytes, frame.filled, bytes);
    frame.filled += bytes;
    if (frame.filled == end) {
      complete(header, frame);
    }
  }

  private void complete(PacketHeader header, Assembly frame) {
    crc.reset();
    crc.update(frame.bytes, header.offset(), header.payloadBytes());
    if ((int) crc.getValue() != header.payloadCrc()) {
      throw new CorruptedFrameException("payload with wrong checksum: " + header);
    }
    state = State.HEADER;
    if (frame.filled < frame.bytes.length) {
      return;
    }
    setAssembly(header.priority(), null);
    int bodyBytes = frame.bytes.length - frame.headerBytes;
    ByteBuffer head = ByteBuffer.wrap(frame.bytes, 0, frame.headerBytes).slice();
    List<ByteBuffer> body =
        bodyBytes == 0
            ? List.of()
            : List.of(ByteBuffer.wrap(frame.bytes, frame.headerBytes, bodyBytes).slice());
    delivery.frame(peer, new Frame(header.priority(), head, body));
  }

  private @Nullable Assembly assembly(Frame.Priority priority) {
    return switch (priority) {
      case CONTROL -> control;
      case BULK -> bulk;
    };
  }

  private void setAssembly(Frame.Priority priority, @Nullable Assembly frame) {
    switch (priority) {
      case CONTROL -> control = frame;
      case BULK -> bulk = frame;
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    fail(ctx, cause);
  }

  private void fail(ChannelHandlerContext ctx, Throwable cause) {
    if (state == State.FAILED) {
      return;
    }
    state = State.FAILED;
    control = null;
    bulk = null;
    SSLException tls = Tls.failureIn(cause);
    Supplier<String> text =
        () ->
            "peer="
                + peer
                + " remote="
                + ctx.channel().remoteAddress()
                + " closing a connection: "
                + (tls == null ? cause : "TLS: " + Tls.reason(tls));
    if (tls == null && cause instanceof IOException) {
      // A member that shuts down with unread data resets its connections. The dialer warns if the
      // member stays away.
      log.limitedInfo("reset|" + peer, text);
    } else {
      log.limitedWarn("broken|" + peer, text);
    }
    ctx.close();
  }
}
