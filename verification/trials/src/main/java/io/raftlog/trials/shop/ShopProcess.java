package io.raftlog.trials.shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Consistency;
import io.raftlog.LogStatus;
import io.raftlog.RaftLogNode;
import io.raftlog.StateOptions;
import io.raftlog.StateStatus;
import io.raftlog.examples.shop.ShopMachine;
import io.raftlog.examples.shop.ShopService;
import io.raftlog.trials.ChildProcess;
import java.io.BufferedReader;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** The shop example as a {@link ChildProcess}. It writes snapshots early, and prints its status. */
public final class ShopProcess {
  private static final StateOptions OPTIONS =
      StateOptions.DEFAULT.withSnapshotBytes(16 << 10).withCompareInterval(Duration.ofSeconds(1));
  private static final long STATUS_MILLIS = 50;

  private ShopProcess() {}

  /**
   * Answers each line of the standard input with the state's checksum, and ends with that input.
   */
  public static void main(String[] arguments) {
    try {
      run(List.of(arguments));
    } catch (IOException | RuntimeException e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private static void run(List<String> arguments) throws IOException {
    String id = arguments.get(0);
    RaftLogNode node =
        ShopService.startNode(
            id, Path.of(arguments.get(1), id), arguments.subList(2, arguments.size()));
    InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    ShopService service = new ShopService(node, OPTIONS, new InetSocketAddress(loopback, 0));
    tell("port", service.port());
    var unused =
        Executors.newSingleThreadScheduledExecutor()
            .scheduleWithFixedDelay(
                () -> tellStatus(node, service.machine().status()),
                0,
                STATUS_MILLIS,
                TimeUnit.MILLISECONDS);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    while (input.readLine() != null) {
      tell(
          "checksum",
          service.machine().query(Consistency.LINEARIZABLE, ShopProcess::checksum).join());
    }
  }

  private static void tellStatus(RaftLogNode node, StateStatus state) {
    LogStatus log = node.log(ShopService.LOG).status();
    tell("start", log.startOffset());
    tell("end", log.endOffset());
    tell("snapshot", state.snapshotOffset());
    tell("leads", log.role() == LogStatus.Role.LEADER ? log.term() : -1);
    tell("ready", node.isReady() ? 1 : 0);
    if (state.failure().isPresent() || state.difference().isPresent()) {
      tell("faulty", 1);
    }
  }

  private static void tell(String name, long value) {
    System.out.println(name + " " + value);
  }

  private static long checksum(ShopMachine machine) {
    CRC32C crc = new CRC32C();
    try {
      machine.save(
          new DataOutputStream(new CheckedOutputStream(OutputStream.nullOutputStream(), crc)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return crc.getValue();
  }
}
