package io.raftlog.netty;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.Future;
import io.raftlog.NodeId;
import io.raftlog.netty.internal.loop.LoopThreads;
import io.raftlog.netty.internal.loop.TemporaryThread;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The single event loop of a {@link NettyAcceptor} (on a member) or a {@link NettyDialer} (on a
 * client), together with its connections. Thread-safe.
 */
// Netty's futures can be ignored, because close() waits for the event loop's thread to end.
@SuppressWarnings("FutureReturnValueIgnored")
final class ClientLoop implements Executor {
  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(4);

  final IoBackend backend;
  final EventLoop loop;
  final Set<ClientConnection> connections = ConcurrentHashMap.newKeySet();

  /** The acceptor's socket; null on a client. */
  volatile @Nullable Channel listening;

  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final LoopThreads threads;
  private final EventLoopGroup group;

  private ClientLoop(NodeId self) {
    NettyVersion.check();
    backend = IoBackend.best();
    threads = new LoopThreads("raftlog-" + self + "-clients-");
    group = backend.newLoops(1, threads);
    loop = group.next();
    // Start the thread now, so that no later task has to wait for its creation.
    loop.execute(() -> {});
  }

  static ClientLoop start(NodeId self) {
    return TemporaryThread.call(() -> new ClientLoop(self));
  }

  /**
   * Configures a socket. In each iteration of the event loop, a connection gets at most two reads
   * of 64 KiB, so that it cannot starve the other connections.
   */
  static void configure(SocketChannel channel) {
    channel
        .config()
        .setTcpNoDelay(true)
        .setRecvByteBufAllocator(
            new AdaptiveRecvByteBufAllocator(512, 2 << 10, ClientConnection.CHUNK_BYTES)
                .maxMessagesPerRead(2))
        .setWriteBufferWaterMark(
            new WriteBufferWaterMark(
                ClientConnection.CHUNK_BYTES, 4 * ClientConnection.CHUNK_BYTES));
  }

  @Override
  public void execute(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException closed) {
      // Tasks are dropped after the close.
    }
  }

  /** Sends what is queued, and closes all sockets. Blocks, unless called on the event loop. */
  void close() {
    if (!isClosed.getAndSet(true)) {
      threads.runShutdown(this::release);
    }
  }

  private void release() {
    if (threads.findEnded().isPresent()) {
      closeForcibly(listening);
      connections.forEach(ClientConnection::closeForcibly);
      return;
    }
    long deadlineNanos = System.nanoTime() + CLOSE_NANOS;
    Future<?> closed =
        loop.submit(
            () -> {
              Optional.ofNullable(listening).ifPresent(Channel::close);
              connections.forEach(ClientConnection::closeNow);
            });
    if (!threads.isCurrent()) {
      closed.awaitUninterruptibly(CLOSE_NANOS, TimeUnit.NANOSECONDS);
    }
    group.shutdownGracefully(0, CLOSE_NANOS, TimeUnit.NANOSECONDS);
    if (!threads.isCurrent()) {
      threads.join(deadlineNanos);
    }
  }

  /**
   * Returns why the event loop's thread has died, or empty if the thread is alive or this loop was
   * closed.
   */
  Optional<String> permanentFailure() {
    return threads.findEnded().filter(reason -> !isClosed.get());
  }

  /**
   * Closes a socket directly, bypassing its event loop. This is needed after the loop's thread has
   * died, because {@link Channel#close} then has no effect.
   */
  static void closeForcibly(@Nullable Channel socket) {
    try {
      if (socket != null && socket.isOpen()) {
        socket.unsafe().closeForcibly();
      }
    } catch (RuntimeException | AssertionError e) {
      // With assertions enabled, Netty rejects this call from outside the event loop. The socket
      // then stays open until the other end times out.
    }
  }
}
