package io.raftlog.trials.update;

import io.raftlog.ConsumeOptions;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.netty.NettyClients;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * A client that appends and consumes until it is closed. Supplies the number of acknowledged
 * appends. This class is also loaded with the last release, so it may use only that release's API.
 */
public final class LoadedClient implements AutoCloseable, LongSupplier {
  static final String TOKEN = "token-of-the-rolling-update";

  /** Two slices for each of three members and two clients. */
  private static final int SLICES = 10;

  private final RaftLogClient client;
  private final CompletableFuture<Void> load;
  private volatile long acknowledged;
  private volatile boolean stopped;

  public LoadedClient(String id, String servers, LongConsumer handled) {
    client = connect(id, servers);
    joinGroup(client.log("log"), handled);
    load = CompletableFuture.runAsync(() -> append(id), task -> new Thread(task).start());
  }

  private static RaftLogClient connect(String id, String servers) {
    return RaftLogClient.builder()
        .id(id)
        .cluster("update")
        .token(TOKEN)
        .transport(NettyClients.dial(servers))
        .start();
  }

  static void joinGroup(RaftLog log, LongConsumer handled) {
    log.consume(
        "billing",
        ConsumeOptions.DEFAULT.withSlices(SLICES),
        record -> handled.accept(record.offset()));
  }

  private void append(String id) {
    Producer producer = client.log("log").producer(id).join();
    for (long count = 1; !stopped; count++) {
      producer.append(new byte[100]).join();
      acknowledged = count;
    }
  }

  @Override
  public long getAsLong() {
    load.getNow(null);
    return acknowledged;
  }

  @Override
  public void close() {
    try (client) {
      stopped = true;
      load.orTimeout(60, TimeUnit.SECONDS).join();
    }
  }
}
