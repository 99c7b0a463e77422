package io.raftlog.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.AppendResult;
import io.raftlog.BlockingProducer;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.ProducerFencedException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.SequenceGapException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the examples of docs/use/producing.md. {@link DocumentedCodeTest} checks that the marked
 * snippets match the documentation.
 */
class ProducingPageTest {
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
  void shouldResumeAnImport() throws Exception {
    log.append("import-42", 0, payload).join();

    runImport(new HashSet<>());

    assertThat(log.status().endOffset()).isEqualTo(3);
  }

  @Test
  void shouldNotRepeatAnImportWhoseProducerIdIsGone() throws Exception {
    log = node.createLog("imports", LogOptions.builder().maxProducers(1).build()).join();
    Set<String> finishedImports = new HashSet<>();
    runImport(finishedImports);
    log.producer("another").join().close(); // An eviction has the same effect as an expiry.

    runImport(finishedImports);

    assertThat(log.status().endOffset()).isEqualTo(3);
    assertThat(log.producer("import-42").join().lastSequence()).isEqualTo(-1);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // flush() waits for all appends
  private void runImport(Set<String> finishedImports) throws InterruptedException {
    List<byte[]> lines = List.of(payload, payload, payload);
    // snippet resume
    if (!finishedImports.contains("import-42")) {
      Producer importer = log.producer("import-42").join();
      int next = (int) importer.lastSequence() + 1; // all earlier lines are in the log
      for (byte[] line : lines.subList(next, lines.size())) {
        importer.send(line); // many appends are in flight concurrently
      }
      importer.flush().join();
      finishedImports.add("import-42");
    }
    // end
  }

  @Test
  void shouldAppendTheSameSequenceOnce() {
    // snippet sequence
    AppendResult first = log.append("checkout-eu-1", 0, payload).join(); // APPENDED
    AppendResult again = log.append("checkout-eu-1", 0, payload).join(); // DUPLICATE
    // end
    assertThat(first.outcome()).isEqualTo(AppendResult.Outcome.APPENDED);
    assertThat(again.outcome()).isEqualTo(AppendResult.Outcome.DUPLICATE);
    assertThat(again.offset()).isEqualTo(first.offset());
  }

  @Test
  void shouldAppendAListAndAMessage() {
    log.appendMessages("transfers", 0, List.of(Message.of(payload), Message.of(payload)))
        .join(); // takes 0 and 1
    Message message =
        Message.ofText("3 teas").withTextKey("customer 7").withTextHeader("type", "order");
    long offset = log.append("transfers", 2, message).join().offset();
    LogRecord record = log.read(offset).join().records().get(0);
    assertThat(record.offset()).isEqualTo(2);
    assertThat(record.key()).isEqualTo(UTF_8.encode("customer 7"));
    assertThat(record.headers()).hasSize(1);
  }

  @Test
  @SuppressWarnings("FutureReturnValueIgnored") // flush() waits for all appends
  void shouldWaitForCapacityWhenAppendingManyRecords() throws Exception {
    List<byte[]> outbox = Collections.nCopies(40_000, payload);
    Producer producer = log.producer("orders-eu-1").join();
    for (byte[] item : outbox) {
      producer.whenRoom(() -> producer.append(item)); // waits while too much is in flight
    }
    producer.flush().join();
    assertThat(producer.lastOffset()).isEqualTo(39_999);
  }

  @Test
  void shouldRejectASequenceGap() {
    log.append("checkout-eu-1", 0, payload).join();
    assertThatThrownBy(() -> log.append("checkout-eu-1", 7, payload).join())
        .cause()
        .isInstanceOfSatisfying(
            SequenceGapException.class, gap -> assertThat(gap.expectedSequence()).isEqualTo(1));
  }

  @Test
  void shouldFenceTheOlderProducer() throws InterruptedException {
    Producer old = log.producer("orders-eu-1").join();
    Producer successor = log.producer("orders-eu-1").join(); // on any node
    CompletableFuture<AppendResult> late = old.send(payload); // ProducerFencedException
    assertThatThrownBy(late::join).hasCauseInstanceOf(ProducerFencedException.class);
    assertThat(successor.lastSequence()).isEqualTo(-1);
  }

  @Test
  void shouldAppendAndReadThroughTheBlockingApi() throws Exception {
    try (BlockingProducer producer = log.blocking().producer("orders-eu-1")) {
      long offset = producer.append(payload).offset(); // throws RaftLogException unwrapped
      log.blocking().read(offset).records().forEach(System.out::println);
    }
    assertThat(log.status().endOffset()).isEqualTo(1);
  }
}
