package io.raftlog.netty;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.raftlog.NodeId;
import io.raftlog.netty.HandshakeMessage.Kind;
import io.raftlog.netty.internal.address.Address;
import io.raftlog.netty.internal.address.HostResolver;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;

/**
 * Sends each gossip message (a note) over a separate connection: a greeting of kind {@code NOTE},
 * then the bytes that {@link NoteReader} reads. The receiver closes the connection. Failures are
 * logged at DEBUG, because the receiver may be gone permanently. Any thread may call it.
 */
// Netty's futures can be ignored: a failure closes the connection, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class NoteSender {
  /**
   * The maximum number of gossip messages in flight, which hold at most 8 MiB. Further messages are
   * dropped.
   */
  static final int MAX_IN_FLIGHT = 128;

  /**
   * The maximum number of gossip messages in flight to one node, so that an unresponsive node
   * cannot use up the total limit.
   */
  static final int MAX_IN_FLIGHT_PER_NODE = 4;

  private final LocalNode node;
  private final HostResolver resolver;
  private final EventLoop loop;
  private final Bootstrap bootstrap;
  private final ChannelGroup channels;

  /** The receiver of each gossip message in flight. Owned by the event loop. */
  private final List<NodeId> inFlight = new ArrayList<>();

  NoteSender(
      LocalNode node,
      HostResolver resolver,
      EventLoop loop,
      Bootstrap bootstrap,
      ChannelGroup channels) {
    this.node = node;
    this.resolver = resolver;
    this.loop = loop;
    this.bootstrap = bootstrap;
    this.channels = channels;
  }

  /** Sends the gossip message or drops it; neither blocks nor throws. */
  void send(NodeId to, String address, ByteBuffer note) {
    if (!NoteReader.isValidLength(note.remaining())) {
      dropped(to, "it has " + note.remaining() + " bytes");
      return;
    }
    try {
      loop.execute(new Attempt(to, Address.parse(address), note.duplicate())::start);
    } catch (IllegalArgumentException | RejectedExecutionException e) {
      dropped(to, e);
    }
  }

  private void dropped(NodeId to, Object why) {
    node.log().debug(() -> "dropping a note to " + to + ": " + why);
  }

  /** One gossip message in flight. Owned by the event loop. */
  private final class Attempt extends ChannelInitializer<Channel> {
    private final NodeId to;
    private final Address address;
    private final ByteBuffer note;

    Attempt(NodeId to, Address address, ByteBuffer note) {
      this.to = to;
      this.address = address;
      this.note = note;
    }

    void start() {
      if (inFlight.size() >= MAX_IN_FLIGHT
          || Collections.frequency(inFlight, to) >= MAX_IN_FLIGHT_PER_NODE) {
        dropped(to, "too many notes are in flight");
        return;
      }
      inFlight.add(to);
      try {
        resolver
            .resolve(address)
            .exceptionally(unknown -> List.of())
            .thenAcceptAsync(found -> connect(found.iterator()), loop);
      } catch (Throwable e) {
        giveUp(e);
      }
    }

    /** Tries the host's IP addresses until one accepts the connection. */
    private void connect(Iterator<InetAddress> candidates) {
      if (!candidates.hasNext() || node.delivery().isStopped()) {
        giveUp("cannot connect to " + address);
        return;
      }
      try {
        ChannelFuture connection =
            bootstrap.clone(loop).handler(this).connect(candidates.next(), address.port());
        connection.addListener(
            done -> {
              if (done.isSuccess()) {
                write(connection.channel());
              } else if (!node.delivery().isStopped()) {
                // Switch to the event loop. If no file descriptor was available for the socket,
                // Netty calls this listener on another thread.
                loop.execute(() -> connect(candidates));
              }
            });
      } catch (Throwable e) {
        giveUp(e);
      }
    }

    private void giveUp(Object why) {
      inFlight.remove(to);
      dropped(to, why);
    }

    @Override
    protected void initChannel(Channel channel) {
      channels.add(channel);
      Tls tls = node.settings().tls();
      if (tls != null) {
        tls.dial(channel, address);
      }
      channel
          .pipeline()
          .addLast(
              new SimpleChannelInboundHandler<ByteBuf>() {
                @Override
                protected void channelRead0(ChannelHandlerContext ctx, ByteBuf rejection) {
                  dropped(to, "it was refused");
                  ctx.close();
                }

                @Override
                public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                  dropped(to, cause);
                  ctx.close();
                }
              });
    }

    private void write(Channel channel) {
      channel.closeFuture().addListener(closed -> inFlight.remove(to));
      NoteReader.limitTime(node, channel);
      byte[] greeting = HandshakeMessage.of(Kind.NOTE, node.identity(), to, "").encode();
      channel.writeAndFlush(Unpooled.wrappedBuffer(greeting, NoteReader.encode(note)));
    }
  }
}
