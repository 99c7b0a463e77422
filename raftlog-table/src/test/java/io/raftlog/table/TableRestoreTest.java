package io.raftlog.table;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ClientAccess;
import io.raftlog.ClientRights;
import io.raftlog.ClusterBackup;
import io.raftlog.LogBackup;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.junit.TestCluster;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restored table never repeats a version or a fencing token, and no other log needs level 16. */
@Tag("slow")
class TableRestoreTest {
  private static final String LOG = "shared";
  private static final String TOKEN = "0123456789abcdef";
  private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final LogOptions OPTIONS = TestCluster.quickOptions().build();

  /** What the table's log contains when it is backed up. */
  enum Content {
    NOTHING,
    COMMANDS,
    ONLY_A_SNAPSHOT
  }

  /** A state machine that is no table. */
  private static final class Counter implements StateMachine {
    private long count;

    @Override
    public byte[] apply(LogRecord command) {
      count++;
      return new byte[0];
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(count);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      count = in.readLong();
    }
  }

  private final Map<String, MemoryStorage> disks = new HashMap<>();
  private final Map<String, RaftLogNode> nodes = new HashMap<>();
  private MemoryNetwork network = new MemoryNetwork();
  private int backups;
  @TempDir Path directory;

  @AfterEach
  void stop() {
    nodes.values().forEach(RaftLogNode::close);
    nodes.clear();
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(SOON.toSeconds(), SECONDS);
  }

  private RaftLogNode open(String id) {
    MemoryStorage disk = disks.computeIfAbsent(id, none -> new MemoryStorage());
    RaftLogNode.Builder builder = RaftLogNode.builder(id).cluster("shop").log(LOG, OPTIONS);
    MEMBERS.forEach(member -> builder.member(member, member));
    nodes.put(id, builder.transport(network.transport()).storage(disk.reopened()).start());
    return nodes.get(id);
  }

  private void start() throws Exception {
    network = new MemoryNetwork();
    MEMBERS.forEach(this::open);
    for (RaftLogNode node : nodes.values()) {
      node.awaitReady(SOON);
    }
  }

  private Table startTable() throws Exception {
    start();
    nodes.values().forEach(node -> Table.host(node, LOG));
    Table table = Table.of(nodes.get("n1"), LOG);
    get(table.usedBytes());
    return table;
  }

  private Path backUp() throws IOException {
    Path file = directory.resolve(backups++ + ".zip");
    ClusterBackup.export(nodes.get("n1"), file);
    return file;
  }

  private void restore(Path file) throws IOException {
    stop();
    for (String id : MEMBERS) {
      MemoryStorage disk = new MemoryStorage();
      ClusterBackup.restore(disk, "shop", id, file);
      ClusterBackup.restore(disk.reopened(), "shop", id, file); // A repetition changes nothing.
      disks.put(id, disk);
    }
  }

  private static long put(Table table, String key) throws Exception {
    return get(table.put(key, "value")).entry().version();
  }

  private static long nextToken(Table table, String name) throws Exception {
    CompletableFuture<Long> token = new CompletableFuture<>();
    Election election = table.elect(name, term -> token.complete(term.token()));
    try {
      return get(token);
    } finally {
      election.close();
    }
  }

  private void assertVersionOnAllMembers(String key, long version) throws Exception {
    for (RaftLogNode node : nodes.values()) {
      assertThat(get(Table.of(node, LOG).get(key)).version())
          .as("%s", node.id())
          .isEqualTo(version);
    }
  }

  private void snapshotAndTrim(Replicated<?> machine) throws Exception {
    get(nodes.get("n1").log(LOG).trimBefore(get(machine.snapshot())));
  }

  @ParameterizedTest
  @EnumSource(Content.class)
  void shouldNotRepeatAVersionOrTokenEvenIfOneBackupIsRestoredTwice(Content content)
      throws Exception {
    Table table = startTable();
    long kept = content == Content.NOTHING ? 0 : put(table, "kept");
    if (content == Content.ONLY_A_SNAPSHOT) {
      snapshotAndTrim(nodes.get("n1").findReplicated(LOG).orElseThrow());
    }
    Path file = backUp();
    put(table, "key");
    long highest = nextToken(table, "job");
    assertThat(nodes.get("n1").usedFeatureLevel(LOG)).hasValue(13);

    for (int restores = 0; restores < 2; restores++) {
      restore(file);
      table = startTable();

      long version = put(table, "key");
      assertThat(version).isGreaterThan(highest);
      highest = nextToken(table, "job");
      assertThat(highest).isGreaterThan(version);
      assertVersionOnAllMembers("key", version);
      assertVersionOnAllMembers("kept", kept);
      assertThat(nodes.get("n2").usedFeatureLevel(LOG)).hasValue(16);
    }
  }

  @Test
  void shouldKeepVersionsThroughASecondBackupARestartAndAWipedDisk() throws Exception {
    long first = put(startTable(), "first");
    restore(backUp());
    Table table = startTable();
    long second = put(table, "second");
    second = get(table.putIf("second", second, "conditional")).entry().version();
    restore(backUp());
    long third = put(startTable(), "third");

    stop();
    disks.remove("n3");
    startTable();

    assertVersionOnAllMembers("first", first);
    assertVersionOnAllMembers("second", second);
    assertThat(get(Table.of(nodes.get("n3"), LOG).get("second")).text()).isEqualTo("conditional");
    assertVersionOnAllMembers("third", third);
  }

  @Test
  void shouldRejectAClientsLostVersionAfterAnImport() throws Exception {
    Table table = startTable();
    put(table, "key");
    Path file = directory.resolve("export");
    LogBackup.export(nodes.get("n1"), LOG, file);
    long lost = put(table, "key");
    long lostToken = nextToken(table, "job");
    stop();
    for (String id : MEMBERS) {
      disks.put(id, new MemoryStorage());
      LogBackup.importInto(disks.get(id), "shop", id, file);
    }
    startTable();
    ClientAccess access = ClientAccess.ofToken(TOKEN, ClientRights.of("service").allowAll("*"));
    nodes.get("n2").serveClients(network.listen(), access);

    try (RaftLogClient client =
        RaftLogClient.builder()
            .cluster("shop")
            .token(TOKEN)
            .transport(network.dial("n2"))
            .start()) {
      client.awaitReady(SOON);
      Table remote = Table.of(client, LOG);
      long version = put(remote, "key");

      assertThat(version).isGreaterThan(lostToken);
      assertThat(get(remote.putIf("key", lost, "stale")).isApplied()).isFalse();
      assertThat(get(remote.putIf("key", version, "current")).isApplied()).isTrue();
      assertThat(nextToken(remote, "job")).isGreaterThan(lostToken);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldGiveNoVersionBasesToAnotherStateMachine(boolean hasSnapshot) throws Exception {
    start();
    Replicated<Counter> counter = nodes.get("n1").replicated(LOG, Counter::new);
    List.of("n2", "n3").forEach(id -> nodes.get(id).replicated(LOG, Counter::new));
    get(counter.submit("request", new byte[] {1, 0, 1}));
    if (hasSnapshot) {
      snapshotAndTrim(counter);
    }

    restore(backUp());

    assertThat(open("n1").usedFeatureLevel(LOG)).hasValue(13);
  }
}
