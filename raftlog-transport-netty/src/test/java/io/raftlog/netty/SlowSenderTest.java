package io.raftlog.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.ReferenceCountUtil;
import io.raftlog.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a {@link FrameSender} whose writes are slow, as with TLS in a JVM that has just started.
 */
class SlowSenderTest {
  private static final int FRAME_BYTES = 2 << 20;

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final NodeLogger log = new NodeLogger(new NodeId("n1"), System::nanoTime);
  private final CompletableFuture<Integer> writtenBeforeResponse = new CompletableFuture<>();

  @AfterEach
  void stopLoop() {
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Test
  void shouldReadAResponseEarlyInALargeFrame() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Channel channel =
          new Bootstrap()
              .group(loop)
              .channel(NioSocketChannel.class)
              .handler(new ChannelDuplexHandler())
              .connect(server.getLocalSocketAddress())
              .sync()
              .channel();
      try (Socket peer = server.accept()) {
        channel.pipeline().addLast(new SlowCipher(peer));
        Liveness liveness = new Liveness(log, new NodeId("n2"), TestCluster.CALM);
        Delivery delivery = new Delivery(new RecordingListener(), log);
        FrameSender sender = new FrameSender(channel, liveness, 2 * FRAME_BYTES, delivery, log);

        assertThat(sender.trySend(Frames.bulk("entries", Frames.random(FRAME_BYTES, 1)))).isTrue();

        assertThat(writtenBeforeResponse.get(1, TimeUnit.MINUTES)).isLessThan(FRAME_BYTES / 8);
      }
    }
  }

  /** Discards each write after a delay. The peer responds during the first write. */
  private final class SlowCipher extends ChannelDuplexHandler {
    private static final long NANOS_PER_BYTE = 300;

    private final Socket peer;
    private int written;

    SlowCipher(Socket peer) {
      this.peer = peer;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
        throws IOException {
      if (written == 0) {
        peer.getOutputStream().write(1);
      }
      int bytes = ((ByteBuf) message).readableBytes();
      ReferenceCountUtil.release(message);
      LockSupport.parkNanos(NANOS_PER_BYTE * bytes);
      written += bytes;
      var unused = promise.setSuccess();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ReferenceCountUtil.release(message);
      writtenBeforeResponse.complete(written);
    }
  }
}
