package io.raftlog.examples.jobs;

import io.raftlog.LogOptions;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.Retention;
import io.raftlog.StateOptions;
import io.raftlog.admin.AdminServer;
import io.raftlog.examples.web.WebServer;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import io.raftlog.spi.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One instance of the job queue: a node, its state machine, and a web server. Thread-safe. */
public record JobsService(RaftLogNode node, Replicated<?> machine, WebServer web)
    implements AutoCloseable {
  /** The name of the log. */
  public static final String LOG = "jobs";

  private static final Logger STEPS = LoggerFactory.getLogger("jobs");

  /**
   * Runs the given node of a configuration file, or all of its nodes if no node id is given. If
   * {@code RAFTLOG_TOKEN_FILE} is set, each node with an admin address also starts the admin
   * endpoint for the command-line tool.
   */
  public static void main(String[] arguments) {
    if (arguments.length < 1 || arguments.length > 2) {
      System.err.println("usage: JobsService FILE [NODE]");
      System.exit(2);
    }
    try {
      Settings settings = Settings.read(Path.of(arguments[0]));
      String tokenFile = System.getenv("RAFTLOG_TOKEN_FILE");
      for (String id : arguments.length == 2 ? Set.of(arguments[1]) : settings.members().keySet()) {
        JobsService service = start(settings, id);
        Runtime.getRuntime()
            .addShutdownHook(new Thread(() -> service.web().shutDown(service.node()::close)));
        String admin = settings.member(id).admin();
        if (tokenFile != null && !admin.isEmpty()) {
          AdminServer.builder(service.node()).address(admin).tokenFile(Path.of(tokenFile)).start();
        } else if (!admin.isEmpty()) {
          System.out.println(
              "node " + id + " serves no command line: RAFTLOG_TOKEN_FILE is not set");
        }
        System.out.println("node " + id + " serves HTTP at port " + service.web().port());
      }
    } catch (IOException | RuntimeException e) {
      System.err.println("cannot start from " + arguments[0] + ": " + e);
      System.exit(1);
    }
  }

  /** Starts a node whose log is trimmed up to the newest snapshot. */
  public static JobsService start(Settings settings, String id) throws IOException {
    return start(settings, id, NettyTransport.builder().withoutTls().build());
  }

  static JobsService start(Settings settings, String id, Transport transport) throws IOException {
    URI http = settings.member(id).http();
    RaftLogNode.Builder builder =
        RaftLogNode.builder(id)
            .cluster("jobs")
            .transport(transport)
            .storage(RocksDbStorage.at(settings.data().resolve(id)))
            .log(LOG, LogOptions.builder().retention(Retention.NEEDED).build());
    settings.members().forEach((name, member) -> builder.member(name, member.raft()));
    return on(
        builder.start(), settings.options(), new InetSocketAddress(http.getHost(), http.getPort()));
  }

  static JobsService on(RaftLogNode node, StateOptions options, InetSocketAddress address)
      throws IOException {
    long startMillis = System.currentTimeMillis();
    Consumer<String> lines = line -> STEPS.info("node={} {}", node.id(), line);
    Replicated<JobsMachine> machine =
        node.replicatedTyped(LOG, () -> new JobsMachine(startMillis, lines), options).machine();
    try {
      return new JobsService(
          node, machine, new WebServer(address, new JobsHttp(node, machine).routes));
    } catch (IOException e) {
      node.close();
      throw e;
    }
  }

  @Override
  public void close() {
    node.close();
    web.close();
  }
}
