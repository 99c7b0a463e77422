package io.raftlog.examples.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogRecord;
import io.raftlog.examples.broker.proto.Command;
import io.raftlog.examples.broker.proto.Outcome;
import io.raftlog.examples.broker.proto.PullRequest;
import io.raftlog.examples.broker.proto.Subscription;
import io.raftlog.examples.broker.proto.Topic;
import io.raftlog.memory.StateMachineCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class CatalogTest {
  private final Catalog catalog = new Catalog();
  private long offset;

  private static byte[] create(String topic) {
    return Command.newBuilder()
        .setCreateTopic(Topic.newBuilder().setTopic(topic))
        .build()
        .toByteArray();
  }

  private static byte[] subscribe(String name) {
    return Command.newBuilder()
        .setSubscribe(
            Subscription.newBuilder().setTopic("t").setSubscription(name).setLeaseSeconds(1))
        .build()
        .toByteArray();
  }

  private String refusalOf(byte[] command) throws IOException {
    return Outcome.parseFrom(
            catalog.apply(
                new LogRecord(offset++, 0, "test", 0, null, List.of(), ByteBuffer.wrap(command))))
        .getReason();
  }

  @Test
  void shouldExpireLeasesDeterministicallyAcrossSnapshots() throws IOException {
    PullRequest.Builder pull =
        PullRequest.newBuilder().setTopic("t").setSubscription("s").setMaxMessages(2);
    byte[] lease =
        Command.newBuilder().setLease(pull).setStartOffset(1).setEndOffset(9).build().toByteArray();

    List<byte[]> answers =
        StateMachineCheck.of(Catalog::new)
            .command(create("t"))
            .command(subscribe("s"))
            .command(lease)
            .command(lease)
            .pass(Duration.ofSeconds(2))
            .command(lease)
            .run();

    assertThat(Outcome.parseFrom(answers.get(3)).getOffsetsList()).containsExactly(3L, 4L);
    assertThat(Outcome.parseFrom(answers.get(4)).getOffsetsList()).containsExactly(1L, 2L);
  }

  @Test
  void shouldLimitTopicsAndSubscriptions() throws IOException {
    for (int i = 1; i <= Catalog.MAX_TOPICS; i++) {
      assertThat(refusalOf(create("t".repeat(i)))).isEmpty();
    }
    for (int i = 0; i < Catalog.MAX_SUBSCRIPTIONS; i++) {
      assertThat(refusalOf(subscribe("s" + i))).isEmpty();
    }

    assertThat(refusalOf(create("more"))).isEqualTo("the limit is 100 topics");
    assertThat(refusalOf(subscribe("more"))).isEqualTo("the limit is 1000 subscriptions");
    assertThat(refusalOf(create("t")) + refusalOf(subscribe("s0")))
        .as("retries succeed at the limit")
        .isEmpty();
  }
}
