import org.jspecify.annotations.NullMarked;

/** The transport over Netty: {@link io.raftlog.netty.NettyTransport}. */
@NullMarked
module io.raftlog.transport.netty {
  requires transitive io.raftlog.core;
  requires org.slf4j;
  requires static org.jspecify;

  // Netty's jars have these names in 4.1 and in 4.2.
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.common;
  requires transitive io.netty.handler;
  requires io.netty.transport;
  requires io.netty.transport.classes.epoll;
  requires io.netty.transport.unix.common;

  exports io.raftlog.netty;
}
