package io.raftlog.examples.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.RaftLogNode;
import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.FollowRequest;
import io.raftlog.examples.broker.proto.Message;
import io.raftlog.examples.broker.proto.PublishRequest;
import io.raftlog.examples.broker.proto.PullRequest;
import io.raftlog.examples.broker.proto.Start;
import io.raftlog.examples.broker.proto.Subscription;
import io.raftlog.examples.broker.proto.Topic;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("slow")
@Tag("full")
class BudgetTest {
  private static final int BUDGET_BYTES = 8 << 20;
  private static final int MESSAGES = 50;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AutoClose
  private final Broker broker =
      new Broker(
          RaftLogNode.builder("n0")
              .cluster("test")
              .members("n0=a")
              .transport(new MemoryNetwork().transport())
              .storage(new MemoryStorage()),
          new AllowList(List.of()),
          Map.of(),
          new Budget(BUDGET_BYTES));

  /** The JSON size of each batch that a stalled subscriber is holding. */
  private final BlockingQueue<Integer> unread = new LinkedBlockingQueue<>();

  private void publish(Message.Builder message) {
    broker.topics().create(Topic.newBuilder().setTopic("t").build());
    broker
        .subscriptions()
        .subscribe(Subscription.newBuilder().setTopic("t").setSubscription("g").build());
    List<Message> messages = Collections.nCopies(MESSAGES / 5, message.build());
    for (int i = 0; i < 5; i++) {
      broker
          .topics()
          .publish(PublishRequest.newBuilder().setTopic("t").addAllMessages(messages).build());
    }
  }

  private void followWithoutReading(int subscribers) {
    FollowRequest request =
        FollowRequest.newBuilder().setTopic("t").setStart(Start.EARLIEST).build();
    Sink stalls =
        batch -> {
          if (batch.getMessagesCount() > 0) {
            unread.add(Json.print(batch).length());
            new CountDownLatch(1).await();
          }
        };
    for (int i = 0; i < subscribers; i++) {
      var unused =
          threads.submit(
              () -> {
                broker.topics().follow(request, stalls);
                return null;
              });
    }
  }

  private List<Batch> pullAll() throws InterruptedException {
    List<Batch> batches = new ArrayList<>();
    PullRequest pull = PullRequest.newBuilder().setTopic("t").setSubscription("g").build();
    do {
      broker.subscriptions().pull(pull, batches::add);
    } while (batches.get(batches.size() - 1).hasReceipt());
    assertThat(
            batches.stream()
                .flatMap(batch -> batch.getMessagesList().stream())
                .map(Message::getOffset))
        .isEqualTo(LongStream.range(0, MESSAGES).boxed().toList());
    return batches;
  }

  private long unreadBytes() {
    return unread.stream().mapToLong(Integer::longValue).sum();
  }

  @Test
  void shouldKeepServingReadersWhileOtherSubscribersAreStalled() throws InterruptedException {
    publish(Message.newBuilder().setText("x".repeat(60_000)));

    followWithoutReading(50);
    await().atMost(LIMIT).until(() -> unread.size() == 50);

    assertThat(unreadBytes()).isLessThan(BUDGET_BYTES);
    pullAll();
  }

  @Test
  void shouldMakeSubscribersWaitWhenTheBudgetIsSpent() {
    publish(Message.newBuilder().setText("<".repeat(60_000)));

    followWithoutReading(50);
    await().atMost(LIMIT).until(() -> unreadBytes() > BUDGET_BYTES - (1 << 20));

    assertThat(unreadBytes()).isLessThan(BUDGET_BYTES);
    threads.shutdownNow();
    await().atMost(LIMIT).until(() -> broker.deliveryBytes() == 0);
  }

  @Test
  void shouldRedeliverLeasedMessagesThatExceedTheBatchBudget() throws InterruptedException {
    publish(Message.newBuilder().setText("\0".repeat(60_000)));

    assertThat(pullAll()).allMatch(batch -> Json.print(batch).length() < 4 << 20);
  }

  @Test
  void shouldAcceptAFirstMessageThatExceedsItsReservation() throws InterruptedException {
    Message.Builder message = Message.newBuilder();
    LongStream.range(0, 5_000).forEach(key -> message.putAttributes(Long.toString(key), ""));
    Budget budget = new Budget(BUDGET_BYTES);

    try (Budget.Share share = budget.take(1)) {
      assertThat(share.tryAdd(message.build())).isTrue();
      share.shrink();
      assertThat(budget.takenBytes()).isGreaterThan(500_000);
    }

    assertThat(budget.takenBytes()).isZero();
  }
}
