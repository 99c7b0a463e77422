package io.raftlog.examples.broker.server;

import static io.raftlog.examples.broker.Refusal.Code.INVALID_ARGUMENT;
import static io.raftlog.examples.broker.Refusal.Code.RESOURCE_EXHAUSTED;

import com.google.protobuf.Message;
import io.raftlog.examples.broker.Refusal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcMessage;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.common.WireFormat;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** One call over gRPC. Owned by the event loop. */
final class GrpcCall implements Api.Caller {
  private final GrpcServerResponse<Message, Message> response;
  private boolean begun;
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
    request.endHandler(ended -> refuse(new Refusal(INVALID_ARGUMENT, "the call has no message")));
    request.invalidMessageHandler(invalid -> refuse(tooLarge()));
    request.messageHandler(
        message -> {
          if (begin()) {
            Runnable cancel = api.call(rpc, () -> decode(message, rpc), this);
            response.exceptionHandler(
                resetOrClosed -> {
                  clientGone = true;
                  cancel.run();
                });
          }
        });
  }

  /** Only the first message counts, or its absence. */
  private boolean begin() {
    boolean isFirst = !begun;
    begun = true;
    return isFirst;
  }

  private void refuse(Refusal refusal) {
    if (begin()) {
      end(refusal);
    }
  }

  /** Vert.x would inflate a compressed message without a limit. */
  private static Message decode(GrpcMessage message, Api.Rpc rpc) {
    InputStream sent = new ByteArrayInputStream(message.payload().getBytes());
    try (InputStream in =
        message.encoding().equals("identity") ? sent : new GZIPInputStream(sent)) {
      Buffer plain = Buffer.buffer(in.readNBytes(Api.MAX_REQUEST_BYTES));
      if (in.read() >= 0) {
        throw tooLarge();
      }
      return message.format() == WireFormat.JSON
          ? HttpCall.parse(plain, rpc)
          : rpc.prototype().getParserForType().parseFrom(plain.getBytes());
    } catch (IOException e) {
      throw new Refusal(INVALID_ARGUMENT, "the message must be protobuf, plain or with gzip");
    }
  }

  private static Refusal tooLarge() {
    return new Refusal(RESOURCE_EXHAUSTED, "the limit is " + Api.MAX_REQUEST_BYTES + " bytes");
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

  @Override
  public void drop() {
    clientGone = true;
    response.cancel();
  }
}
