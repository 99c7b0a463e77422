package io.raftlog.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftlog.NodeId;
import io.raftlog.netty.internal.frame.PacketHeader;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FrameSenderTest {
  private static final long MAX_BYTES = NettyTransport.Builder.DEFAULT_MAX_OUTBOUND_BYTES_PER_PEER;

  private final NodeLogger log = new NodeLogger(new NodeId("n1"), System::nanoTime);
  private final Delivery delivery = new Delivery(new RecordingListener(), log);
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final FrameSender sender =
      new FrameSender(
          channel, new Liveness(log, new NodeId("n2"), TestCluster.CALM), MAX_BYTES, delivery, log);

  private int sentBytes() {
    channel.runPendingTasks();
    int bytes = 0;
    for (ByteBuf sent = channel.readOutbound(); sent != null; sent = channel.readOutbound()) {
      bytes += sent.readableBytes();
      sent.release();
    }
    return bytes;
  }

  /**
   * Regression test: closing took seconds on a busy machine, because the event loop first encrypted
   * a megabyte of queued frames.
   */
  @Test
  void shouldSendNothingMoreWhenTheTransportIsClosing() {
    // given
    assertThat(sender.trySend(Frames.control("before"))).isTrue();
    assertThat(sentBytes()).isPositive();

    // when
    assertThat(sender.trySend(Frames.control("waits when it is closed"))).isTrue();
    delivery.stop();

    // then
    assertThat(sentBytes()).isZero();
    assertThat(sender.trySend(Frames.control("comes later"))).isTrue();
    assertThat(sentBytes()).isZero();
  }

  @Test
  void shouldWaitWhileThereIsNoDirectMemory() {
    // given
    AtomicInteger refusals = new AtomicInteger(3);
    channel
        .config()
        .setAllocator(
            new PooledByteBufAllocator(true) {
              @Override
              protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
                if (refusals.getAndDecrement() > 0) {
                  throw new OutOfMemoryError("Cannot reserve bytes of direct buffer memory");
                }
                return super.newDirectBuffer(initialCapacity, maxCapacity);
              }
            });
    FrameSender starved =
        new FrameSender(
            channel,
            new Liveness(log, new NodeId("n2"), TestCluster.CALM),
            MAX_BYTES,
            delivery,
            log);

    // when
    assertThat(starved.trySend(Frames.control("first"))).isTrue();
    assertThat(starved.trySend(Frames.control("second"))).isTrue();

    // then: both frames are sent once an allocation succeeds
    assertThat(sentBytes()).isZero();
    await().until(() -> sentBytes() == 2 * PacketHeader.BYTES + "firstsecond".length());
    assertThat(refusals).hasNegativeValue();
    assertThat(channel.isActive()).isTrue();
  }
}
