package io.raftlog.netty;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import io.raftlog.NodeId;
import io.raftlog.netty.internal.frame.PacketHeader;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection whose other end is gone although TCP does not say so: its host lost power, a
 * firewall forgot the connection, or the process hangs. Owned by the connection's event loop.
 *
 * <p>After an interval without a received byte, a ping is sent, which the other end answers.
 * Without a response within the limit, the connection is closed. However, the ping may be queued
 * behind megabytes of frames, and a slow network or peer must not be mistaken for a dead one. The
 * timeout therefore restarts whenever a full socket buffer accepts bytes again, which shows that
 * the peer has received earlier ones. Other successful writes prove nothing, because the operating
 * system buffers megabytes for a dead peer too.
 */
// Netty's futures can be ignored: a failure closes the connection, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class Liveness extends ChannelInboundHandlerAdapter {
  /**
   * An encoded ping, kept on the heap. If direct memory is exhausted, only the write then fails,
   * and not the timer or reader that requested the ping.
   */
  private static final byte[] PING = packet(PacketHeader.Type.PING);

  private static final byte[] PONG = packet(PacketHeader.Type.PONG);

  private enum Ping {
    NONE,
    UNANSWERED
  }

  private final NodeLogger log;
  private final NodeId peer;
  private final long intervalNanos;
  private final long limitNanos;
  private Ping ping = Ping.NONE;
  private long lastReadNanos;
  private long waitingSinceNanos;
  private long lastTickNanos;
  private volatile @Nullable ChannelHandlerContext context;
  private @Nullable Future<?> timer;

  Liveness(NodeLogger log, NodeId peer, Timing timing) {
    this.log = log;
    this.peer = peer;
    intervalNanos = timing.pingInterval().toNanos();
    limitNanos = timing.silenceLimit().toNanos();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
    lastReadNanos = System.nanoTime();
    lastTickNanos = lastReadNanos;
    schedule(ctx);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    lastReadNanos = System.nanoTime();
    ping = Ping.NONE;
    ctx.fireChannelRead(message);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    stop();
    ctx.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    stop();
  }

  private void stop() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  /**
   * Called when a full socket buffer has accepted bytes again, which shows that the peer is alive.
   */
  void progressed() {
    waitingSinceNanos = System.nanoTime();
  }

  /** Sends a ping now, unless one is unanswered. Any thread may call this. */
  void probe() {
    ChannelHandlerContext ctx = context;
    if (ctx != null) {
      ctx.executor().execute(() -> sendPing(ctx));
    }
  }

  private void schedule(ChannelHandlerContext ctx) {
    timer = ctx.executor().schedule(() -> tick(ctx), intervalNanos, TimeUnit.NANOSECONDS);
  }

  private void tick(ChannelHandlerContext ctx) {
    long now = System.nanoTime();
    if (now - lastTickNanos > 2 * intervalNanos) {
      // This timer is late, so this process was stalled. Restart the timeout, because the peer's
      // response may have arrived without having been read yet.
      waitingSinceNanos = now;
    }
    lastTickNanos = now;
    if (ping != Ping.NONE && now - waitingSinceNanos >= limitNanos) {
      log.limitedWarn(
          "silent|" + peer,
          () ->
              "peer="
                  + peer
                  + " closing a silent connection silentMillis="
                  + TimeUnit.NANOSECONDS.toMillis(now - lastReadNanos));
      ctx.close();
      return;
    }
    if (now - lastReadNanos >= intervalNanos) {
      sendPing(ctx);
    }
    schedule(ctx);
  }

  private void sendPing(ChannelHandlerContext ctx) {
    if (ping != Ping.NONE || !ctx.channel().isActive()) {
      return;
    }
    ping = Ping.UNANSWERED;
    waitingSinceNanos = System.nanoTime();
    ctx.writeAndFlush(Unpooled.wrappedBuffer(PING));
  }

  /**
   * Responds to a ping, unless the channel's outbound buffer is full. No response is needed then,
   * because the buffered bytes will show the peer that this end is alive.
   */
  static void answerPing(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable()) {
      ctx.writeAndFlush(Unpooled.wrappedBuffer(PONG));
    }
  }

  private static byte[] packet(PacketHeader.Type type) {
    byte[] packet = new byte[PacketHeader.BYTES];
    PacketHeader.signal(type).set(Unpooled.wrappedBuffer(packet), 0, new CRC32C());
    return packet;
  }
}
