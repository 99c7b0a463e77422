package io.raftlog.examples.broker.client;

import com.google.protobuf.Message;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Makes blocking unary gRPC calls. Its daemon threads start at the first call. Thread-safe. */
final class Grpc {
  private static final int MAX_REQUEST_BYTES = 1 << 20;
  private static final int MAX_RESPONSE_BYTES = 4 << 20;
  private static final ServiceName SERVICE = ServiceName.create("raftlog.broker.v1.Broker");
  private static final Vertx VERTX =
      Vertx.vertx(new VertxOptions().setUseDaemonThread(true).setEventLoopPoolSize(1));
  private static final Context LOOP = VERTX.getOrCreateContext();
  private static final GrpcClient CLIENT =
      GrpcClient.client(VERTX, new GrpcClientOptions().setMaxMessageSize(MAX_RESPONSE_BYTES));

  private Grpc() {}

  /**
   * Calls a method on one node. Throws {@link IOException} for a retriable failure, and {@link
   * Nodes.Refused} for a permanent failure.
   */
  static Message call(URI node, String name, Message request, Message prototype)
      throws IOException, InterruptedException {
    // Check the size here, because the broker would respond with RESOURCE_EXHAUSTED, which the
    // caller would retry forever as a temporary overload.
    if (request.getSerializedSize() > MAX_REQUEST_BYTES) {
      throw new Nodes.Refused(
          "a request must be at most %d bytes, but was %d"
              .formatted(MAX_REQUEST_BYTES, request.getSerializedSize()));
    }
    ServiceMethod<Message, Message> method =
        ServiceMethod.client(
            SERVICE, name, GrpcMessageEncoder.encoder(), GrpcMessageDecoder.decoder(prototype));
    // Send on the event loop, because a handler set from another thread could miss the response.
    Future<Message> response =
        Future.future(
            result -> LOOP.runOnContext(now -> send(node, method, request).onComplete(result)));
    try {
      return response
          .toCompletionStage()
          .toCompletableFuture()
          .get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Nodes.Refused refused) {
        throw refused;
      }
      throw new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("no response within " + Nodes.TIMEOUT.toSeconds() + " s", e);
    }
  }

  private static Future<Message> send(
      URI node, ServiceMethod<Message, Message> method, Message request) {
    return CLIENT
        .request(SocketAddress.inetSocketAddress(node.getPort(), node.getHost()), method)
        .compose(call -> call.idleTimeout(Nodes.TIMEOUT.toMillis()).send(request))
        .compose(
            response ->
                response
                    .last()
                    .recover(failure -> Future.failedFuture(explain(node, response, failure))));
  }

  private static Throwable explain(URI node, GrpcClientResponse<?, ?> response, Throwable failure) {
    GrpcStatus status = response.status();
    if (status == null) {
      return failure;
    }
    String reason = status.name() + ": " + response.statusMessage();
    return switch (status) {
      case UNAVAILABLE, RESOURCE_EXHAUSTED, CANCELLED, DEADLINE_EXCEEDED, UNKNOWN ->
          new IOException(reason);
      default ->
          new Nodes.Refused(node + " refused: " + reason, status == GrpcStatus.ALREADY_EXISTS);
    };
  }
}
