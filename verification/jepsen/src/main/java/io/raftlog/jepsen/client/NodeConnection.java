package io.raftlog.jepsen.client;

import io.raftlog.jepsen.node.Lines;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a node's control port. Thread-safe. Every request gets exactly one response,
 * which is {@link Answer#NONE} if the connection breaks first.
 */
public final class NodeConnection implements Closeable {
  private record Request(long sentNanos, Consumer<Answer> handler) {}

  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

  private final Socket socket;
  private final BufferedReader in;
  private final Writer out;
  private final String session;
  private final String prefix;

  /** Guards the writer and the fields below. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Map<Long, Request> open = new HashMap<>();
  private long lastId;
  private boolean closed;

  private NodeConnection(Socket socket, String prefix) throws IOException {
    this.prefix = prefix;
    this.socket = socket;
    this.in =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    this.out = new OutputStreamWriter(socket.getOutputStream(), StandardCharsets.UTF_8);
    String greeting = Lines.next(in);
    if (greeting == null || !greeting.startsWith("hello ")) {
      throw new IOException("greeted with " + greeting);
    }
    this.session = greeting.substring("hello ".length());
    socket.setSoTimeout(0);
  }

  /**
   * Connects to a node. Blocks until the node has sent its greeting. Connecting and waiting for the
   * greeting may take a second each.
   *
   * @param address the node's control port
   * @return the connection
   * @throws IOException if no node responds at the address
   */
  public static NodeConnection open(InetSocketAddress address) throws IOException {
    return open(address, "");
  }

  /** Connects to a node, and puts a prefix before each request. */
  static NodeConnection open(InetSocketAddress address, String prefix) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(address, CONNECT_TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(CONNECT_TIMEOUT_MILLIS);
      NodeConnection connection = new NodeConnection(socket, prefix);
      Thread reader = new Thread(connection::readAnswers, "client-reader");
      reader.setDaemon(true);
      reader.start();
      return connection;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** The session's name, which identifies one process of the node. */
  public String session() {
    return session;
  }

  /**
   * Sends a request.
   *
   * @param request the request without its number
   * @param handler receives the response, on a thread of this connection or of a caller
   */
  public void send(String request, Consumer<Answer> handler) {
    lock.lock();
    try {
      if (!closed) {
        open.put(++lastId, new Request(System.nanoTime(), handler));
        out.write(lastId + " " + prefix + request + "\n");
        out.flush();
        return;
      }
    } catch (IOException broken) {
      closeQuietly(); // completes all open requests, including this one
      return;
    } finally {
      lock.unlock();
    }
    handler.accept(Answer.NONE);
  }

  /** Sends a request and waits for the response. Returns {@link Answer#NONE} after the timeout. */
  public Answer ask(String request, long timeoutMillis) throws InterruptedException {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    send(request, answer::complete);
    try {
      return answer.get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      return Answer.NONE;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Closes the connection if any request has been in flight for longer than {@code maxNanos}. */
  void closeIfStuck(long maxNanos) {
    lock.lock();
    try {
      long now = System.nanoTime();
      if (open.values().stream().noneMatch(request -> now - request.sentNanos() > maxNanos)) {
        return;
      }
    } finally {
      lock.unlock();
    }
    closeQuietly();
  }

  boolean isClosed() {
    lock.lock();
    try {
      return closed;
    } finally {
      lock.unlock();
    }
  }

  private void readAnswers() {
    try {
      for (@Nullable String line = Lines.next(in); line != null; line = Lines.next(in)) {
        String[] fields = line.split(" ", -1);
        Request request = take(Long.parseLong(fields[0]));
        if (request != null) {
          request.handler().accept(Answer.parse(fields));
        }
      }
    } catch (IOException broken) {
      // Closing completes all open requests.
    } finally {
      closeQuietly();
    }
  }

  private @Nullable Request take(long id) {
    lock.lock();
    try {
      return open.remove(id);
    } finally {
      lock.unlock();
    }
  }

  private void closeQuietly() {
    try {
      close();
    } catch (IOException e) {
      // The connection is closed in any case.
    }
  }

  @Override
  public void close() throws IOException {
    List<Request> unanswered;
    lock.lock();
    try {
      closed = true;
      unanswered = new ArrayList<>(open.values());
      open.clear();
    } finally {
      lock.unlock();
    }
    socket.close();
    unanswered.forEach(request -> request.handler().accept(Answer.NONE));
  }
}
