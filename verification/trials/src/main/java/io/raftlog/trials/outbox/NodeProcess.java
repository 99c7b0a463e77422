package io.raftlog.trials.outbox;

import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.RaftLog;
import io.raftlog.examples.outbox.Billing;
import io.raftlog.examples.outbox.OrderService;
import io.raftlog.harness.Board;
import io.raftlog.harness.NodeMain;
import io.raftlog.trials.Lines;
import io.raftlog.trials.cluster.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import javax.sql.DataSource;

/**
 * Runs a process of {@link OutboxTrial}, with one node. It reads commands from standard input,
 * reports its progress with a {@link Board}, and exits when standard input ends.
 *
 * <p>{@code produce TOTAL} starts the order service, and {@code allow N} lets it place the first N
 * orders. {@code consume} runs billing until the command {@code stop}.
 */
public final class NodeProcess {
  static final String PRODUCE = "produce";
  static final String ALLOW = "allow";
  static final String CONSUME = "consume";
  static final String STOP = "stop";
  static final String PRODUCER_ID = "outbox/shop";

  /** The number of orders that were in the database when the producer started. */
  static final String RESUMED = "resumed";

  /** The number of orders that are known to be in the log. */
  static final String ACKNOWLEDGED = "acknowledged";

  /** The committed offset at the moment when the consumer became active. */
  static final String CLAIMED = "claimed";

  /** The consumer's current committed offset, as known to its node. */
  static final String COMMITTED = "committed";

  /** 1 if the consumer has handed over. */
  static final String STOPPED = "stopped";

  private static final long POLL_MILLIS = 10;

  /** A larger input gets more orders in each transaction, which limits the duration of a run. */
  private static final int MAX_TRANSACTIONS = 2_000;

  private static final long MILLIS_BETWEEN_TRANSACTIONS = 2;

  private final RaftLog log;
  private final Path directory;
  private final Board board = new Board();
  private final CountDownLatch stop = new CountDownLatch(1);
  private final DataSource dataSource;
  private volatile int allowed;

  private NodeProcess(RaftLog log, Path directory) throws IOException {
    this.dataSource = OrderDatabase.pool(directory);
    this.log = log;
    this.directory = directory;
  }

  /** Runs a node until standard input ends. {@link NodeMain} describes the arguments. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    NodeMain main = NodeMain.begin(arguments);
    new NodeProcess(Member.startInChild(main), main.directory()).run();
    System.exit(0);
  }

  static Path inputFile(Path directory) {
    return directory.resolve("input.txt");
  }

  private void run() throws IOException, InterruptedException {
    NodeMain.inThread("board", () -> board.print(System.out));
    NodeMain.obey(
        line -> {
          String[] words = line.split(" ", 2);
          switch (words[0]) {
            case PRODUCE -> NodeMain.inThread(PRODUCE, () -> produce(Integer.parseInt(words[1])));
            case ALLOW -> allowed = Integer.parseInt(words[1]);
            case CONSUME -> NodeMain.inThread(line, this::consume);
            case STOP -> stop.countDown();
            default -> throw new IllegalArgumentException("there is no command " + line);
          }
        });
  }

  private void produce(int total) throws InterruptedException {
    Lines items = Lines.of(inputFile(directory));
    int perTransaction = Math.max(1, total / MAX_TRANSACTIONS);
    // Stays open, because its relay must continue after the last order.
    OrderService service = new OrderService(dataSource, log);
    try {
      long resumed = countOrders();
      board.show(RESUMED, () -> resumed);
      board.show(ACKNOWLEDGED, () -> log.status().endOffset());
      long next = resumed;
      while (next < total) {
        long end = Math.min(next + perTransaction, allowed);
        if (end > next) {
          service.place(next, LongStream.range(next, end).mapToObj(items::line).toList());
          next = end;
        }
        TimeUnit.MILLISECONDS.sleep(MILLIS_BETWEEN_TRANSACTIONS);
      }
    } catch (SQLException e) {
      throw new IllegalStateException("cannot place an order", e);
    }
  }

  private long countOrders() throws SQLException {
    try (Connection connection = dataSource.getConnection()) {
      return OrderDatabase.count(connection, "orders");
    }
  }

  private void consume() throws InterruptedException {
    ConsumerFeed feed = Billing.start(dataSource, log);
    while (feed.status().state() != ConsumerStatus.State.ACTIVE) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    long claimed = position();
    board.show(CLAIMED, () -> claimed);
    board.show(COMMITTED, this::position);
    stop.await();
    feed.close();
    feed.stopped().join();
    board.show(STOPPED, () -> 1);
  }

  private long position() {
    return log.subscriptions().stream()
        .filter(each -> each.name().equals("billing"))
        .findFirst()
        .orElseThrow()
        .position();
  }
}
