package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.ElasticCluster.thrown;
import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static io.raftlog.TestCluster.repeated;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlog.ChaosNetwork.Fate;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StoredEntry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what a node does before and after it lets its storage erase removed entries. */
@Tag("slow")
class ErasureTest {
  private static final LogOptions IMPATIENT =
      TestCluster.calm().appendTimeout(Duration.ofSeconds(3)).cacheBytes(0).build();

  private long sequence;

  @Test
  void shouldEraseOnlyAfterTheTrimmedEntriesAreDurablyRemoved() {
    try (TestCluster cluster = TestCluster.started(3)) {
      String leader = cluster.awaitLeader();
      String absent = cluster.other(leader);
      append(cluster.log(leader), 5);
      get(cluster.log(leader).trimBefore(1));
      cluster.awaitLevel();
      cluster.stop(absent);
      get(cluster.log(cluster.awaitLeader()).trimBefore(3));
      cluster.start(absent);

      List<Long> seen = new CopyOnWriteArrayList<>();
      for (String id : cluster.members()) {
        cluster.disk(id).erasure =
            () -> {
              seen.add(firstStoredOffset(cluster, id));
              return CompletableFuture.completedFuture(null);
            };
        get(cluster.node(id).eraseTrimmed(LOG, 3));
      }

      assertThat(seen).containsExactly(3L, 3L, 3L);
    }
  }

  @Test
  void shouldRejectRecordsThatAreNotTrimmedOrShareAnEntry() {
    try (TestCluster cluster = TestCluster.started(1)) {
      RaftLogNode node = cluster.node("n1");
      RaftLog log = node.log(LOG);
      append(log, 1);
      List<Message> batch =
          List.of(Message.of(bytes("a")), Message.of(bytes("b")), Message.of(bytes("c")));
      get(log.appendMessages("batch", 0, batch));
      append(log, 1);
      get(log.trimBefore(2));

      assertThat(thrown(node.eraseTrimmed(LOG, 3)))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("from offset 2 on are not trimmed");
      assertThat(thrown(node.eraseTrimmed(LOG, 2)))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContainingAll("trim before offset 4", "erase before offset 1");
      get(node.eraseTrimmed(LOG, 1));
      get(log.trimBefore(4));
      get(node.eraseTrimmed(LOG, 2));
      assertThat(firstStoredOffset(cluster, "n1")).isEqualTo(4);
      assertThatIllegalArgumentException().isThrownBy(() -> node.eraseTrimmed(LOG, -1));
      assertThatIllegalArgumentException().isThrownBy(() -> node.eraseTrimmed("unknown", 0));

      node.close();
      assertThat(thrown(node.eraseTrimmed(LOG, 2))).isInstanceOf(NodeClosedException.class);
      assertThat(thrown(node.eraseDeletedLogs())).isInstanceOf(NodeClosedException.class);
    }
  }

  @Test
  void shouldNotConfirmOnAnIsolatedMember() {
    try (TestCluster cluster = TestCluster.started(3, IMPATIENT)) {
      String isolated = cluster.other(cluster.awaitLeader());
      cluster.network.isolate(isolated);

      CompletableFuture<Void> trimmed = cluster.node(isolated).eraseTrimmed(LOG, 0);
      CompletableFuture<Void> deleted = cluster.node(isolated).eraseDeletedLogs();

      assertThat(thrown(trimmed)).isInstanceOf(NoLeaderException.class);
      assertThat(thrown(deleted)).isInstanceOf(NoLeaderException.class);
    }
  }

  @Test
  void shouldNameTheFollowerThatNeedsTheEntries() {
    try (TestCluster cluster = TestCluster.started(3, IMPATIENT)) {
      String leader = cluster.awaitLeader();
      String lagging = cluster.other(leader);
      append(cluster.log(leader), 1);
      repeated(() -> cluster.log(leader).trimBefore(1));
      cluster.network.rule(
          (from, to, frame) ->
              to.value().equals(lagging) && frame.bodyBytes() > 0 ? Fate.DROP : Fate.DELIVER);
      append(cluster.log(leader), 2);
      repeated(() -> cluster.log(leader).trimBefore(3));

      assertThat(thrown(cluster.node(leader).eraseTrimmed(LOG, 3)))
          .isInstanceOf(BackpressureException.class)
          .hasMessageContaining("member " + lagging + " still needs them");

      cluster.network.heal();
      soon(() -> thrown(cluster.node(leader).eraseTrimmed(LOG, 3)) == null);
    }
  }

  @Test
  void shouldNameTheExportThatNeedsTheEntriesAndLimitTheWaitingCalls() throws Exception {
    try (TestCluster cluster = TestCluster.started(1, IMPATIENT)) {
      RaftLogNode node = cluster.node("n1");
      append(node.log(LOG), 3);
      CountDownLatch gate = new CountDownLatch(1);
      CountDownLatch reading = new CountDownLatch(1);
      cluster.stored("n1").gateReads(gate, reading::countDown);
      CompletableFuture<Void> export =
          CompletableFuture.runAsync(() -> export(node), task -> new Thread(task).start());
      try {
        reading.await();
        repeated(() -> node.log(LOG).trimBefore(3));

        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (int i = 0; i <= 1_000; i++) {
          calls.add(node.eraseTrimmed(LOG, 3));
        }

        assertThat(calls.stream().map(ElasticCluster::thrown))
            .hasOnlyElementsOfType(BackpressureException.class)
            .anyMatch(e -> e.getMessage().contains("an export or a backup still needs them"))
            .anyMatch(e -> e.getMessage().contains("1000 erasures are already waiting"));
      } finally {
        gate.countDown();
      }
      get(export);
      get(node.eraseTrimmed(LOG, 3));
    }
  }

  @Test
  void shouldNameTheStateMachineThatNeedsTheEntries() {
    try (TestCluster cluster = TestCluster.started(3, IMPATIENT)) {
      String leader = cluster.awaitLeader();
      String slow = cluster.other(leader);
      CompletableFuture<Void> gate = new CompletableFuture<>();
      CompletableFuture<Void> applying = new CompletableFuture<>();
      Runnable block =
          () -> {
            applying.complete(null);
            gate.join();
          };
      for (String id : cluster.members()) {
        var unused =
            cluster
                .node(id)
                .replicated(LOG, () -> new Stateless(id.equals(slow) ? block : () -> {}));
      }
      Replicated<?> stateMachine = cluster.node(leader).findReplicated(LOG).orElseThrow();
      long offset;
      try {
        get(stateMachine.submitUntilAnswered(bytes("first")));
        get(applying);
        get(stateMachine.submitUntilAnswered(bytes("second")));
        offset = repeated(stateMachine::snapshot);
        long next = repeated(stateMachine::snapshot);
        repeated(() -> cluster.log(leader).trimBefore(next));

        assertThat(thrown(cluster.node(slow).eraseTrimmed(LOG, offset)))
            .isInstanceOf(BackpressureException.class)
            .hasMessageContaining("the state machine still needs them");
      } finally {
        gate.complete(null);
      }
      soon(() -> thrown(cluster.node(slow).eraseTrimmed(LOG, offset)) == null);
    }
  }

  private record Stateless(Runnable onCommand) implements StateMachine {
    @Override
    public byte[] apply(LogRecord command) {
      onCommand.run();
      return new byte[0];
    }

    @Override
    public void save(DataOutputStream out) {}

    @Override
    public void load(DataInputStream in) {}
  }

  @Test
  void shouldRepairACorruptEntryThatStopsTheErasure() {
    try (TestCluster cluster = TestCluster.started(3)) {
      String leader = cluster.awaitLeader();
      append(cluster.log(leader), 3);
      ChaosLog stored = cluster.stored(leader);
      soon(() -> stored.entries().stream().mapToLong(StoredEntry::recordCount).sum() == 3);
      List<StoredEntry> intact = stored.entries();
      stored.allowRepairs();
      stored.flip(stored.lastIndex() - 1, 100);
      cluster.disk(leader).erasure =
          () -> CompletableFuture.failedFuture(StorageException.corrupted("bad entry", null));

      assertThat(thrown(cluster.node(leader).eraseDeletedLogs()))
          .isInstanceOf(StorageException.class)
          .hasMessageContainingAll("bad entry", "retry");

      soon(() -> stored.entries().containsAll(intact));
    }
  }

  @Test
  void shouldRepairTheEntryAtTheStartOffsetBeforeItNamesTheNextBoundary() {
    try (TestCluster cluster = TestCluster.started(3, TestCluster.CALM)) {
      String leader = cluster.awaitLeader();
      RaftLogNode node = cluster.node(leader);
      List<Message> batch = List.of(Message.of(bytes("a")), Message.of(bytes("b")));
      get(node.log(LOG).appendMessages("batch", 0, batch));
      ChaosLog stored = cluster.stored(leader);
      soon(() -> stored.entries().stream().mapToLong(StoredEntry::recordCount).sum() == 2);
      stored.allowRepairs();
      stored.flip(stored.lastIndex(), 100);
      get(node.log(LOG).trimBefore(1));

      assertThat(thrown(node.eraseTrimmed(LOG, 1)))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("the entry at offset 1 is unreadable");

      soon(() -> thrown(node.eraseTrimmed(LOG, 1)).getMessage().contains("trim before offset 2"));
    }
  }

  @Test
  void shouldDropALogThatWasDeletedWhileTheMemberWasDown() {
    try (ElasticCluster cluster = new ElasticCluster()) {
      cluster.bootstrap("n1", "n2", "n3");
      cluster.create("n1", "tenant");
      soon(() -> cluster.node("n3").findLog("tenant").isPresent());
      cluster.stop("n3");
      get(cluster.node("n1").deleteLog("tenant"));

      RaftLogNode returned = cluster.start("n3");
      get(returned.eraseDeletedLogs());

      assertThat(returned.findLog("tenant")).isEmpty();
    }
  }

  @Test
  void shouldNotConfirmOnARemovedMember() {
    try (ElasticCluster cluster = new ElasticCluster()) {
      cluster.bootstrap("n1", "n2", "n3");
      cluster.create("n1", "tenant");
      get(cluster.members("n1").remove("n3"));
      soon(() -> cluster.members("n3").isRemoved());
      get(cluster.node("n1").deleteLog("tenant"));
      cluster.stop("n3");

      assertThat(thrown(cluster.start("n3").eraseDeletedLogs()))
          .isInstanceOf(NodeClosedException.class);
    }
  }

  private void append(RaftLog log, int entries) {
    for (int i = 0; i < entries; i++) {
      long next = sequence++;
      repeated(() -> log.append("p", next, bytes("record")));
    }
  }

  private static void export(RaftLogNode node) {
    try {
      LogBackup.exportTo(node, LOG, OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long firstStoredOffset(TestCluster cluster, String id) {
    return cluster.stored(id).entries().get(0).firstOffset();
  }
}
