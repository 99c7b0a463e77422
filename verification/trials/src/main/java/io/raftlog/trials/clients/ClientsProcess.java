package io.raftlog.trials.clients;

import static io.raftlog.harness.NodeMain.tell;

import io.raftlog.ClientAccess;
import io.raftlog.ClientRights;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.LogStatus;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.harness.Board;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.netty.NettyClients;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A child process of {@link ClientsTrial}. It runs a member if its id begins with n, and a client
 * otherwise. It exits when its standard input closes, or when any call fails.
 */
public final class ClientsProcess {
  static final String LOG = "orders";
  static final int SLICES = 8;

  /**
   * The interval between a client's appends, and thus the resolution with which an outage is
   * measured.
   */
  static final long PACE_MILLIS = 10;

  private static final String CLUSTER = "clients";
  private static final String TOKEN = "token-of-the-clients-trial";

  private ClientsProcess() {}

  /**
   * Runs the process. The arguments are its id, the test's directory, and {@code id=host:port} for
   * each member.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    NodeMain main = NodeMain.begin(arguments);
    Board board = new Board();
    NodeMain.inThread("board", () -> board.print(System.out));
    if (main.nodeId().startsWith("n")) {
      runMember(main, board);
    } else {
      runClient(main, board);
    }
  }

  /** The number in the id of a member or a client. */
  static int number(String id) {
    return Integer.parseInt(id.substring(1));
  }

  static RaftLogClient connect(String id, Collection<String> addresses) {
    return RaftLogClient.builder()
        .id(id)
        .cluster(CLUSTER)
        .token(TOKEN)
        .transport(NettyClients.dial(String.join(",", addresses)))
        .start();
  }

  /**
   * Runs a member. It starts serving clients when it reads the address to listen on from standard
   * input.
   */
  private static void runMember(NodeMain main, Board board)
      throws IOException, InterruptedException {
    try (RaftLogNode node =
        main.builder(CLUSTER)
            .transport(NettyTransport.builder().build())
            .storage(RocksDbStorage.at(main.data()))
            .log(LOG)
            .start()) {
      board.show(ProcessCluster.LEADS, () -> termAsLeader(node.log(LOG).status()));
      NodeMain.obey(
          address -> {
            node.serveClients(
                NettyClients.listen(address),
                ClientAccess.ofToken(TOKEN, ClientRights.of("shop").allowAll(LOG)));
            board.show("ready", () -> node.isReady() ? 1 : 0);
          });
    }
  }

  private static long termAsLeader(LogStatus status) {
    return status.role() == LogStatus.Role.LEADER ? status.term() : 0;
  }

  /** Runs a client that publishes and consumes. Any line on standard input stops the publishing. */
  private static void runClient(NodeMain main, Board board)
      throws IOException, InterruptedException {
    int self = number(main.nodeId());
    try (Journal acknowledged = Journal.ofAcknowledged(main.directory());
        Journal handled = Journal.ofHandled(main.directory());
        RaftLogClient client =
            connect(
                main.nodeId(),
                main.members().stream().map(member -> member.split("=", 2)[1]).toList())) {
      board.show("member", () -> client.member().map(id -> number(id.value())).orElse(0));
      RaftLog log = client.log(LOG);
      ConsumerFeed feed =
          log.consume(
              "billing",
              ConsumeOptions.DEFAULT.withSlices(SLICES),
              record ->
                  handled.add(
                      self, number(record.producerId()), record.sequence(), record.offset()));
      mustSucceed(feed.ended());
      CountDownLatch stop = new CountDownLatch(1);
      NodeMain.inThread(
          "publisher", () -> publish(log.producer(main.nodeId()).join(), acknowledged, stop));
      NodeMain.obey(line -> stop.countDown());
    }
  }

  /**
   * Publishes until stopped. After a kill, it resumes behind the last record that the previous
   * process appended.
   */
  private static void publish(Producer producer, Journal acknowledged, CountDownLatch stop)
      throws InterruptedException {
    int self = number(producer.id());
    Orders orders = new Orders(self, Long.MAX_VALUE);
    long next = producer.lastSequence() + 1;
    while (!stop.await(PACE_MILLIS, TimeUnit.MILLISECONDS)) {
      long sequence = next++;
      mustSucceed(
          producer
              .whenRoom(() -> producer.append(orders.message(sequence)))
              .thenAccept(result -> acknowledged.add(self, self, sequence, result.offset())));
    }
    producer.flush().join();
    tell("published", next);
  }

  private static void mustSucceed(CompletableFuture<?> future) {
    var unused =
        future.whenComplete(
            (result, failure) -> {
              if (failure != null) {
                failure.printStackTrace();
                Runtime.getRuntime().halt(1);
              }
            });
  }
}
