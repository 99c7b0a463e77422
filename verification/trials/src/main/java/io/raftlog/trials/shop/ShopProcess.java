package io.raftlog.trials.shop;

import io.raftlog.RaftLogNode;
import io.raftlog.StateOptions;
import io.raftlog.examples.shop.ShopService;
import io.raftlog.harness.ChildProcess;
import io.raftlog.trials.service.ServiceProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The shop example as a {@link ChildProcess}. It writes snapshots early, and prints its status. */
public final class ShopProcess {
  private static final StateOptions OPTIONS =
      StateOptions.DEFAULT.withSnapshotBytes(16 << 10).withCompareInterval(Duration.ofSeconds(1));

  private ShopProcess() {}

  public static void main(String[] arguments) {
    ServiceProcess.run(() -> start(List.of(arguments)));
  }

  private static ServiceProcess.Started start(List<String> arguments) throws IOException {
    String id = arguments.get(0);
    RaftLogNode node =
        ShopService.startNode(
            id,
            Path.of(arguments.get(1), id),
            String.join(",", arguments.subList(2, arguments.size())));
    InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    ShopService service = new ShopService(node, OPTIONS, new InetSocketAddress(loopback, 0));
    return new ServiceProcess.Started(node, ShopService.LOG, service.machine(), service.port());
  }
}
