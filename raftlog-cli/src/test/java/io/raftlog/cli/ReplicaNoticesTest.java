package io.raftlog.cli;

import static io.raftlog.cli.OrdersNodeTest.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.internal.shared.ReplicaNotice;
import io.raftlog.internal.shared.ReplicaReport;
import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StorageListener;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests that every member reports any member's unreadable entries, and the progress of its copies
 * and key indexes.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class ReplicaNoticesTest {
  private static final long BAD_ENTRY = 10;
  @RegisterExtension final TestCluster cluster = new TestCluster();
  private final StorageException corruption = StorageException.corrupted("bad checksum", null);
  private final List<Member> members = new ArrayList<>();
  private final CompletableFuture<Void> testEnded = new CompletableFuture<>();

  /** Runs whenever a member adds rows to its key index. */
  private volatile Runnable onIndexing = () -> {};

  /** Runs whenever a member reads a stored entry. */
  private volatile Runnable onRead = () -> {};

  @BeforeEach
  void start() {
    List.of("n1", "n2", "n3").forEach(id -> members.add(new Member(id)));
    until(() -> members.stream().allMatch(member -> member.node.isReady()));
  }

  @AfterEach
  void close() {
    testEnded.complete(null);
    members.forEach(Member::close);
  }

  @Test
  void shouldReportAnEntryThatAllMembersHaveLostUntilItIsRepaired(@TempDir Path folder)
      throws Exception {
    appendLargeEntries(20);
    members.forEach(member -> member.readFailure = corruption);

    assertThat(members.get(0).shell.fails(Exit.UNAVAILABLE, "backup", folder.resolve("backup")))
        .contains(
            "`raftlog status`",
            "entry 10 is corrupted on node n1",
            "`raftlog trim orders --before");
    until(() -> members.stream().allMatch(member -> member.has(ReplicaNotice.Kind.UNREADABLE)));
    for (Member member : members) {
      assertThat(member.shell.fails(Exit.PROBLEM_FOUND, "status"))
          .containsOnlyOnce("PROBLEM: n1 has unreadable records")
          .containsPattern("PROBLEM: n3 has unreadable records.*raftlog trim orders");
      member.shell.ok("status --wait 30s");
    }

    members.get(2).readFailure = null;
    until(() -> members.stream().noneMatch(member -> member.has(ReplicaNotice.Kind.UNREADABLE)));
    assertThat(NodeInternals.of(members.get(0).node).replica("orders").repairs()).isEqualTo(1);
  }

  @Test
  void shouldForgetALostEntryThatIsTrimmed(@TempDir Path folder) throws Exception {
    appendLargeEntries(20);
    members.forEach(member -> member.readFailure = corruption);
    Shell shell = members.get(0).shell;
    String failure = shell.fails(Exit.UNAVAILABLE, "export orders", folder.resolve("export"));

    shell.ok(failure.replaceAll("(?s).*`raftlog (trim [^`]*)`.*", "$1 --yes"));

    until(() -> members.stream().noneMatch(member -> member.has(ReplicaNotice.Kind.UNREADABLE)));
    shell.ok("backup", folder.resolve("backup"));
  }

  @Test
  void shouldReportAReadErrorUntilTheEntryCanBeReadAgain(@TempDir Path folder) throws Exception {
    appendLargeEntries(20);
    Member broken = members.get(0);
    broken.readFailure = new StorageException("Input/output error", null);

    broken.shell.fails(Exit.UNAVAILABLE, "backup", folder.resolve("backup"));

    assertThat(members.get(1).shell.ok("status --wait 30s"))
        .containsPattern("PROBLEM: n1 has unreadable records.*Input/output error.*disk");
    broken.readFailure = null;
    until(() -> !broken.has(ReplicaNotice.Kind.UNREADABLE));
  }

  @Test
  void shouldShowTheProgressOfABackup(@TempDir Path folder) throws Exception {
    appendLargeEntries(20);
    onRead = () -> delay(150);

    assertThat(members.get(0).shell.fails(Exit.OK, "backup", folder.resolve("backup")))
        .containsPattern("downloaded .*iB");
  }

  @Test
  void shouldShowTheProgressOfACopy() throws Exception {
    appendLargeEntries(300);
    onRead = () -> delay(500);
    Member wiped = wipeThirdMember();
    until(() -> wiped.has(ReplicaNotice.Kind.COPYING));

    assertShowsProgress(wiped, "entries left to copy");

    onRead = () -> {};
    assertThat(wiped.shell.ok("status --wait 1m")).doesNotContain("left to copy");
  }

  @Test
  void shouldNotBeReadyWhileTheKeyIndexIsFarBehindAndAdvancing() throws Exception {
    appendEvents(200);
    onIndexing = () -> delay(1_000);
    Member wiped = wipeThirdMember();
    until(() -> wiped.node.log("orders").status().isReady());

    assertThat(wiped.node.isReady()).isFalse();
    assertShowsProgress(wiped, "records left to index");

    onIndexing = () -> {};
    until(wiped.node::isReady);
    assertThat(ReplicaReport.of(wiped.node, "orders").keyIndex().orElseThrow().problem()).isEmpty();
  }

  @Test
  void shouldBecomeReadyIfTheKeyIndexHangs() throws Exception {
    appendEvents(100);
    onIndexing = testEnded::join;
    Member wiped = wipeThirdMember();

    wiped.node.awaitReady(Duration.ofMinutes(1));

    assertThat(ReplicaReport.of(wiped.node, "orders").keyIndex().orElseThrow().problem())
        .isPresent();
  }

  @Test
  void shouldStayReadyWhenAnImportOutrunsTheKeyIndex() throws Exception {
    onIndexing = () -> delay(1_000);

    appendEvents(200);

    until(
        () ->
            members.stream()
                .allMatch(
                    member -> member.node.isReady() && member.has(ReplicaNotice.Kind.INDEXING)));
  }

  private void assertShowsProgress(Member busy, String work) {
    String progress = "has [0-9]+ " + work + " .[0-9]+% done, at offset [0-9]+.";
    assertThatThrownBy(() -> busy.node.awaitReady(Duration.ofMillis(1)))
        .hasMessageFindingMatch(progress);
    assertThat(members.get(0).shell.fails(Exit.PROBLEM_FOUND, "status --wait 5s"))
        .containsPattern("WAITING: n3 " + progress)
        .containsPattern(
            "waiting: .*n3 " + progress + " .orders., [0-9]+ records/s, about .* left");
  }

  private Member wipeThirdMember() {
    members.remove(2).close();
    members.add(new Member("n3"));
    return members.get(2);
  }

  @Test
  void shouldRejectARetentionForADecidersLog() throws Exception {
    Shell shell = members.get(0).shell;
    members
        .get(1)
        .node
        .decider("orders", () -> 0, (count, event) -> count + 1)
        .decide("id", "key", "open", count -> List.of(Message.ofText("opened")));

    for (String options : List.of("--keep-for 7d", "--max-size 1GiB", "--keep-for 7d --yes")) {
      assertThat(shell.fails(Exit.FAILED, "retention orders " + options))
          .contains("stores a decider's events");
    }
    assertThat(shell.ok("retention orders")).contains("forever");
  }

  private void appendLargeEntries(int count) throws Exception {
    byte[] payload = new byte[256 << 10];
    new Random(1).nextBytes(payload);
    append(count, List.of(Message.of(payload)));
  }

  private void appendEvents(int thousands) throws Exception {
    append(thousands, Collections.nCopies(1_000, Message.ofText("1").withTextKey("k")));
  }

  private void append(int count, List<Message> entry) throws Exception {
    try (Producer producer = members.get(0).node.log("orders").producer("p").join()) {
      for (int i = 0; i < count; i++) {
        producer.sendMessages(entry).join();
      }
    }
  }

  /** Imitates a slow disk. */
  private static void delay(long millis) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private final class Member {
    final RaftLogNode node;
    final Shell shell = new Shell();
    private final AdminServer server;

    /** What a read of {@link #BAD_ENTRY} throws, until the entry is repaired. */
    volatile @Nullable StorageException readFailure;

    Member(String id) {
      node =
          cluster
              .builder(id, "n1", "n2", "n3")
              .storage(faultyStorage())
              .log("orders", Shell.QUICK)
              .indexKeys("orders")
              .start();
      server = cluster.serve(node);
      shell.connectTo(server);
    }

    boolean has(ReplicaNotice.Kind kind) {
      return NodeInternals.of(node).notices().stream().anyMatch(notice -> notice.kind() == kind);
    }

    private NodeStorage faultyStorage() {
      return new TestStorage() {
        @Override
        public LogStorage openLog(String logId, StorageListener listener) {
          return faultyLog(super.openLog(logId, listener));
        }

        @Override
        public Optional<KeyIndex> openKeyIndex(String logId, UUID formation) {
          return super.openKeyIndex(logId, formation)
              .map(index -> new WatchedIndex(index, () -> onIndexing.run()));
        }
      };
    }

    private LogStorage faultyLog(LogStorage memory) {
      return new ForwardingLog(memory) {
        @Override
        public List<ByteBuffer> read(long fromIndex, int maxBytes) {
          List<ByteBuffer> entries = super.read(fromIndex, maxBytes);
          onRead.run();
          StorageException failure = readFailure;
          if (failure != null && fromIndex == BAD_ENTRY) {
            throw failure;
          }
          return entries.subList(0, 1);
        }

        @Override
        public boolean canRepair() {
          return true;
        }

        @Override
        public void repair(long fromIndex, List<ByteBuffer> entries) {
          readFailure = null;
        }
      };
    }

    void close() {
      server.close();
      node.close();
    }
  }

  private record WatchedIndex(KeyIndex index, Runnable onAdd) implements KeyIndex {
    @Override
    public void add(List<Row> rows, long endOffset, long endChecksum) {
      index.add(rows, endOffset, endChecksum);
      onAdd.run();
    }

    @Override
    public long startOffset() {
      return index.startOffset();
    }

    @Override
    public long endOffset() {
      return index.endOffset();
    }

    @Override
    public long endChecksum() {
      return index.endChecksum();
    }

    @Override
    public long last(byte[] label, long toOffset) {
      return index.last(label, toOffset);
    }

    @Override
    public long[] list(byte[] label, long fromOffset, long toOffset, int max) {
      return index.list(label, fromOffset, toOffset, max);
    }

    @Override
    public boolean trim(long startOffset) {
      return index.trim(startOffset);
    }
  }
}
