package io.raftlog.examples.broker.server;

import static io.raftlog.examples.broker.Refusal.Code.INVALID_ARGUMENT;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import io.raftlog.examples.broker.Json;
import io.raftlog.examples.broker.Refusal;
import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.FollowRequest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One call as JSON over HTTP. A stream is sent as server-sent events. */
record HttpCall(HttpServerResponse response, boolean streams) implements Api.Caller {
  static void serve(Api api, RoutingContext http) {
    Api.Rpc rpc = api.rpc(http.pathParam("method"));
    boolean streams = rpc.method().isServerStreaming();
    boolean isGet = http.request().method().equals(HttpMethod.GET);
    if (isGet && !streams && !rpc.method().getOptions().hasIdempotencyLevel()) {
      http.response().putHeader("Allow", "POST");
      http.fail(405);
      return;
    }
    Buffer json =
        isGet ? query(http) : Objects.requireNonNullElse(http.body().buffer(), Buffer.buffer("{}"));
    String lastEvent = http.request().getHeader("Last-Event-ID");
    Supplier<Message> request = () -> resumed(parse(json, rpc), lastEvent);
    if (streams && http.request().canUpgradeToWebSocket()) {
      http.request()
          .toWebSocket()
          .onSuccess(socket -> new SocketCall(socket).serve(api, rpc, request));
    } else {
      Runnable cancel = api.call(rpc, request, new HttpCall(http.response(), streams));
      http.addEndHandler(
          ended -> {
            if (ended.failed()) {
              cancel.run();
            }
          });
    }
  }

  private static Buffer query(RoutingContext http) {
    JsonObject fields = new JsonObject();
    http.queryParams().forEach((name, value) -> fields.put(name, value));
    return fields.toBuffer();
  }

  static Message parse(Buffer json, Api.Rpc rpc) {
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(json.getBytes())).toString();
      // Protobuf's parser alone would ignore text after the object, and not limit the nesting.
      return Json.parse(new JsonObject(text).encode(), rpc.prototype().newBuilderForType()).build();
    } catch (CharacterCodingException | DecodeException e) {
      throw new Refusal(INVALID_ARGUMENT, "the request must be one JSON object in UTF-8");
    }
  }

  private static Message resumed(Message request, @Nullable String lastEvent) {
    if (lastEvent == null || lastEvent.isEmpty() || !(request instanceof FollowRequest follow)) {
      return request;
    }
    Matcher id = Pattern.compile("([^:]+):([0-9]{1,18})").matcher(lastEvent);
    if (!id.matches()) {
      throw new Refusal(INVALID_ARGUMENT, "Last-Event-ID must be the id of an event");
    }
    return follow.toBuilder()
        .setTopicId(id.group(1))
        .setOffset(Long.parseLong(id.group(2)))
        .build();
  }

  @Override
  public Future<Void> write(Message message) {
    if (!streams) {
      return reply(200, Json.print(message));
    }
    if (!response.headWritten()) {
      response.setChunked(true).putHeader("Content-Type", "text/event-stream");
    }
    String id =
        message instanceof Batch batch && batch.hasNextOffset()
            ? "id: " + batch.getTopicId() + ":" + batch.getNextOffset() + "\n"
            : "";
    return response.write(id + "data: " + Json.print(message) + "\n\n");
  }

  @Override
  public void end(@Nullable Refusal failure) {
    if (failure == null || response.ended() || response.closed()) {
      return;
    }
    if (response.headWritten()) {
      response.end("event: error\ndata: " + json(failure) + "\n\n");
    } else {
      reply(failure.code().httpStatus, json(failure));
    }
  }

  Future<Void> reply(int status, String json) {
    return response
        .setStatusCode(status)
        .putHeader("Content-Type", "application/json")
        .end(json + "\n");
  }

  static String json(Refusal failure) {
    return JsonObject.of("code", failure.code().name(), "error", failure.reason()).encode();
  }
}
