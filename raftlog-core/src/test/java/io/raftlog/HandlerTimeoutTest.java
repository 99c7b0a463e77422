package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Collections;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A record that exceeds the handler timeout holds up only its own slice. */
class HandlerTimeoutTest {
  private static final ConsumeOptions OPTIONS =
      ConsumeOptions.DEFAULT
          .withSlices(2)
          .withHandlerTimeout(Duration.ofMillis(100))
          .withBackoff(Duration.ofMillis(1), Duration.ofMillis(1));

  private final ElasticCluster cluster = ElasticCluster.calm();
  private final Semaphore never = new Semaphore(0);
  private final AtomicInteger calls = new AtomicInteger();

  @AfterEach
  void close() {
    never.release(1_000);
    cluster.close();
  }

  @Test
  void shouldNotSpendAllThreadsOnOneRecord() {
    RaftLog log = logWithOneRecord();
    ConsumerFeed feed = log.consume("g", OPTIONS, hangsAtFirstRecord(Integer.MAX_VALUE));

    soon(() -> feed.status().failures() >= 64);

    assertThat(calls).hasValueLessThan(16);
    assertThat(feed.status().problem()).contains("have not returned");
    assertThat(feed.status().blockedOffset()).isEqualTo(OptionalLong.of(0));
    get(log.appendMessages("p", 1, Collections.nCopies(2, Message.of(new byte[1]))));
    soon(() -> feed.status().handled() >= 1);
    get(log.skip("g", 0));
    soon(() -> feed.status().handled() >= 2);
  }

  @Test
  void shouldCallAgainAfterThreeCallsHaveHung() {
    ConsumerFeed feed = logWithOneRecord().consume("g", OPTIONS, hangsAtFirstRecord(3));

    soon(() -> feed.status().handled() == 1);
  }

  @Test
  void shouldCallTheHandlerInTheLastAttemptBeforeADeadLetter() {
    RaftLog log = logWithOneRecord();
    cluster.create("a", "dead");

    ConsumerFeed feed =
        log.consume("g", OPTIONS.withDeadLetters("dead").withAttempts(5), hangsAtFirstRecord(3));

    soon(() -> feed.status().handled() + feed.status().deadLetters() == 1);
    assertThat(feed.status().deadLetters()).isZero();
  }

  @Test
  void shouldKeepItsShareOfTheSlicesOnceACallHasSucceeded() {
    RaftLog log = logWithOneRecord();
    ConsumerFeed first = log.consume("g", OPTIONS, hangsAtFirstRecord(1));
    soon(() -> first.status().handled() == 1 && first.status().problem().isEmpty());

    ConsumerFeed second = log.consume("g", OPTIONS, record -> {});

    // An unfit consumer would get no slice for 30 s.
    await()
        .atMost(Duration.ofSeconds(15))
        .until(() -> first.status().slices().size() == 1 && second.status().slices().size() == 1);
  }

  @Test
  void shouldKeepItsSliceAfterASingleTimeout() {
    RaftLog log = logWithOneRecord();
    ConsumeOptions options = OPTIONS.withSlices(1).withHandlerTimeout(Duration.ofMillis(500));
    ConsumerFeed first = log.consume("g", options, hangsAtFirstRecord(1));
    soon(() -> calls.get() == 1);

    ConsumerFeed second = log.consume("g", options, record -> {});

    soon(() -> first.status().handled() + second.status().handled() == 1);
    assertThat(second.status().handled()).isZero();
  }

  private RaftLog logWithOneRecord() {
    cluster.bootstrap("a");
    RaftLog log = cluster.log("a");
    get(log.append("p", 0, new byte[1]));
    return log;
  }

  private ConsumeHandler<LogRecord> hangsAtFirstRecord(int times) {
    return record -> {
      if (record.offset() == 0 && calls.incrementAndGet() <= times) {
        never.acquireUninterruptibly();
      }
    };
  }
}
