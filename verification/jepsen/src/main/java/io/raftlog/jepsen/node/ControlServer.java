package io.raftlog.jepsen.node;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections of the harness. Each connection has two threads: one reads requests, one
 * writes responses.
 */
final class ControlServer {
  /**
   * The capacity of a connection's response queue. It exceeds the number of requests that a client
   * keeps in flight.
   */
  private static final int MAX_ANSWERS = 10_000;

  private final String session;
  private final Commands commands;

  ControlServer(String session, Commands commands) {
    this.session = session;
    this.commands = commands;
  }

  /** Accepts connections until the process ends. */
  void listen(int port) throws IOException {
    try (ServerSocket server = new ServerSocket(port)) {
      serve(server);
    }
  }

  /** Accepts connections until the socket is closed, and then throws. */
  void serve(ServerSocket server) throws IOException {
    while (true) {
      Socket socket = server.accept();
      socket.setTcpNoDelay(true);
      new Connection(socket).start();
    }
  }

  private final class Connection {
    private final Socket socket;
    private final BlockingQueue<String> answers = new ArrayBlockingQueue<>(MAX_ANSWERS);

    Connection(Socket socket) {
      this.socket = socket;
    }

    void start() {
      answer("hello " + session);
      new Thread(this::read, "control-reader").start();
      new Thread(this::write, "control-writer").start();
    }

    private void answer(String line) {
      if (!answers.offer(line)) {
        close();
      }
    }

    private void read() {
      try (BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))) {
        @Nullable String line;
        while ((line = Lines.next(lines)) != null) {
          commands.execute(line, this::answer);
        }
      } catch (IOException gone) {
        // The connection was closed or broke; the harness notices that itself.
      } finally {
        close();
        answer("");
      }
    }

    private void write() {
      try (Writer out = new OutputStreamWriter(socket.getOutputStream(), StandardCharsets.UTF_8)) {
        while (!socket.isClosed()) {
          out.write(answers.take());
          out.write('\n');
          if (answers.isEmpty()) {
            out.flush();
          }
        }
      } catch (IOException gone) {
        // The connection was closed or broke.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        close();
      }
    }

    private void close() {
      try {
        socket.close();
      } catch (IOException e) {
        // The connection is closed in any case.
      }
    }
  }
}
