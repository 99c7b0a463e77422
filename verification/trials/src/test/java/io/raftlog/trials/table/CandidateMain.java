package io.raftlog.trials.table;

import static io.raftlog.harness.NodeMain.tell;

import io.raftlog.ClientAccess;
import io.raftlog.ClientRights;
import io.raftlog.Consistency;
import io.raftlog.Failure;
import io.raftlog.LogOptions;
import io.raftlog.LogStatus;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.ReadOptions;
import io.raftlog.Retention;
import io.raftlog.harness.Board;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.netty.NettyClients;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import io.raftlog.table.Election;
import io.raftlog.table.Table;
import io.raftlog.table.Term;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A member or client of {@link TableIT}, which joins an election and increments a shared counter.
 */
public final class CandidateMain {
  static final String CLIENT = "client";
  static final Duration LEASE = Duration.ofSeconds(2);

  // The names of the numbers that this process reports to the test.
  static final String EXECUTED = "executed";
  static final String LED_AT = "ledAt";
  static final String INCREMENTED_AT = "incrementedAt";
  static final String COUNTER = "counter";

  private static final String CLUSTER = "table";
  private static final String LOG = "shared";
  private static final String TOKEN = "token-of-the-table-test";

  private final NodeMain main;
  private final Partition partition = new Partition();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final RaftLogs logs;
  private final Table table;

  private CandidateMain(NodeMain main) {
    this.main = main;
    logs = main.nodeId().equals(CLIENT) ? startClient() : startMember();
    table = logs instanceof RaftLogNode node ? Table.host(node, LOG) : Table.of(logs, LOG);
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    CandidateMain candidate = new CandidateMain(NodeMain.begin(arguments));
    NodeMain.inThread("counter", candidate::count);
    NodeMain.obey(candidate::execute);
    Runtime.getRuntime().halt(0);
  }

  private RaftLogClient startClient() {
    String[] addresses =
        main.members().stream().map(member -> member.split("=", 2)[1]).toArray(String[]::new);
    return RaftLogClient.builder()
        .id(CLIENT)
        .cluster(CLUSTER)
        .token(TOKEN)
        .transport(partition.wrap(NettyClients.dial(addresses)))
        .start();
  }

  private RaftLogNode startMember() {
    RaftLogNode node =
        main.builder(CLUSTER)
            .transport(partition.wrap(NettyTransport.builder().build()))
            .storage(RocksDbStorage.at(main.data()))
            .log(LOG, LogOptions.builder().retention(Retention.NEEDED).build())
            .start();
    Board board = new Board();
    board.show(
        ProcessCluster.LEADS,
        () -> {
          LogStatus status = node.log(LOG).status();
          return status.role() == LogStatus.Role.LEADER ? status.term() : 0;
        });
    NodeMain.inThread("board", () -> board.print(System.out));
    return node;
  }

  /** Executes a line that consists of a sequence number, a command and an optional argument. */
  private void execute(String line) throws InterruptedException {
    String[] words = line.split(" ", -1);
    switch (words[1]) {
      case "serve" ->
          ((RaftLogNode) logs)
              .serveClients(
                  NettyClients.listen(words[2]),
                  ClientAccess.ofToken(TOKEN, ClientRights.of("service").allowAll(LOG)));
      case "join" -> table.elect("importer", LEASE, this::lead);
      case "leave" -> table.elections().forEach(Election::close);
      case "partition" -> partition.begin();
      case "heal" -> partition.heal();
      case "stop-counting" -> {
        stopping.countDown();
        stopped.await();
      }
      case "read" ->
          tell(
              COUNTER,
              valueOf(
                  table
                      .get(
                          COUNTER,
                          ReadOptions.DEFAULT
                              .withConsistency(Consistency.LINEARIZABLE)
                              .withTimeout(ProcessCluster.LIMIT))
                      .join()));
      default -> throw new IllegalArgumentException("unknown command: " + line);
    }
    tell(EXECUTED, Long.parseLong(words[0]));
  }

  /**
   * Samples a term until it is invalid, ignoring interrupts. The clock is read before each check,
   * so the term was valid at the recorded time even if the process is paused in between.
   */
  private void lead(Term term) {
    for (long nanos = System.nanoTime(); term.isValid(); nanos = System.nanoTime()) {
      History.record(main, History.Kind.VALID, term.token(), nanos);
      tell(LED_AT, nanos);
      LockSupport.parkNanos(5_000_000);
    }
  }

  private void count() throws InterruptedException {
    while (!stopping.await(ThreadLocalRandom.current().nextInt(100), TimeUnit.MILLISECONDS)) {
      try {
        increment();
      } catch (CompletionException e) {
        if (Failure.of(e).retry() != Failure.Retry.LATER) {
          throw e;
        }
      }
    }
    stopped.countDown();
  }

  private void increment() {
    long nanos = System.nanoTime();
    Table.Entry entry = table.get(COUNTER).join();
    long next = valueOf(entry) + 1;
    History.record(main, History.Kind.ATTEMPT, next, nanos);
    boolean applied = table.putIf(COUNTER, entry.version(), Long.toString(next)).join().isApplied();
    History.record(main, applied ? History.Kind.APPLIED : History.Kind.CONFLICT, next, nanos);
    if (applied) {
      tell(INCREMENTED_AT, nanos);
    }
  }

  private static long valueOf(Table.Entry entry) {
    return entry.isPresent() ? Long.parseLong(entry.text()) : 0;
  }
}
