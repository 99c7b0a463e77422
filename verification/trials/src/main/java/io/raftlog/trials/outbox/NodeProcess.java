package io.raftlog.trials.outbox;

import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.examples.outbox.BillingConsumer;
import io.raftlog.examples.outbox.BillingTable;
import io.raftlog.examples.outbox.OutboxRelay;
import io.raftlog.harness.Board;
import io.raftlog.harness.NodeMain;
import io.raftlog.trials.cluster.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs a process of {@link OutboxTrial}, with one node. On the command {@code produce} it also runs
 * the example's producer, on the command {@code consume} the example's consumer, until {@code
 * stop}. The process reads commands from standard input. It ends when standard input does, so that
 * it never outlives its parent process. It reports its progress with a {@link Board}.
 */
public final class NodeProcess {
  static final String PRODUCE = "produce";
  static final String CONSUME = "consume";
  static final String STOP = "stop";
  static final String PRODUCER_ID = "outbox";

  /** The number of items that were in the log when the producer started. */
  static final String RESUMED = "resumed";

  /** The number of items that are known to be in the log. */
  static final String ACKNOWLEDGED = "acknowledged";

  /** The committed position when the consumer had become active. */
  static final String CLAIMED = "claimed";

  /** The committed position of the consumer, as far as the consumer knows it. */
  static final String COMMITTED = "committed";

  /** 1 if the consumer has handed over. */
  static final String STOPPED = "stopped";

  private static final long POLL_MILLIS = 10;

  private final RaftLog log;
  private final Path directory;
  private final Board board = new Board();
  private final CountDownLatch stop = new CountDownLatch(1);

  private NodeProcess(RaftLog log, Path directory) {
    this.log = log;
    this.directory = directory;
  }

  /** Runs a node until standard input ends. {@link NodeMain} describes the arguments. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    NodeMain main = NodeMain.begin(arguments);
    new NodeProcess(Member.startInChild(main), main.directory()).run();
    System.exit(0);
  }

  static Path outbox(Path directory) {
    return directory.resolve("outbox.txt");
  }

  static BillingTable billingTable(Path directory) {
    return new BillingTable(directory.resolve("billing.txt"));
  }

  private void run() throws IOException, InterruptedException {
    NodeMain.inThread("board", () -> board.print(System.out));
    NodeMain.obey(
        line -> {
          switch (line) {
            case PRODUCE -> NodeMain.inThread(line, this::produce);
            case CONSUME -> NodeMain.inThread(line, this::consume);
            case STOP -> stop.countDown();
            default -> throw new IllegalArgumentException("there is no command " + line);
          }
        });
  }

  private void produce() throws InterruptedException {
    Producer producer = Attempts.untilAnswered(() -> log.producer(PRODUCER_ID));
    long resumed = producer.lastSequence() + 1;
    board.show(RESUMED, () -> resumed);
    board.show(ACKNOWLEDGED, () -> producer.lastSequence() + 1);
    try (OutboxFile outbox = new OutboxFile(outbox(directory))) {
      OutboxRelay.run(new FileTable(outbox, directory.resolve("outbox-mark.txt")), log, producer);
    } catch (IOException | ExecutionException e) {
      throw new IllegalStateException("the outbox relay failed", e);
    }
  }

  private void consume() throws InterruptedException {
    ConsumerFeed feed = BillingConsumer.start(log, billingTable(directory));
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
