package io.raftlog.examples.broker.server;

import com.google.protobuf.Message;
import io.raftlog.examples.broker.Refusal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;
import org.jspecify.annotations.Nullable;

/** One call over gRPC. Owned by the event loop. */
final class GrpcCall implements Api.Caller {
  private final GrpcServerResponse<Message, Message> response;
  private boolean clientGone;

  private GrpcCall(GrpcServerResponse<Message, Message> response) {
    this.response = response;
  }

  static GrpcServer server(Vertx vertx, Api api) {
    GrpcServer server =
        GrpcServer.server(vertx, new GrpcServerOptions().setMaxMessageSize(Api.MAX_REQUEST_BYTES));
    for (Api.Rpc rpc : api.rpcs.values()) {
      ServiceMethod<Message, Message> method =
          ServiceMethod.server(
              ServiceName.create(rpc.method().getService().getFullName()),
              rpc.method().getName(),
              GrpcMessageEncoder.encoder(),
              GrpcMessageDecoder.decoder(rpc.prototype()));
      server.callHandler(
          method, request -> new GrpcCall(request.response()).serve(api, rpc, request));
    }
    return server;
  }

  private void serve(Api api, Api.Rpc rpc, GrpcServerRequest<Message, Message> request) {
    request.handler(
        message -> {
          Runnable cancel = api.call(rpc, () -> message, this);
          request.handler(surplus -> {});
          response.exceptionHandler(
              resetOrClosed -> {
                clientGone = true;
                cancel.run();
              });
        });
  }

  @Override
  public Future<Void> write(Message message) {
    return response.write(message);
  }

  @Override
  public void end(@Nullable Refusal failure) {
    if (clientGone) {
      return;
    }
    if (failure != null) {
      response.status(GrpcStatus.valueOf(failure.code().name())).statusMessage(failure.reason());
    }
    response.end();
  }
}
