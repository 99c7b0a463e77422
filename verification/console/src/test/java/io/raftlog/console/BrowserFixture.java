package io.raftlog.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.ConsumeOptions;
import io.raftlog.DeadLetter;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.Retention;
import io.raftlog.RetryLaterException;
import io.raftlog.Subscription;
import io.raftlog.examples.console.DemoCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * The cluster that the browser tests use. They run this source file with the demo's class path, and
 * send commands to its standard input. Each test that changes a log has its own log.
 */
public final class BrowserFixture {
  private static final String MARKUP = System.getProperty("markup");
  private static final ConsumeOptions DEAD_LETTERS =
      ConsumeOptions.DEFAULT.withAttempts(1).withDeadLetters("failed");

  private static volatile boolean isPrinterFixed;

  private BrowserFixture() {}

  /** Runs until the standard input is closed. */
  public static void main(String[] arguments) throws IOException {
    DemoCluster cluster =
        DemoCluster.start(List.of("orders", "refunds", "parcels", "markup", "formats", "failed"));
    RaftLogNode node = cluster.nodes().get(0);
    appendRecords(node);
    startConsumers(node);
    cluster.printAccess();

    Subscription reader = null;
    BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String command = commands.readLine(); command != null; command = commands.readLine()) {
      switch (command) {
        case "stop n1" -> cluster.members().get(0).stop();
        case "stop n2" -> cluster.members().get(1).stop();
        case "stop n3" -> cluster.members().get(2).stop();
        case "create 1000 logs" ->
            IntStream.range(0, 1_000)
                .mapToObj(i -> node.createLog("tenant-" + (1_000 + i)))
                .toList()
                .forEach(CompletableFuture::join);
        case "append 150000 clicks" -> appendClicks(node.createLog("clicks").join());
        case "create customers" -> appendCustomers(node.createLog("customers").join());
        case "create sessions" ->
            append(
                node.createLog(
                        "sessions",
                        LogOptions.builder()
                            .retention(Retention.ofAge(Duration.ofHours(36)))
                            .build())
                    .join(),
                List.of(message("123e4567-e89b-12d3-a456-426614174000", "{}")));
        case "fail on a long key" -> failOnLongKey(node.createLog("uploads").join());
        case "trim a reader's records" ->
            reader = trimAheadOfReader(node.createLog("events").join());
        case "let a key wait" -> letKeyWait(node.createLog("hooks").join());
        case "fail two invoices" -> failInvoices(node.createLog("invoices").join());
        case "append an invoice" ->
            node.log("invoices").append("late", 0, message("invoice-late", "{}")).join();
        case "fix the printer" -> isPrinterFixed = true;
        case "move the reader" -> reader.commit(4).join();
        default -> throw new IllegalArgumentException("unknown command: " + command);
      }
      System.out.println("done: " + command);
    }
    System.exit(0);
  }

  private static void appendRecords(RaftLogNode node) {
    append(node.log("orders"), numbered("order", 60));
    append(node.log("refunds"), numbered("refund", 30));
    append(node.log("parcels"), numbered("parcel", 5));
    append(
        node.log("markup"),
        List.of(message(MARKUP, MARKUP).withHeader(MARKUP, MARKUP.getBytes(UTF_8))));
    append(
        node.log("formats"),
        List.of(
            message("base64:json", "{\"id\":9007199254740993,\"2\":[1.10,{}],\"1\":\"a\\\",{\"}"),
            message("two\nlines é", "x".repeat(900_000)),
            Message.of(new byte[900_000]).withKey(new byte[] {-5, -1, 0}),
            Message.of("{\"name\":\"caf\u00e9\"}".getBytes(ISO_8859_1))));
  }

  private static void appendCustomers(RaftLog log) {
    append(log, numbered("earlier", 5));
    // The next record must be the first with its timestamp.
    long last = System.currentTimeMillis();
    while (System.currentTimeMillis() <= last + 1) {
      Thread.onSpinWait();
    }
    String json = "{\"orderId\":4711,\"names\":[\"O\\u0027Brien\",\"M\\u00fcller\"]}";
    append(log, List.of(Message.of(json.getBytes(UTF_8)).withKey(new byte[] {-5, -1, 0})));
    append(log, numbered("later", 2));
  }

  private static void failOnLongKey(RaftLog log) {
    append(log, List.of(message("TENANT_WAREHOUSE_MANAGEMENT_".repeat(8), "{\"pages\":12}")));
    log.consume("thumbnails_".repeat(8), DEAD_LETTERS, record -> failIf(true, "not an image"));
  }

  private static void failInvoices(RaftLog log) {
    append(log, numbered("invoice", 3));
    log.consume(
        "printing",
        DEAD_LETTERS,
        record -> {
          failIf(record.offset() > 0 && !isPrinterFixed, "out of paper");
          System.out.println("printed " + record.offset());
        });
  }

  private static void letKeyWait(RaftLog log) {
    append(log, numbered("tenant", 10));
    log.consume(
        "webhooks",
        ConsumeOptions.DEFAULT.withSlices(2),
        record -> {
          if (record.offset() == 1) {
            throw RetryLaterException.forKey("the endpoint is down", Duration.ofHours(1));
          }
        });
    ConsumeOptions slow =
        ConsumeOptions.DEFAULT.withBackoff(Duration.ofHours(1), Duration.ofHours(1));
    log.consume("audit", slow, record -> failIf(true, "no archive"));
  }

  private static Subscription trimAheadOfReader(RaftLog log) {
    Subscription reader = log.subscription("reader").join();
    append(log, numbered("event", 10));
    log.trimBefore(8).join();
    return reader;
  }

  private static void appendClicks(RaftLog log) {
    List<Message> clicks = numbered("click", 5_000);
    try (Producer producer = log.producer("clicks").join()) {
      for (int round = 0; round < 30; round++) {
        producer.appendMessages(clicks).join();
      }
    }
  }

  private static void startConsumers(RaftLogNode node) {
    node.log("orders")
        .consume(
            "billing",
            DEAD_LETTERS.withSlices(3),
            record -> {
              failIf(record.offset() == 42, "the card was declined");
              printIfReplayed("billed", record);
            });
    node.log("refunds")
        .consume(
            "payouts",
            DEAD_LETTERS,
            record -> {
              failIf(record.offset() < 30, "the bank is closed");
              printIfReplayed("refunded", record);
            });
    Duration backoff = Duration.ofMillis(200);
    ConsumeOptions retried = ConsumeOptions.DEFAULT.withAttempts(1).withBackoff(backoff, backoff);
    node.log("parcels")
        .consume("shipping", retried, record -> failIf(record.offset() == 2, "no address"));
    node.log("markup").consume(MARKUP, DEAD_LETTERS, record -> failIf(true, MARKUP));
    node.log("markup").consume("outbox/" + MARKUP, retried, record -> failIf(true, MARKUP));
  }

  private static void failIf(boolean shouldFail, String rootCause) {
    if (shouldFail) {
      throw new IllegalStateException(new IOException(rootCause));
    }
  }

  private static void printIfReplayed(String verb, LogRecord record) {
    DeadLetter.header(record, DeadLetter.REPLAY_OFFSET)
        .ifPresent(offset -> System.out.println(verb + " " + offset));
  }

  private static List<Message> numbered(String noun, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> message(noun + "-" + i, "{\"%s\":%s}".formatted(noun, i)))
        .toList();
  }

  private static Message message(String key, String payload) {
    return Message.of(payload.getBytes(UTF_8)).withKey(key.getBytes(UTF_8));
  }

  private static void append(RaftLog log, List<Message> messages) {
    try (Producer producer = log.producer(MARKUP).join()) {
      messages.forEach(message -> producer.append(message).join());
    }
  }
}
