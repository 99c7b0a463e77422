package io.raftlog.trials.failover;

import io.raftlog.AppendResult;
import io.raftlog.LogStatus;
import io.raftlog.RaftLog;
import io.raftlog.harness.Board;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.trials.cluster.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs a process of {@link KillNine}: one node, and producers that append on it until they are
 * stopped. After a restart, the producers resume from their journals.
 *
 * <p>The process reads commands from standard input. It ends when standard input does, so that it
 * never outlives its parent process. After the command {@code mark N} it prints {@code marked N} as
 * soon as an append that was called after the command has stored a record. After the command {@code
 * stop} it prints {@code stopped 1} as soon as all records that it has sent are acknowledged. It
 * also reports the numbers {@link ProcessCluster#LEADS} and {@link #APPENDED} with a {@link Board}.
 */
public final class NodeProcess {
  private static final int WINDOW = 64;

  /** The number of this process' appends that have stored a record. */
  static final String APPENDED = "appended";

  /** The number of the last {@code mark} command after which an append has stored a record. */
  static final String MARKED = "marked";

  /** 1 after {@code stop}, when all sent records are acknowledged. */
  static final String STOPPED = "stopped";

  private final RaftLog log;
  private final List<Load> loads = new ArrayList<>();
  private final AtomicLong appended = new AtomicLong();
  private volatile @Nullable FailoverClock mark;

  private NodeProcess(RaftLog log) {
    this.log = log;
  }

  /** Runs a node until standard input ends. {@link NodeMain} describes the arguments. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    NodeMain main = NodeMain.begin(arguments);
    new NodeProcess(Member.startInChild(main)).run(main.nodeId(), main.directory());
    System.exit(0);
  }

  private void run(String nodeId, Path directory) throws IOException, InterruptedException {
    CountDownLatch published = new CountDownLatch(Load.producersOf(nodeId).size());
    for (String producerId : Load.producersOf(nodeId)) {
      ProducerJournal journal = ProducerJournal.open(directory, producerId);
      Load load = new Load(producerId, journal);
      loads.add(load);
      Publisher publisher =
          new Publisher(
              producerId,
              load,
              journal.acknowledged(),
              new NodeChoice(List.of(() -> log), 0, node -> false),
              WINDOW,
              acknowledgement -> onAcknowledged(journal, acknowledgement));
      NodeMain.inThread(
          producerId,
          () -> {
            publisher.run();
            published.countDown();
          });
    }
    Board board = new Board();
    board.show(ProcessCluster.LEADS, this::termAsLeader);
    board.show(APPENDED, appended::get);
    NodeMain.inThread("board", () -> board.print(System.out));
    NodeMain.inThread(
        "stopped",
        () -> {
          published.await();
          NodeMain.tell(STOPPED, 1);
        });
    NodeMain.obey(this::execute);
  }

  private void onAcknowledged(ProducerJournal journal, Acknowledgement acknowledgement) {
    journal.acknowledged(acknowledgement.sequence(), acknowledgement.result().offset());
    if (acknowledgement.result().outcome() == AppendResult.Outcome.APPENDED) {
      appended.incrementAndGet();
    }
    FailoverClock waiting = mark;
    if (waiting != null) {
      waiting.acknowledged(acknowledgement);
    }
  }

  private long termAsLeader() {
    LogStatus status = log.status();
    return status.role() == LogStatus.Role.LEADER ? status.term() : 0;
  }

  private void execute(String command) {
    if (command.startsWith("mark ")) {
      long round = Long.parseLong(command.substring("mark ".length()));
      FailoverClock clock = new FailoverClock();
      clock.killing();
      clock.killed();
      CompletableFuture<Void> unused = clock.failover().thenRun(() -> NodeMain.tell(MARKED, round));
      mark = clock;
    } else {
      loads.forEach(Load::stop);
    }
  }
}
