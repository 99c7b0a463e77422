package io.raftlog.documents;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Consistency;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.admin.AdminServer;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.Waiting;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One service instance for {@link OperatorDrillTest}. It runs a state machine, and a consumer of a
 * log created at runtime.
 */
final class DrillService {
  static final String TOKEN = "0123456789abcdef";

  private DrillService() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    NodeMain main = NodeMain.begin(arguments);
    try (RaftLogNode node =
            main.builder("shop")
                .transport(NettyTransport.builder().build())
                .storage(RocksDbStorage.at(main.data()))
                .log("stock")
                .start();
        AdminServer admin = AdminServer.builder(node).address("127.0.0.1:0").token(TOKEN).start()) {
      NodeMain.tell("port", admin.address().getPort());
      Replicated<Stock> stock = node.replicated("stock", Stock::new);
      Waiting.until("the node's readiness", Duration.ofMinutes(2), node::isReady);
      RaftLog orders = node.createLog("orders", LogOptions.DEFAULT).join();
      AtomicLong mails = new AtomicLong();
      NodeMain.tell("mails", 0);
      orders.consume(
          "mails",
          record -> {
            var unused = number(record);
            NodeMain.tell("mails", mails.incrementAndGet());
          });
      NodeMain.tell("ready", 1);
      NodeMain.obey(
          line ->
              NodeMain.tell(
                  "stock", stock.query(Consistency.LINEARIZABLE, state -> state.units).join()));
    }
  }

  private static long number(LogRecord record) {
    return Long.parseLong(new String(record.payloadBytes(), UTF_8));
  }

  private static final class Stock implements StateMachine {
    long units;

    @Override
    public byte[] apply(LogRecord record) {
      units += number(record);
      return new byte[0];
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(units);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      units = in.readLong();
    }
  }
}
