package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a slice gets its next handler call, and which attempt that call is. */
@Tag("slow")
class HandlerTurnsContractTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final ConsumeOptions SLOW_RETRIES = ConsumeOptions.DEFAULT.withBackoff(HOUR, HOUR);

  private final ElasticCluster cluster = ElasticCluster.calm();
  private final List<String> calls = new CopyOnWriteArrayList<>();

  @BeforeEach
  void start() {
    cluster.bootstrap("a");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private RaftLog log() {
    return cluster.log("a");
  }

  private void failTheFirstRecordTwice(LogRecord record) throws IOException {
    calls.add(record.offset() + "@" + ConsumeHandler.attempt());
    if (record.offset() == 0 && ConsumeHandler.attempt() <= 2) {
      throw new IOException();
    }
  }

  private static String keyInSlice(int slice) {
    for (int i = 0; ; i++) {
      Message message = Message.ofText("").withTextKey("k" + i);
      LogRecord record = new LogRecord(0, 0, "p", 0, message.key(), List.of(), message.payload());
      if (Batch.sliceOf(record, 2) == slice) {
        return "k" + i;
      }
    }
  }

  @Test
  void shouldPassTheOnlyThreadFromABusySliceToAQuietOne() {
    int backlog = 200;
    Message busy = Message.ofText("busy").withTextKey(keyInSlice(0));
    get(log().appendMessages("p", 0, Collections.nCopies(backlog, busy)));
    get(log().append("p", backlog, Message.ofText("quiet").withTextKey(keyInSlice(1))));
    AtomicBoolean isQuietHandled = new AtomicBoolean();
    AtomicInteger busyBefore = new AtomicInteger();

    ConsumerFeed feed =
        log()
            .consume(
                "g",
                ConsumeOptions.DEFAULT.withSlices(2).withThreads(1),
                record -> {
                  if (record.text().equals("quiet")) {
                    isQuietHandled.set(true);
                  } else if (!isQuietHandled.get()) {
                    busyBefore.incrementAndGet();
                    Thread.sleep(50);
                  }
                });

    get(feed.caughtUp());
    assertThat(busyBefore).hasValueLessThan(backlog / 2);
  }

  @Test
  void shouldEndABackoffAtAResumeAndCountTheAttemptsAcrossOwners() {
    get(log().appendMessages("p", 0, Collections.nCopies(2, Message.ofText("x"))));
    ConsumerFeed first = log().consume("g", SLOW_RETRIES, this::failTheFirstRecordTwice);
    soon(() -> first.status().problem().contains("pause and resume"));

    get(log().pause("g"));
    get(log().resume("g"));
    soon(() -> first.status().failures() == 2);
    first.close();
    get(first.stopped());
    get(log().pause("g"));
    get(log().resume("g"));
    get(log().consume("g", SLOW_RETRIES, this::failTheFirstRecordTwice).caughtUp());

    assertThat(calls).containsExactly("0@1", "0@2", "0@3", "1@1");
  }

  @Test
  void shouldHaveNoAttemptOutsideAHandler() {
    assertThatIllegalStateException().isThrownBy(ConsumeHandler::attempt);
  }
}
