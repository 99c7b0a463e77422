package io.raftlog.examples.web;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.function.Consumer;

/**
 * Reads request bodies and writes response bodies within a shared memory budget. Vert.x's {@code
 * BodyHandler} limits only individual bodies, so a thousand unfinished uploads could fill the heap.
 * Owned by the event loop.
 *
 * <p>A request fails with a {@link Refusal} if its body is too large (status 413) or the budget is
 * exhausted (status 503).
 */
public final class Bodies {
  /**
   * The memory budget for all requests in progress and all responses that clients have not yet
   * read.
   */
  public static final int BUDGET_BYTES = 32 << 20;

  /**
   * Bodies up to this size may exceed the budget, so that large bodies cannot block small requests.
   */
  private static final int SMALL_BYTES = 16 << 10;

  private static final String KEY = "body";

  private final int maxBytes;
  private long heldBytes;

  /** Creates an instance that limits each request body to {@code maxBytes}. */
  public Bodies(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Reads the whole request body and passes it to {@code then}, or fails the request if a limit is
   * exceeded.
   */
  public void read(RoutingContext http, Consumer<byte[]> then) {
    read(http, maxBytes, then);
  }

  /** Reads a body that has its own size limit, within the shared budget. */
  public void read(RoutingContext http, int limitBytes, Consumer<byte[]> then) {
    http.put(KEY, Buffer.buffer());
    http.addEndHandler(ended -> heldBytes -= http.<Buffer>remove(KEY).length());
    http.request()
        .handler(chunk -> whileOpen(http, body -> append(http, body, chunk, limitBytes)))
        .endHandler(ended -> whileOpen(http, body -> whenWritable(http, body, then)));
  }

  /**
   * Passes the body to {@code then} once the connection's write queue has space. Without this
   * backpressure, a client that sends requests but reads no responses would fill the heap.
   */
  private static void whenWritable(RoutingContext http, Buffer body, Consumer<byte[]> then) {
    HttpServerResponse response = http.response().drainHandler(null);
    if (response.writeQueueFull()) {
      response.drainHandler(drained -> whenWritable(http, body, then));
      return;
    }
    try {
      then.accept(body.getBytes());
    } catch (RuntimeException e) {
      http.fail(e);
    }
  }

  private static void whileOpen(RoutingContext http, Consumer<Buffer> action) {
    Buffer body = http.get(KEY);
    if (body != null && !http.failed()) {
      action.accept(body);
    }
  }

  private void append(RoutingContext http, Buffer body, Buffer chunk, int limitBytes) {
    int length = body.length() + chunk.length();
    if (length > limitBytes) {
      http.fail(413, new Refusal(413, "the body is over " + limitBytes + " bytes"));
    } else if (heldBytes + chunk.length() > 2L * BUDGET_BYTES) {
      // Small bodies need this hard limit too. HTTP/2 multiplexes requests, so the connection limit
      // does not bound their total size.
      http.fail(503, new Refusal(503, "too many requests are in progress; retry later"));
    } else if (tryHold(http, length, chunk.length())) {
      body.appendBuffer(chunk);
    }
  }

  /**
   * Ends the response with this body, or fails the request if the body does not fit in the budget.
   */
  public void write(RoutingContext http, Buffer body) {
    int length = body.length();
    if (tryHold(http, length, length)) {
      http.response().end(body).onComplete(written -> heldBytes -= length);
    }
  }

  private boolean tryHold(RoutingContext http, int bodyBytes, int newBytes) {
    if (bodyBytes > SMALL_BYTES && heldBytes + newBytes > BUDGET_BYTES) {
      http.fail(503, new Refusal(503, "too many large requests are under way"));
      return false;
    }
    heldBytes += newBytes;
    return true;
  }
}
