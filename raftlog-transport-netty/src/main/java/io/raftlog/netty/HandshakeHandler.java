package io.raftlog.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import io.raftlog.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the other end's greeting (a {@link HandshakeMessage}), for a limited time and number of
 * bytes. Both ends of a connection do this part of the handshake. With TLS, the TLS handshake comes
 * before the greetings and shares their timeout, and TLS failures are logged here. Owned by the
 * connection's event loop; removed from the connection when the handshake has succeeded.
 */
// Netty's futures can be ignored: a failure closes the connection, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
abstract class HandshakeHandler extends ByteToMessageDecoder {
  private enum State {
    WAITING,
    OVER
  }

  private final LocalNode node;
  private State state = State.WAITING;
  private @Nullable Future<?> timer;

  HandshakeHandler(LocalNode node) {
    this.node = node;
  }

  /** Called when the other end's greeting has arrived. */
  abstract void onGreeting(ChannelHandlerContext ctx, HandshakeMessage greeting);

  /** Called when the other end's greeting has another protocol version. */
  abstract void onUnsupportedVersion(
      ChannelHandlerContext ctx, HandshakeMessage.UnsupportedVersionException version);

  /** Identifies the other end in log messages, and in the key for their rate limit. */
  abstract String remoteName(ChannelHandlerContext ctx);

  final LocalNode node() {
    return node;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) throws Exception {
    // Start the timer only if the TLS handshake has not already failed.
    if (state == State.WAITING) {
      startTimer(ctx);
    }
    super.channelActive(ctx);
  }

  private void startTimer(ChannelHandlerContext ctx) {
    long millis = node.settings().timing().handshake().toMillis();
    timer =
        ctx.executor()
            .schedule(
                () ->
                    reject(
                        ctx,
                        (Tls.isHandshakeIncomplete(ctx) ? "no TLS handshake" : "no greeting")
                            + " within "
                            + millis
                            + " ms"),
                millis,
                TimeUnit.MILLISECONDS);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    if (state == State.WAITING) {
      closedEarly(ctx);
      endHandshake();
    }
    super.channelInactive(ctx);
  }

  /** Called when the other end has closed the connection instead of sending its greeting. */
  void closedEarly(ChannelHandlerContext ctx) {
    node.log().debug(() -> remoteName(ctx) + " closed before it sent a greeting");
  }

  @Override
  protected final void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (state == State.OVER) {
      in.skipBytes(in.readableBytes());
      return;
    }
    try {
      HandshakeMessage greeting = HandshakeMessage.tryDecode(in);
      if (greeting != null) {
        endHandshake();
        onGreeting(ctx, greeting);
      }
    } catch (HandshakeMessage.UnsupportedVersionException e) {
      endHandshake();
      onUnsupportedVersion(ctx, e);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
    if (event instanceof SslHandshakeCompletionEvent tls && !tls.isSuccess()) {
      tlsFailed(ctx, tls.cause());
    }
    super.userEventTriggered(ctx, event);
  }

  /**
   * Logs a TLS failure. Does not close the connection, because the TLS handler does so after it has
   * sent its TLS alert to the other end.
   */
  private void tlsFailed(ChannelHandlerContext ctx, Throwable cause) {
    if (state == State.OVER) {
      return;
    }
    if (Tls.isConnectionLoss(cause)) {
      closedEarly(ctx);
    } else {
      logRejection(ctx, "TLS", Tls.reason(cause));
    }
    endHandshake();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    SSLException tlsFailure = Tls.failureIn(cause);
    if (tlsFailure != null) {
      // A TLS failure can also arrive after the TLS handshake, because the dialing end may learn
      // only then that its certificate was rejected.
      tlsFailed(ctx, tlsFailure);
      ctx.close();
    } else if (cause instanceof IOException) {
      if (state == State.WAITING) {
        closedEarly(ctx);
        endHandshake();
      }
      ctx.close();
    } else {
      reject(ctx, String.valueOf(cause.getMessage()));
    }
  }

  /** Called when the handshake has failed, with the reason that is logged. */
  void failed(String why) {}

  /** Closes the connection without a response. */
  final void reject(ChannelHandlerContext ctx, String why) {
    endHandshake();
    logRejection(ctx, "rejected", why);
    ctx.close();
  }

  final void logRejection(ChannelHandlerContext ctx, String kind, String why) {
    failed(why);
    node.log()
        .limitedWarn(
            "handshake|" + kind + "|" + remoteName(ctx),
            () ->
                "handshake failed remote="
                    + ctx.channel().remoteAddress()
                    + " "
                    + remoteName(ctx)
                    + " reason="
                    + kind
                    + ": "
                    + why);
  }

  /** Ends a handshake that has succeeded: from here on the connection carries packets. */
  final void switchToFrameDecoder(ChannelHandlerContext ctx, NodeId peer) {
    ctx.pipeline().addLast("frames", new FrameDecoder(peer, node.delivery(), node.log()));
    ctx.pipeline().remove(this);
  }

  private void endHandshake() {
    state = State.OVER;
    if (timer != null) {
      timer.cancel(false);
    }
  }
}
