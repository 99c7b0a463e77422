package io.raftlog.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.AppendResult;
import io.raftlog.BlockingProducer;
import io.raftlog.Failure;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.ProducerFencedException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.RaftLogNode;
import io.raftlog.SequenceGapException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What docs/use/producing.md shows of producing; {@link DocumentedCodeTest} compares. */
class ProducingGuideTest {
  private final byte[] payload = "order 1".getBytes(UTF_8);
  private RaftLogNode node;
  private RaftLog log;

  @BeforeEach
  void startNode() {
    node = MemoryNode.start();
    log = node.log("orders");
  }

  @AfterEach
  void closeNode() {
    node.close();
  }

  @Test
  void shouldResumeAnOutbox() throws Exception {
    List<byte[]> outbox = List.of(payload, payload, payload);
    log.append("orders-eu-1", 0, payload).join();
    // snippet outbox
    Producer producer = log.producer("orders-eu-1").join();
    int next = (int) producer.lastSequence() + 1; // all items before it are in the log
    List<CompletableFuture<AppendResult>> pending = new ArrayList<>();
    for (byte[] item : outbox.subList(next, outbox.size())) {
      pending.add(producer.whenRoom(() -> producer.append(item))); // many are on their way at once
    }
    pending.forEach(CompletableFuture::join); // now they are on the disks of a majority
    // end
    assertThat(pending).hasSize(2);
    assertThat(log.status().endOffset()).isEqualTo(3);
  }

  @Test
  void shouldAppendTheSameSequenceOnce() {
    // snippet sequence
    AppendResult first = log.append("checkout-eu-1", 0, payload).join();
    AppendResult again = log.append("checkout-eu-1", 0, payload).join();
    // end
    assertThat(first.outcome()).isEqualTo(AppendResult.Outcome.APPENDED);
    assertThat(again.outcome()).isEqualTo(AppendResult.Outcome.DUPLICATE);
    assertThat(again.offset()).isEqualTo(first.offset());
  }

  @Test
  void shouldAppendAList() {
    // snippet list
    byte[] debit = "from 7: 5 EUR".getBytes(UTF_8);
    byte[] credit = "to 8: 5 EUR".getBytes(UTF_8);
    AppendResult both = log.append("transfers", 0, List.of(debit, credit)).join();
    // end
    assertThat(log.read(both.offset()).join().records()).hasSize(2);
  }

  @Test
  void shouldCarryKeyAndHeaders() {
    log.append("checkout-eu-1", 0, payload).join();
    // snippet message
    byte[] customer = "customer 7".getBytes(UTF_8);
    byte[] text = "text/plain".getBytes(UTF_8);
    Message message = Message.of(payload).withKey(customer).withHeader("content-type", text);
    long offset = log.append("checkout-eu-1", 1, message).join().offset(); // 0 was appended above

    LogRecord record = log.read(offset).join().records().get(0);
    ByteBuffer key = record.key(); // null when it has none
    record.headers().forEach(header -> System.out.println(header.name()));
    // end
    assertThat(key).isEqualTo(ByteBuffer.wrap(customer));
    assertThat(record.headers()).hasSize(1);
  }

  @Test
  @SuppressWarnings("FutureReturnValueIgnored") // flush() waits for all of them
  void shouldAppendMoreThanMayBeInFlight() throws Exception {
    List<byte[]> outbox = Collections.nCopies(40_000, payload);
    // snippet backpressure
    Producer producer = log.producer("orders-eu-1").join();
    for (byte[] item : outbox) {
      producer.whenRoom(() -> producer.append(item)); // waits while too much is in flight
    }
    producer.flush().join();
    // end
    assertThat(producer.lastOffset()).isEqualTo(39_999);
  }

  // snippet retry
  static AppendResult appendUntilKnown(RaftLog log, String producer, long sequence, byte[] payload)
      throws InterruptedException {
    while (true) {
      try {
        return log.blocking().append(producer, sequence, payload);
      } catch (RaftLogException e) {
        if (Failure.of(e).retry() != Failure.Retry.LATER) {
          throw e;
        }
        TimeUnit.MILLISECONDS.sleep(100); // the same call again, as often as it takes
      }
    }
  }

  // end

  @Test
  void shouldAppendOnceHoweverOftenItIsTried() throws Exception {
    assertThat(appendUntilKnown(log, "checkout", 0, payload).offset()).isZero();
    assertThat(appendUntilKnown(log, "checkout", 0, payload).offset()).isZero();
  }

  @Test
  void shouldSayWhichSequenceIsExpected() {
    // snippet gap
    log.append("checkout-eu-1", 0, payload).join();
    try {
      log.append("checkout-eu-1", 7, payload).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof SequenceGapException gap) {
        System.out.println("go on with sequence " + gap.expectedSequence()); // 1
      }
    }
    // end
    assertThatThrownBy(() -> log.append("checkout-eu-1", 7, payload).join())
        .hasCauseInstanceOf(SequenceGapException.class);
  }

  @Test
  void shouldFenceTheOlderProducer() {
    // snippet fencing
    Producer old = log.producer("orders-eu-1").join();
    old.append(payload).join();
    Producer successor = log.producer("orders-eu-1").join(); // on any node
    successor.append(payload).join();
    CompletableFuture<AppendResult> late = old.append(payload); // ProducerFencedException
    // end
    assertThatThrownBy(late::join).hasCauseInstanceOf(ProducerFencedException.class);
    assertThat(successor.lastSequence()).isEqualTo(1);
  }

  @Test
  void shouldWaitForCallersWhoBlock() throws Exception {
    // snippet blocking
    try (BlockingProducer producer = log.blocking().producer("orders-eu-1")) {
      long offset = producer.append(payload).offset(); // a RaftLogException is thrown as it is
      log.blocking().read(offset).records().forEach(System.out::println);
    }
    // end
    assertThat(log.status().endOffset()).isEqualTo(1);
  }
}
