package io.raftlog.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.raftlog.NodeId;
import io.raftlog.spi.Transport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * Reads the gossip message (a note) that follows a greeting of kind {@code NOTE}, delivers it, and
 * closes the connection. Owned by the connection's event loop. The connection counts among the
 * {@link PendingHandshakes} until it is closed. Layout, big-endian:
 *
 * <pre>
 *   0  4  length n, 1 to 65,536
 *   4  4  CRC32C of the note
 *   8  n  note
 * </pre>
 */
// Netty's futures can be ignored: a failure closes the connection, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class NoteReader extends ByteToMessageDecoder {
  private static final int PREFIX_BYTES = 8;

  private final LocalNode node;
  private final NodeId from;

  NoteReader(LocalNode node, NodeId from) {
    this.node = node;
    this.from = from;
  }

  static boolean isValidLength(int bytes) {
    return bytes >= 1 && bytes <= Transport.MAX_NOTE_BYTES;
  }

  static byte[] encode(ByteBuffer note) {
    return ByteBuffer.allocate(PREFIX_BYTES + note.remaining())
        .putInt(note.remaining())
        .putInt(crcOf(note))
        .put(note.duplicate())
        .array();
  }

  private static int crcOf(ByteBuffer note) {
    CRC32C crc = new CRC32C();
    crc.update(note.duplicate());
    return (int) crc.getValue();
  }

  /** Closes a gossip connection that is still open after the handshake timeout. */
  static void limitTime(LocalNode node, Channel channel) {
    long nanos = node.settings().timing().handshake().toNanos();
    Runnable close = channel::close;
    Future<?> timer = channel.eventLoop().schedule(close, nanos, TimeUnit.NANOSECONDS);
    channel.closeFuture().addListener(closed -> timer.cancel(false));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    limitTime(node, ctx.channel());
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (!ctx.channel().isOpen()) {
      in.skipBytes(in.readableBytes());
      return;
    }
    if (in.readableBytes() < PREFIX_BYTES) {
      return;
    }
    int length = in.getInt(in.readerIndex());
    if (!isValidLength(length)) {
      throw new CorruptedFrameException(
          "expected a gossip message of 1 to %s bytes, found %s"
              .formatted(Transport.MAX_NOTE_BYTES, length));
    }
    if (in.readableBytes() < PREFIX_BYTES + length) {
      return;
    }
    int crc = in.skipBytes(Integer.BYTES).readInt();
    ByteBuffer note = ByteBuffer.allocate(length);
    in.readBytes(note);
    if (crcOf(note.flip()) != crc) {
      throw new CorruptedFrameException("note with wrong checksum");
    }
    node.delivery().stranger(from, note);
    ctx.close();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (!(cause instanceof IOException)) {
      node.log().limitedWarn("note", () -> "peer=" + from + " dropping a note: " + cause);
    }
    ctx.close();
  }
}
