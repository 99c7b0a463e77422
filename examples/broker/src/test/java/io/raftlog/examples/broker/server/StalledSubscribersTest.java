package io.raftlog.examples.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftlog.examples.broker.Refusal;
import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.FollowRequest;
import io.raftlog.examples.broker.proto.Topic;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("slow")
class StalledSubscribersTest {
  private static final int SUBSCRIBERS = 300;

  @AutoClose private final TestBrokers brokers = new TestBrokers();
  private final AtomicInteger subscribed = new AtomicInteger();
  private final AtomicInteger encoding = new AtomicInteger();
  private final AtomicInteger unread = new AtomicInteger();
  private final Semaphore mayEncode = new Semaphore(0);

  /**
   * A client that never reads a batch with messages. Encoding such a batch blocks until the test
   * releases it.
   */
  private final class StalledClient implements Api.Caller {
    final CompletableFuture<Refusal> ended = new CompletableFuture<>();

    @Override
    public Supplier<Future<Void>> encode(Message response) {
      assertThat(Context.isOnEventLoopThread()).isFalse();
      if (!(response instanceof Batch batch)) {
        return Future::succeededFuture;
      }
      if (batch.getMessagesCount() == 0) {
        subscribed.incrementAndGet();
        return Future::succeededFuture;
      }
      encoding.incrementAndGet();
      mayEncode.acquireUninterruptibly();
      return () -> {
        unread.incrementAndGet();
        return Promise.<Void>promise().future();
      };
    }

    @Override
    public void end(Refusal failure) {
      ended.complete(failure);
    }

    @Override
    public void drop() {}
  }

  @Test
  void shouldPublishWhileSubscribersAreStuckInEncodingOrWriting() {
    brokers.start(Map.of());
    brokers.call(0, "CreateTopic", Topic.newBuilder().setTopic("news"));
    try (Api api =
        new Api(brokers.nodes.get(0).broker(), new Settings(Map.of()), new SimpleMeterRegistry())) {
      assertPublishes(api);
      for (int i = 0; i < SUBSCRIBERS; i++) {
        call(
            api,
            "Follow",
            FollowRequest.newBuilder().setTopic("news").setOffset(0).setMaxMessages(1).build());
      }
      TestBrokers.until(() -> subscribed.get() == SUBSCRIBERS && encoding.get() > 0);

      assertPublishes(api);
      assertThat(encoding)
          .hasValueLessThanOrEqualTo(Math.max(1, Runtime.getRuntime().availableProcessors() / 2));

      mayEncode.release(SUBSCRIBERS);
      TestBrokers.until(() -> unread.get() == SUBSCRIBERS);
      assertPublishes(api);
    } finally {
      mayEncode.release(SUBSCRIBERS);
    }
  }

  private void assertPublishes(Api api) {
    Message request = TestBrokers.publishing("news", "x".repeat(5_000)).build();
    assertThat(call(api, "Publish", request).ended).succeedsWithin(Duration.ofSeconds(30)).isNull();
  }

  private StalledClient call(Api api, String method, Message request) {
    StalledClient client = new StalledClient();
    brokers.onLoop(() -> Future.succeededFuture(api.call(api.rpc(method), () -> request, client)));
    return client;
  }
}
