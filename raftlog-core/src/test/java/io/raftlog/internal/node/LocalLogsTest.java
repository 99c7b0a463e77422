package io.raftlog.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.Feed;
import io.raftlog.LogFailedException;
import io.raftlog.LogOptions;
import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.StartAt;
import io.raftlog.SubscribeOptions;
import io.raftlog.internal.handles.RecordFeed;
import io.raftlog.internal.raft.state.MemberPlan;
import io.raftlog.internal.replica.log.Journal;
import io.raftlog.internal.replica.port.LogDroppedException;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageListener;
import io.raftlog.spi.StoredState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class LocalLogsTest {
  private static final NodeId A = new NodeId("a");
  private static final String STORED = "_raftlog.1";
  private final MemoryStorage storage = new MemoryStorage();
  private final LogDroppedException cause = new LogDroppedException("it was deleted");

  private record CannotDelete(NodeStorage storage) implements NodeStorage {
    @Override
    public UUID open(String clusterId, NodeId nodeId) {
      return storage.open(clusterId, nodeId);
    }

    @Override
    public LogStorage openLog(String logId, StorageListener listener) {
      return storage.openLog(logId, listener);
    }

    @Override
    public void close() {
      storage.close();
    }
  }

  private static Node start(NodeStorage storage) {
    return Node.start(
        new NodeConfig(
            A,
            "c",
            Map.of(A, "a"),
            new MemoryNetwork().transport(),
            storage,
            Map.of(),
            Set.of(),
            null,
            false,
            Duration.ZERO,
            null));
  }

  private static RaftLog openWithOneRecord(Node node) {
    node.localLogs()
        .open(
            "orders", STORED, LogOptions.DEFAULT, MemberPlan.configured(List.of(A)), replica -> {});
    RaftLog log = node.log("orders");
    log.append("p", 0, new byte[1]).join();
    return log;
  }

  @Test
  void shouldFailPendingCallsAndDeleteTheData() {
    Node node = start(storage);
    try {
      RaftLog log = openWithOneRecord(node);
      RecordFeed records = new RecordFeed(log, record -> {});
      log.subscribe(StartAt.earliest(), SubscribeOptions.DEFAULT).subscribe(records);
      Feed statuses = log.watchStatus(status -> {});

      node.localLogs().drop(STORED, cause);

      for (CompletableFuture<?> call :
          List.of(
              records.ended(),
              statuses.ended(),
              log.append("p", 1, new byte[1]),
              log.read(0, ReadOptions.DEFAULT),
              log.trimBefore(1),
              log.producer("q"))) {
        assertThatThrownBy(() -> call.get(10, TimeUnit.SECONDS))
            .cause()
            .isInstanceOf(LogFailedException.class)
            .hasMessage("log orders: it was deleted")
            .hasCause(cause);
      }
      assertThat(node.log("orders")).isNull();
      assertThat(storage.logIds().orElseThrow()).doesNotContain(STORED);
    } finally {
      node.close();
    }
  }

  @Test
  void shouldTrimEverythingIfTheStorageCannotDelete() {
    Node node = start(new CannotDelete(storage));
    try {
      openWithOneRecord(node);
      node.localLogs().drop(STORED, cause);
      node.localLogs().drop(STORED, cause);
      node.localLogs().drop("_raftlog.2", cause);
    } finally {
      node.close();
    }

    try (MemoryStorage again = storage.reopened()) {
      again.open("c", A);
      StoredState left = again.openLog(STORED, new Journal(() -> {})).storedState();
      assertThat(left.firstIndex()).isGreaterThan(1).isEqualTo(left.lastIndex() + 1);
    }
  }
}
