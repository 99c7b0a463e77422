package io.raftlog.jepsen.node;

import io.raftlog.NodeId;
import io.raftlog.RaftLogClient;
import io.raftlog.netty.NettyClients;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs the process in a client's container: a {@link RaftLogClient}, and a port through which the
 * harness controls it as it controls a member.
 */
public final class ClientMain {
  private ClientMain() {}

  /**
   * Runs a client until the process is killed.
   *
   * @param arguments the client's id, and the address of each member
   * @throws IOException if the port cannot be bound
   */
  public static void main(String[] arguments) throws IOException {
    NodeMain.haltOnUncaughtExceptions();
    String[] members =
        Stream.of(arguments)
            .skip(1)
            .map(host -> host + ":" + NodeMain.CLIENT_PORT)
            .toArray(String[]::new);
    RaftLogClient client =
        RaftLogClient.builder()
            .id(arguments[0])
            .cluster(NodeMain.CLUSTER_ID)
            .token(NodeMain.TOKEN)
            .transport(NettyClients.dial(members).withoutTls())
            .start();
    new ControlServer(NodeMain.newSession(arguments[0]), new ClientCommands(client))
        .listen(NodeMain.CONTROL_PORT);
  }

  private static final class ClientCommands extends Commands {
    private final RaftLogClient client;

    ClientCommands(RaftLogClient client) {
      super(client);
      this.client = client;
    }

    @Override
    void executeOwn(String[] fields, Consumer<String> reply) {
      switch (fields[1]) {
        case "query" ->
            answer(
                client
                    .commands(NodeMain.MACHINE_LOG_ID)
                    .ask("summary", new byte[0], queryOptions(fields[2])),
                state -> "ok " + new String(state, StandardCharsets.UTF_8) + " -1",
                reply);
        case "health" -> reply.accept(client.isAlive() ? "ok" : "ok it is not alive");
        case "status" ->
            reply.accept(
                "ok CLIENT "
                    + client.member().map(NodeId::toString).orElse("-")
                    + " "
                    + client.isReady());
        default -> throw new IllegalArgumentException("no such command: " + fields[1]);
      }
    }
  }
}
