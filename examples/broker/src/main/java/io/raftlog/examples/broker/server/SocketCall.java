package io.raftlog.examples.broker.server;

import static io.raftlog.examples.broker.Refusal.Code.INVALID_ARGUMENT;

import com.google.protobuf.Message;
import io.raftlog.examples.broker.Json;
import io.raftlog.examples.broker.Refusal;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ServerWebSocket;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One stream over a WebSocket. The client acknowledges a batch by sending its receipt back. */
record SocketCall(HttpCall upgraded, ServerWebSocket socket) implements Api.Caller {
  /**
   * The first close code that RFC 6455 reserves for applications. A failure's close code is this
   * base plus its HTTP status.
   */
  private static final int CLOSE_CODE_BASE = 4_000;

  void serve(Api api, Api.Rpc rpc, Supplier<Message> request) {
    Runnable cancel = api.call(rpc, request, this);
    Api.Rpc ack = api.rpc("Ack");
    socket.closeHandler(closed -> cancel.run());
    socket.exceptionHandler(
        failure -> {
          if (!(failure instanceof IOException)) { // An I/O error has already closed the socket.
            end(new Refusal(INVALID_ARGUMENT, "a message must be a receipt, and not compressed"));
          }
        });
    socket.textMessageHandler(
        text -> {
          socket.pause(); // One acknowledgement at a time.
          api.call(ack, () -> HttpCall.parse(Buffer.buffer(text), ack), this);
        });
  }

  @Override
  public Supplier<Future<Void>> encode(Message message) {
    String json = Json.print(message);
    return () -> socket.writeTextMessage(json);
  }

  @Override
  public void end(@Nullable Refusal failure) {
    if (socket.isClosed() || !upgraded.channel().isOpen()) {
      return;
    }
    socket.resume();
    if (failure != null) {
      socket.writeTextMessage(HttpCall.json(failure));
      socket.close((short) (CLOSE_CODE_BASE + failure.code().httpStatus), failure.code().name());
    }
  }

  @Override
  public void drop() {
    upgraded.drop();
  }
}
