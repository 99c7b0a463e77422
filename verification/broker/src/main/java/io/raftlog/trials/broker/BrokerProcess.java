package io.raftlog.trials.broker;

import io.raftlog.examples.broker.Broker;
import io.raftlog.examples.broker.server.BrokerService;
import io.raftlog.examples.broker.server.Settings;
import io.raftlog.trials.service.ServiceProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The broker example as a child process. */
public final class BrokerProcess {
  /** The name of a file in the test's directory, with one {@code id=URL} per line. */
  static final String URLS = "urls";

  /** The id under which the {@link #URLS} file lists the test's endpoint for push deliveries. */
  static final String RECEIVER = "receiver";

  private BrokerProcess() {}

  /** Runs the broker. The arguments are the node's id, the test's directory and the members. */
  public static void main(String[] arguments) {
    ServiceProcess.run(() -> start(List.of(arguments)));
  }

  private static ServiceProcess.Started start(List<String> arguments) throws IOException {
    String id = arguments.get(0);
    List<String> urls = Files.readAllLines(Path.of(arguments.get(1), URLS));
    BrokerService service =
        BrokerService.start(
            new Settings(
                Map.of(
                    "BROKER_NODE", id,
                    "BROKER_DATA", arguments.get(1),
                    "BROKER_MEMBERS", String.join(",", arguments.subList(2, arguments.size())),
                    "BROKER_HTTP_PORT", String.valueOf(URI.create(url(urls, id)).getPort()),
                    "BROKER_URLS", String.join(",", urls),
                    "BROKER_PUSH_ALLOW", url(urls, RECEIVER))));
    Broker broker = service.broker();
    return new ServiceProcess.Started(
        broker.node(), Broker.CATALOG, broker.machine(), service.port());
  }

  private static String url(List<String> urls, String id) {
    return urls.stream()
        .filter(line -> line.startsWith(id + "="))
        .findFirst()
        .orElseThrow()
        .substring(id.length() + 1);
  }
}
