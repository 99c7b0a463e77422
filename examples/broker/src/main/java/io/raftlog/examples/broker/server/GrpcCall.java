package io.raftlog.examples.broker.server;

import static io.raftlog.examples.broker.Refusal.Code.INVALID_ARGUMENT;
import static io.raftlog.examples.broker.Refusal.Code.RESOURCE_EXHAUSTED;

import com.google.protobuf.Message;
import io.raftlog.examples.broker.Refusal;
import io.raftlog.examples.web.Bodies;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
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
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** One call over gRPC. Owned by the event loop; the call's thread decodes and encodes messages. */
final class GrpcCall implements Api.Caller {
  /** The largest message with its 5-byte header, in the Base64 encoding of gRPC-Web. */
  private static final int MAX_BODY_BYTES = (Api.MAX_REQUEST_BYTES + 5 + 2) / 3 * 4;

  private static final int SMALL_MESSAGE_BYTES = 16 << 10;
  private static final GrpcMessageEncoder<Message> ENCODER = GrpcMessageEncoder.encoder();

  private final GrpcServerResponse<Message, Message> response;

  /**
   * Limits how many calls hold a large decompressed message. {@link Bodies} accounts only for the
   * compressed size.
   */
  private final Semaphore decompressions;

  private boolean holdsPermit;
  private WireFormat format = WireFormat.PROTOBUF;
  private boolean begun;
  private boolean clientGone;

  private GrpcCall(GrpcServerResponse<Message, Message> response, Semaphore decompressions) {
    this.decompressions = decompressions;
    this.response = response;
  }

  /**
   * Returns the handler for all gRPC methods. Requests count against the memory budget of {@code
   * bodies}.
   */
  static Handler<RoutingContext> handler(Vertx vertx, Api api, Bodies bodies) {
    Semaphore decompressions = new Semaphore(Bodies.BUDGET_BYTES / Api.MAX_REQUEST_BYTES);
    GrpcServer server =
        GrpcServer.server(vertx, new GrpcServerOptions().setMaxMessageSize(Api.MAX_REQUEST_BYTES));
    for (Api.Rpc rpc : api.rpcs.values()) {
      ServiceMethod<Message, Message> method =
          ServiceMethod.server(
              ServiceName.create(rpc.method().getService().getFullName()),
              rpc.method().getName(),
              ENCODER,
              GrpcMessageDecoder.decoder(rpc.prototype()));
      server.callHandler(
          method,
          request -> new GrpcCall(request.response(), decompressions).serve(api, rpc, request));
    }
    return http ->
        bodies.read(
            http, MAX_BODY_BYTES, body -> BufferedRequest.replay(http.request(), body, server));
  }

  /** Reports an exceeded size or connection limit as a gRPC status. */
  static void failed(RoutingContext http) {
    if (http.statusCode() != 413 && http.statusCode() != 503) {
      http.next();
      return;
    }
    String reason = http.statusCode() == 413 ? tooLarge().reason() : http.failure().getMessage();
    http.response()
        .putHeader("Content-Type", Guard.header(http.request(), "Content-Type"))
        .putHeader("grpc-status", Integer.toString(GrpcStatus.RESOURCE_EXHAUSTED.code))
        .putHeader("grpc-message", reason)
        .end();
  }

  private void serve(Api api, Api.Rpc rpc, GrpcServerRequest<Message, Message> request) {
    request.endHandler(ended -> refuse(new Refusal(INVALID_ARGUMENT, "the call has no message")));
    request.invalidMessageHandler(invalid -> refuse(tooLarge()));
    request.messageHandler(
        message -> {
          if (begin()) {
            format = message.format();
            Runnable cancel = api.call(rpc, () -> decode(message, rpc), this);
            response.exceptionHandler(
                resetOrClosed -> {
                  clientGone = true;
                  cancel.run();
                });
          }
        });
  }

  /**
   * Returns true on the first invocation only. The first event, either a message or the end of the
   * request, decides the call's outcome, and later events are ignored.
   */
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

  /**
   * Decompresses and parses a request within the size limit. Vert.x's own decoder would decompress
   * it without any limit.
   */
  private Message decode(GrpcMessage message, Api.Rpc rpc) {
    InputStream sent = new ByteArrayInputStream(message.payload().getBytes());
    try (InputStream in =
        message.encoding().equals("identity") ? sent : new GZIPInputStream(sent)) {
      Buffer plain = Buffer.buffer(in.readNBytes(SMALL_MESSAGE_BYTES + 1));
      if (in instanceof GZIPInputStream && plain.length() > SMALL_MESSAGE_BYTES) {
        holdsPermit = decompressions.tryAcquire();
        if (!holdsPermit) {
          throw new Refusal(
              RESOURCE_EXHAUSTED,
              "too many large compressed requests are in progress; retry later");
        }
      }
      plain.appendBytes(in.readNBytes(Api.MAX_REQUEST_BYTES - plain.length()));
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
  public Supplier<Future<Void>> encode(Message message) {
    GrpcMessage encoded = ENCODER.encode(message, format);
    return () -> response.writeMessage(encoded);
  }

  @Override
  public void end(@Nullable Refusal failure) {
    if (holdsPermit) {
      holdsPermit = false;
      decompressions.release();
    }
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
