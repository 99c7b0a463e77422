package io.raftlog.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.raftlog.BackpressureException;
import io.raftlog.ConsumerFeed;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.junit.TestCluster;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TableTest {
  private final TestCluster cluster = TestCluster.builder().log("shared").log("orders").start();
  private Table member;
  private Table client;

  @BeforeEach
  void host() {
    cluster.onStart(node -> Table.host(node, "shared"));
    member = Table.of(cluster.followers().get(0), "shared");
    client = Table.of(cluster.addClient(), "shared");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldCompareAndSetWithoutEverRepeatingAVersion() {
    Table.Entry first = member.putIf("é", 0, "ann").join().entry();

    Table.Result conflict = client.putIf("é", 0, "bob").join();
    assertThat(conflict.isApplied()).isFalse();
    assertThat(conflict.entry()).isEqualTo(first).extracting(Table.Entry::text).isEqualTo("ann");
    assertThat(client.removeIf("é", first.version() + 1).join().isApplied()).isFalse();

    assertThat(client.removeIf("é", first.version()).join().isApplied()).isTrue();
    assertThat(member.get("é").join().isPresent()).isFalse();
    assertThat(member.put("é", "").join().entry().version()).isGreaterThan(first.version());
  }

  @Test
  void shouldReturnTheFirstOutcomeToARetryOnAnotherInstance() {
    Table.Result first = member.putIf("request", "key", 0, new byte[] {1}).join();
    cluster.kill(cluster.leader());

    Table.Result retry = client.putIf("request", "key", 0, new byte[] {1}).join();

    assertThat(retry.isApplied()).isTrue();
    assertThat(retry.entry()).isEqualTo(first.entry());
  }

  @Test
  void shouldCommitARecordOnlyWhenItsHandlersChangeIsApplied() {
    RaftLog orders = cluster.log("orders");
    member.setMaxBytes(1).join();
    orders.appendMessages("shop", 0, Collections.nCopies(10, Message.ofText("order"))).join();

    ConsumerFeed feed =
        orders.consume(
            "count",
            order -> {
              Table.Entry count = client.get("count").join();
              var unused = client.put("count", count.isPresent() ? count.text() + "|" : "|");
            });
    cluster.await(() -> feed.status().problem().contains("the table is full"));
    member.setMaxBytes(1 << 20).join();

    cluster.await(feed.caughtUp());
    assertThat(member.get("count").join().text()).isEqualTo("|".repeat(10));
  }

  @Test
  void shouldLimitAPageByEntriesAndByBytes() {
    List<CompletableFuture<?>> puts = new ArrayList<>();
    for (int i = 1_000; i <= 2_000; i++) {
      puts.add(member.put("a/" + i, ""));
    }
    for (int i = 0; i < 16; i++) {
      puts.add(member.put("b/" + i, new byte[64 << 10]));
    }
    puts.forEach(CompletableFuture::join);

    Table.Page first = client.list("a/").join();
    Table.Page last = client.list("a/", "a/1999").join();

    assertThat(first.entries()).hasSize(1_000);
    assertThat(first.hasMore()).isTrue();
    assertThat(last.entries()).extracting(Table.Entry::key).containsExactly("a/2000");
    assertThat(last.hasMore()).isFalse();
    assertThat(client.list("b/", "a").join().entries()).hasSize(15);
  }

  @Test
  void shouldRejectInvalidInputAndChangeNothing() {
    assertThatThrownBy(() -> member.put("é".repeat(128), "").join())
        .hasMessage("the key must have at most 255 bytes, but has 256");
    assertThatThrownBy(() -> member.put("k", new byte[65_537]).join())
        .hasMessageContaining("at most 65536 bytes");
    assertThatThrownBy(() -> member.put("\uD800", "").join()).hasMessageContaining("surrogate");
    assertThatThrownBy(() -> member.putIf("k", -1, "").join()).hasMessageContaining("negative");
    assertThatThrownBy(() -> cluster.log().append("p", 0, new byte[] {1, 9}).join())
        .hasMessageContaining("the command cannot be decoded");

    assertThat(client.usedBytes().join()).isZero();
  }

  @Test
  void shouldRejectOversizedInputWithoutCopyingIt() {
    byte[] bytes = new byte[8 << 20];
    String text = "x".repeat(bytes.length);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    assertThatThrownBy(() -> member.put("k", bytes).join()).hasMessageContaining("at most");
    assertThatThrownBy(() -> member.put("k", text).join()).hasMessageContaining("at most");
    assertThatThrownBy(() -> member.get(text).join()).hasMessageContaining("at most");

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(bytes.length);
  }

  @Test
  void shouldKeepRemovalsAndExistingElectionsWorkingInAFullTable() {
    LeaderTask idle = term -> new CountDownLatch(1).await();
    member.put("job", "value").join();
    try (Election first = member.elect("job", idle)) {
      cluster.await(first::isLeader);
    }
    member.setMaxBytes(1).join();

    assertThatThrownBy(() -> client.put("job", "longer").join())
        .hasCauseInstanceOf(BackpressureException.class)
        .hasMessageContaining("setMaxBytes");
    assertThat(client.get("job").join().text()).isEqualTo("value");
    try (Election old = client.elect("job", idle);
        Election added = client.elect("new", idle)) {
      cluster.await(old::isLeader);
      cluster.await(() -> added.problem().orElse("").contains("the table is full"));
      client.remove("job").join();
      assertThat(client.list("").join().entries()).isEmpty();
      assertThat(client.usedBytes().join()).isEqualTo(1024);
    }
  }
}
