package io.raftlog.benchmarks.limits;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * A loopback connection to a server thread that responds to each request. The server thread blocks
 * in the kernel while it waits. The client end is used by one thread.
 */
final class Echo implements AutoCloseable {
  static final int ANSWER_BYTES = 100;

  private final SocketChannel client;
  private final SocketChannel server;
  private final ByteBuffer answer = ByteBuffer.allocateDirect(ANSWER_BYTES);

  /** The exception that stopped the server thread; null if it has not failed. */
  private volatile @Nullable Exception failure;

  private Echo(SocketChannel client, SocketChannel server) {
    this.client = client;
    this.server = server;
  }

  /**
   * Creates a connection.
   *
   * @param requestBytes the length of each request
   * @param work the operation that the server thread runs before each response, and closes at the
   *     end
   */
  static Echo connect(int requestBytes, Stopwatch.Operation work) throws IOException {
    try (ServerSocketChannel listener = ServerSocketChannel.open()) {
      listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      SocketChannel client = SocketChannel.open(listener.getLocalAddress());
      SocketChannel server = listener.accept();
      client.setOption(StandardSocketOptions.TCP_NODELAY, true);
      server.setOption(StandardSocketOptions.TCP_NODELAY, true);
      Echo echo = new Echo(client, server);
      Thread thread = new Thread(() -> echo.serve(requestBytes, work), "echo");
      thread.setDaemon(true);
      thread.start();
      return echo;
    }
  }

  private void serve(int requestBytes, Stopwatch.Operation work) {
    // Close the socket last, so that a client that reads the end of the stream finds the failure.
    try (server) {
      respond(requestBytes, work);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void respond(int requestBytes, Stopwatch.Operation work) {
    ByteBuffer request = ByteBuffer.allocateDirect(requestBytes);
    ByteBuffer reply = ByteBuffer.allocateDirect(ANSWER_BYTES);
    try (work) {
      while (server.read(request) >= 0) {
        if (!request.hasRemaining()) {
          work.run();
          writeAll(server, reply.clear());
          request.clear();
        }
      }
    } catch (Exception e) {
      failure = e;
    }
  }

  /** Returns the client's channel, so that a selector can wait for responses. */
  SocketChannel client() {
    return client;
  }

  void send(ByteBuffer request) throws IOException {
    writeAll(client, request.duplicate());
  }

  /**
   * Reads bytes of the next response. Waits for them if the channel is in blocking mode. Returns
   * whether the response is complete.
   */
  boolean receive() throws IOException {
    if (client.read(answer) < 0) {
      throw (IOException) new EOFException("the other end has ended").initCause(failure);
    }
    boolean whole = !answer.hasRemaining();
    if (whole) {
      answer.clear();
    }
    return whole;
  }

  private static void writeAll(SocketChannel channel, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
