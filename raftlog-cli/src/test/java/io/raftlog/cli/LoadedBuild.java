package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerStatus;
import io.raftlog.DeadLetter;
import io.raftlog.LogOptions;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The command line and the endpoint of the build whose class loader has loaded this class. It may
 * therefore use only what the last release has too.
 */
public final class LoadedBuild implements EarlierBuildTest.Build {
  private static final String TOKEN = "0123456789abcdef";

  @Override
  public String run(String address, String command) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Map<String, String> environment = Map.of("RAFTLOG_TOKEN", TOKEN, "RAFTLOG_NODES", address);
    Terminal terminal = new Terminal(InputStream.nullInputStream(), out, out, environment);
    int exitCode = Main.run(terminal, command.split(" ", -1));
    return out.toString(UTF_8) + "exit code " + exitCode;
  }

  @Override
  public EarlierBuildTest.Service startService() {
    OrdersService service = new OrdersService();
    try {
      service.createDeadLetters();
      return service;
    } catch (RuntimeException e) {
      service.close();
      throw e;
    }
  }

  private static final class OrdersService implements EarlierBuildTest.Service {
    private static final LogOptions OPTIONS =
        LogOptions.builder()
            .electionTimeout(Duration.ofMillis(100))
            .heartbeatInterval(Duration.ofMillis(10))
            .build();

    private final RaftLogNode node =
        RaftLogNode.builder("n1")
            .cluster("test")
            .member("n1", "n1")
            .transport(new MemoryNetwork().transport())
            .storage(new MemoryStorage())
            .log("orders", OPTIONS)
            .log("failed", OPTIONS)
            .start();
    private final AdminServer server =
        AdminServer.builder(node).address("127.0.0.1:0").token(TOKEN).start();
    private final RaftLog orders = node.log("orders");
    private final List<String> handled = new CopyOnWriteArrayList<>();
    private volatile boolean isFixed;

    void createDeadLetters() {
      long sequence = 0;
      for (String text : List.of("tea", "bad0", "bad1", "bad2", "bad3", "bad4")) {
        Message message = Message.of(text.getBytes(UTF_8)).withKey("k".getBytes(UTF_8));
        orders.append("shop", sequence++, message).join();
      }
      orders.consume(
          "mails",
          ConsumeOptions.DEFAULT.withAttempts(1).withDeadLetters("failed"),
          record -> {
            String text = new String(record.payloadBytes(), UTF_8);
            if (!isFixed && text.startsWith("bad")) {
              throw new IllegalStateException("mailbox full");
            }
            handled.add(text);
          });
      awaitIdle();
      isFixed = true;
    }

    @Override
    public String address() {
      return "127.0.0.1:" + server.address().getPort();
    }

    @Override
    public void awaitIdle() {
      await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofSeconds(30)).until(this::isIdle);
    }

    private boolean isIdle() {
      return node.isReady()
          && orders.subscriptions().stream().anyMatch(each -> each.lag() == 0)
          && orders.consumers().stream()
              .anyMatch(
                  each -> each.state() == ConsumerStatus.State.ACTIVE && each.problem().isEmpty())
          && node.log("failed").subscriptions().stream()
              .allMatch(each -> DeadLetter.isReplayBookmark(each.name()));
    }

    @Override
    public List<String> handled() {
      return handled;
    }

    @Override
    public void close() {
      server.close();
      node.close();
    }
  }
}
