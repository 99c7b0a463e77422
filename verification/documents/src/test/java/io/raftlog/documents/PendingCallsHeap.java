package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Message;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.junit.TestCluster;
import io.raftlog.table.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Makes calls during an outage until they are rejected, and measures the heap that they hold. */
final class PendingCallsHeap {
  private enum Kind {
    APPEND,
    REQUEST,
    COMMAND
  }

  private static final String LOG = "log";

  private PendingCallsHeap() {}

  static void check() throws IOException {
    long share = new HeapFigures().share("Appends in flight");
    for (Kind kind : Kind.values()) {
      for (int bytes : new int[] {20, 10_000}) {
        for (boolean onClient : new boolean[] {false, true}) {
          String what = "%s of %s bytes, onClient=%s".formatted(kind, bytes, onClient);
          long held = measure(kind, new byte[bytes], onClient);
          System.out.printf("heap of %s: %s of %s bytes%n", what, held, share);
          // The buffers of a batch have spare capacity.
          assertThat(held).as(what).isLessThan(share + share / 5);
        }
      }
    }
  }

  private static long measure(Kind kind, byte[] payload, boolean onClient) {
    var options = TestCluster.quickOptions().appendTimeout(Duration.ofMinutes(1)).build();
    try (TestCluster cluster =
        TestCluster.builder().nodes(2).log(LOG, options).indexKeys(LOG).start()) {
      if (kind == Kind.COMMAND) {
        cluster.onStart(node -> Table.host(node, LOG));
      }
      RaftLogNode member = cluster.leader();
      RaftLogClient client = cluster.addClient();
      IntFunction<CompletableFuture<?>> call = calls(kind, payload, onClient ? client : member);
      cluster.await(call.apply(0));
      if (onClient) {
        cluster.isolate(client);
      } else {
        cluster.partition(member);
      }
      long before = AgedNode.liveBytes();
      for (int number = 1; number < 70_000; number++) {
        if (call.apply(number).isCompletedExceptionally()) {
          break;
        }
      }
      long held = AgedNode.liveBytes() - before;
      cluster.heal();
      return held;
    }
  }

  private static IntFunction<CompletableFuture<?>> calls(Kind kind, byte[] payload, RaftLogs logs) {
    Table table = Table.of(logs, LOG);
    return switch (kind) {
      case APPEND -> number -> logs.log(LOG).append("shop", number, payload);
      case REQUEST -> number -> logs.events(LOG).appendRequest("id " + number, Message.of(payload));
      case COMMAND -> number -> table.put("key " + number, payload);
    };
  }
}
