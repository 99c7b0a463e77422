package io.raftlog.jepsen.node;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Forwards connections to a peer, and delays or corrupts the bytes sent to it. Used where the
 * kernel cannot shape traffic (no netem). TCP checksums do not detect the flipped bits. Each
 * connection has three threads: two for the bytes to the peer, and one for the bytes from the peer,
 * which are forwarded unchanged.
 */
final class LinkProxy {
  /**
   * The delay and the corruption of a link.
   *
   * @param delayMillis the delay of all bytes
   * @param jitterMillis the largest additional delay
   * @param bytesBetweenFlips the approximate number of bytes between two flipped bits; 0 to flip
   *     none
   */
  record Shape(long delayMillis, long jitterMillis, int bytesBetweenFlips) {
    static final Shape NONE = new Shape(0, 0, 0);
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Chunk(byte[] bytes, int length, long dueNanos) {}

  private static final int CHUNK_BYTES = 16 << 10;

  /** Limit for delayed chunks in one connection: what a link of 1 Gbit/s carries in 100 ms. */
  private static final int MAX_CHUNKS = 750;

  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

  private final ServerSocket server;
  private final InetSocketAddress peer;
  private volatile Shape shape = Shape.NONE;

  private LinkProxy(ServerSocket server, InetSocketAddress peer) {
    this.server = server;
    this.peer = peer;
  }

  /**
   * Starts a proxy that listens on the loopback address. A {@code localPort} of 0 selects a free
   * port.
   */
  static LinkProxy to(String host, int port, int localPort) throws IOException {
    ServerSocket server = new ServerSocket();
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), localPort));
    LinkProxy proxy = new LinkProxy(server, new InetSocketAddress(host, port));
    daemon(proxy::accept);
    return proxy;
  }

  /** The address to use in place of the peer's. */
  String address() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  void shape(Shape newShape) {
    shape = newShape;
  }

  private void accept() {
    try {
      while (true) {
        Socket near = server.accept();
        daemon(() -> connect(near));
      }
    } catch (IOException e) {
      throw new IllegalStateException("proxy to " + peer, e);
    }
  }

  private void connect(Socket near) {
    Socket far = new Socket();
    try {
      far.connect(peer, CONNECT_TIMEOUT_MILLIS);
      near.setTcpNoDelay(true);
      far.setTcpNoDelay(true);
    } catch (IOException notThere) {
      close(near);
      close(far);
      return;
    }
    BlockingQueue<Chunk> onTheWay = new ArrayBlockingQueue<>(MAX_CHUNKS);
    daemon(() -> send(onTheWay, far, near));
    daemon(() -> copy(far, near));
    receive(near, far, onTheWay);
  }

  private void receive(Socket near, Socket far, BlockingQueue<Chunk> onTheWay) {
    try {
      InputStream in = near.getInputStream();
      while (true) {
        byte[] bytes = new byte[CHUNK_BYTES];
        int length = in.read(bytes);
        if (length < 0) {
          break;
        }
        Shape now = shape;
        ThreadLocalRandom random = ThreadLocalRandom.current();
        long millis =
            now.delayMillis() + (now.jitterMillis() > 0 ? random.nextLong(now.jitterMillis()) : 0);
        flip(bytes, length, now.bytesBetweenFlips());
        onTheWay.put(
            new Chunk(bytes, length, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis)));
      }
    } catch (IOException broken) {
      // Closing both sockets below tells the other side.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      close(near);
      close(far);
      onTheWay.clear();
      onTheWay.offer(new Chunk(new byte[0], -1, System.nanoTime()));
    }
  }

  private static void flip(byte[] bytes, int length, int bytesBetweenFlips) {
    if (bytesBetweenFlips == 0) {
      return;
    }
    ThreadLocalRandom random = ThreadLocalRandom.current();
    for (int at = random.nextInt(2 * bytesBetweenFlips);
        at < length;
        at += 1 + random.nextInt(2 * bytesBetweenFlips)) {
      bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
    }
  }

  private static void send(BlockingQueue<Chunk> onTheWay, Socket far, Socket near) {
    try {
      OutputStream out = far.getOutputStream();
      for (Chunk chunk = onTheWay.take(); chunk.length() >= 0; chunk = onTheWay.take()) {
        long wait = chunk.dueNanos() - System.nanoTime();
        if (wait > 0) {
          TimeUnit.NANOSECONDS.sleep(wait);
        }
        out.write(chunk.bytes(), 0, chunk.length());
      }
    } catch (IOException broken) {
      // Closing both sockets below tells the other side.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      close(far);
      close(near);
      onTheWay.clear(); // unblocks the receiving thread if it waits for space in the queue
    }
  }

  private static void copy(Socket from, Socket to) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException broken) {
      // Closing both sockets below tells the other side.
    } finally {
      close(from);
      close(to);
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // The connection is closed in any case.
    }
  }

  private static void daemon(Runnable task) {
    Thread thread = new Thread(task, "link-proxy");
    thread.setDaemon(true);
    thread.start();
  }
}
