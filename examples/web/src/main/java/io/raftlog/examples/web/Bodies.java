package io.raftlog.examples.web;

import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import java.util.function.Consumer;

/**
 * Reads the bodies of requests, within one budget for all. Vert.x's {@code BodyHandler} limits only
 * each body, so a thousand unfinished uploads could fill the heap. Owned by the event loop.
 */
public final class Bodies {
  /** For all requests that are not answered yet. */
  public static final int BUDGET_BYTES = 32 << 20;

  /** A body of this size is taken also when the budget is spent. */
  private static final int SMALL_BYTES = 16 << 10;

  private static final String KEY = "body";

  private final int maxBytes;
  private long heldBytes;

  Bodies(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Passes the whole body on, or fails the request. */
  void read(RoutingContext http, Consumer<byte[]> then) {
    http.put(KEY, Buffer.buffer());
    http.addEndHandler(ended -> heldBytes -= http.<Buffer>remove(KEY).length());
    http.request()
        .handler(chunk -> whileOpen(http, body -> append(http, body, chunk)))
        .endHandler(ended -> whileOpen(http, body -> then.accept(body.getBytes())));
  }

  private static void whileOpen(RoutingContext http, Consumer<Buffer> action) {
    Buffer body = http.get(KEY);
    if (body != null && !http.failed()) {
      action.accept(body);
    }
  }

  private void append(RoutingContext http, Buffer body, Buffer chunk) {
    int length = body.length() + chunk.length();
    if (length > maxBytes) {
      http.fail(new Refusal(413, "the body is over " + maxBytes + " bytes"));
    } else if (length > SMALL_BYTES && heldBytes + chunk.length() > BUDGET_BYTES) {
      http.fail(new Refusal(503, "too many large requests are under way"));
    } else {
      heldBytes += chunk.length();
      body.appendBuffer(chunk);
    }
  }
}
