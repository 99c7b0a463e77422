package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.Pipeline.FAILED;
import static io.raftlog.Pipeline.GROUP;
import static io.raftlog.Pipeline.NARROW;
import static io.raftlog.Pipeline.ORDERS;
import static io.raftlog.Pipeline.numbers;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A slice that waits for its handler's writes can still be given up. */
@Tag("slow")
class HandlerWritesReleaseTest {
  @Test
  void shouldReleaseAWaitingSliceAndRedeliverOnlyAfterItsWrites() {
    try (Pipeline pipeline = new Pipeline()) {
      // given a handler with four writes in flight, whose fifth waits for capacity
      RaftLog orders = pipeline.app.log(ORDERS);
      Producer narrow = get(pipeline.app.log(NARROW).producer(GROUP));
      AtomicInteger calls = new AtomicInteger();
      pipeline.order(6, offset -> "key");
      pipeline.disk(NARROW).hang();
      ConsumerFeed feed =
          pipeline.consume(
              ConsumeOptions.DEFAULT.withAttempts(1).withDeadLetters(FAILED),
              order -> {
                calls.incrementAndGet();
                var unused = narrow.send(Message.ofText(order.text()));
              });
      soon(() -> calls.get() == 5);

      // when
      get(orders.pause(GROUP));
      soon(() -> feed.status().state() == ConsumerStatus.State.STANDBY);
      get(orders.resume(GROUP));
      soon(() -> feed.status().problem().contains("log narrow"));

      // then
      assertThat(calls).hasValue(5);
      assertThat(pipeline.committed()).isZero();
      pipeline.disk(NARROW).resume();
      pipeline.awaitCommitted();
      assertThat(pipeline.texts(NARROW)).hasSize(10).endsWith(numbers(6).toArray(String[]::new));
      assertThat(pipeline.texts(FAILED)).isEmpty();
    }
  }
}
