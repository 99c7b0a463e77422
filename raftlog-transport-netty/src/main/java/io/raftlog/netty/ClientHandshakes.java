package io.raftlog.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslContext;
import io.raftlog.NodeId;
import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.shared.ThreadSet;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the first step of each client's TLS handshake, which computes the member's signature, on a
 * separate thread. The acceptor's event loop keeps serving the connected clients meanwhile. Only
 * that event loop may call {@link #begin}; any thread may call {@link #close}.
 *
 * <p>The newest connection goes first. In the order of arrival, a queue that is longer than the
 * clients' timeout would reach each connection just as its client gives up and reconnects. Later
 * steps run on the event loop, because newer connections would starve them in the queue.
 *
 * <p>A connection leaves the queue when it closes. The member's limit on unauthenticated
 * connections therefore bounds the queue.
 */
final class ClientHandshakes {
  /**
   * The maximum number of bytes that a connection may receive while its first step is pending.
   * Netty would buffer them without a limit. A correct client waits for the member's response.
   */
  static final int MAX_EARLY_BYTES = 16 << 10;

  private final Deque<Handshake> waiting = new ConcurrentLinkedDeque<>();
  private final ThreadSet threads = new ThreadSet();
  private final ThreadPoolExecutor worker;

  ClientHandshakes(NodeId self) {
    worker = threads.track(ModuleThreads.pool("raftlog-" + self + "-handshakes", 1));
  }

  /** Adds TLS to the pipeline of a new connection. */
  void begin(Channel channel, SslContext context) {
    Handshake handshake = new Handshake(channel);
    channel.pipeline().addLast(handshake);
    Tls.add(channel, context.newHandler(channel.alloc(), handshake));
  }

  private void enqueue(Handshake handshake) {
    waiting.addFirst(handshake);
    try {
      if (worker.getQueue().isEmpty()) {
        worker.execute(this::runWaiting);
      }
    } catch (RejectedExecutionException closed) {
      // The acceptor is about to close this connection.
    } catch (OutOfMemoryError noThread) {
      worker.getQueue().clear();
      handshake.channel.eventLoop().execute(this::runWaiting);
    }
  }

  private void runWaiting() {
    while (!worker.isShutdown()) {
      Handshake newest = waiting.pollFirst();
      if (newest == null) {
        return;
      }
      newest.runFirstStep();
    }
  }

  /** Ends the thread. Call this before closing the event loop, which a running step needs. */
  void close() {
    worker.shutdownNow();
    threads.awaitEnd();
  }

  /** Schedules the steps of one connection. Owned by the event loop. */
  private final class Handshake extends ChannelDuplexHandler implements Executor {
    private final Channel channel;
    private boolean hasBegun;
    private long earlyBytes;

    /** The first step, until the member has responded. */
    private volatile @Nullable Runnable firstStep;

    Handshake(Channel channel) {
      this.channel = channel;
    }

    @Override
    public void execute(Runnable step) {
      if (hasBegun) {
        channel.eventLoop().execute(step);
      } else {
        hasBegun = true;
        firstStep = step;
        enqueue(this);
      }
    }

    /** Called on the handshake thread. Netty reports a step's failure to its connection. */
    void runFirstStep() {
      Runnable step = firstStep;
      if (step != null) {
        step.run();
      }
    }

    /** The member's first write is its response, after which the client may send again. */
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise)
        throws Exception {
      if (firstStep != null && ((ByteBuf) message).isReadable()) {
        firstStep = null;
      }
      super.write(ctx, message, promise);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws SSLException {
      ByteBuf bytes = (ByteBuf) message;
      if (firstStep != null) {
        earlyBytes += bytes.readableBytes();
      }
      if (earlyBytes > MAX_EARLY_BYTES) {
        bytes.release();
        throw new SSLException(
            "the client sent more than %s bytes before the member responded to its handshake"
                .formatted(MAX_EARLY_BYTES));
      }
      ctx.fireChannelRead(bytes);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      waiting.removeLastOccurrence(this);
      ctx.fireChannelInactive();
    }
  }
}
