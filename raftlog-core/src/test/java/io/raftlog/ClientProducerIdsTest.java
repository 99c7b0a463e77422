package io.raftlog;

import static io.raftlog.ServedCluster.LOG;
import static io.raftlog.ServedCluster.thrownBy;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.log.EntryTail;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients whose producer ids keep changing stay within their quota. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ClientProducerIdsTest {
  private static RaftLogClient client(ServedCluster cluster, String principal, int quota) {
    cluster.rights.put(
        principal,
        ClientRights.of(principal)
            .allow(ClientRights.Action.READ, LOG)
            .allow(ClientRights.Action.APPEND, LOG, principal + "-*")
            .withMaxProducers(quota));
    return cluster.client(principal, principal);
  }

  private static void appendAndClose(RaftLog log, String id) {
    try (Producer producer = get(log.producer(id))) {
      get(producer.append(bytes(id)));
    }
  }

  @Test
  void shouldEvictTheIdOfAResumingImportLast() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      RaftLog log = client(cluster, "shop", 3).log(LOG);
      assertThat(importOneLine(log, "shop-import")).isEqualTo(-1);

      for (int i = 0; i < 6; i++) {
        appendAndClose(log, "shop-pod-" + i);
      }
      assertThat(importOneLine(log, "shop-import")).isZero();

      for (int i = 0; i < 4; i++) {
        importOneLine(log, "shop-import-" + i);
      }
      assertThat(importOneLine(log, "shop-import")).isEqualTo(-1);
    }
  }

  /** Returns the last sequence number that the import has found. */
  private static long importOneLine(RaftLog log, String id) {
    try (Producer importer = get(log.producer(id))) {
      long last = importer.lastSequence();
      get(importer.append(bytes(id)));
      return last;
    }
  }

  @Test
  void shouldEvictOnlyTheOldestClosedIdsOfThePrincipal() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      RaftLog mail = client(cluster, "mail", 3).log(LOG);
      RaftLog shop = client(cluster, "shop", 3).log(LOG);
      appendAndClose(mail, "mail-0");
      Producer open = get(shop.producer("shop-open"));

      for (int i = 0; i < 5; i++) {
        appendAndClose(shop, "shop-" + i);
      }

      get(open.append(bytes("still registered")));
      assertThat(get(mail.producer("mail-0")).lastSequence()).isZero();
      assertThat(get(shop.producer("shop-3")).lastSequence()).isZero();
      assertThat(get(shop.producer("shop-0")).lastSequence()).isEqualTo(-1);
      assertThat(thrownBy(shop.producer("shop-5"))).isInstanceOf(AccessRefusedException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void shouldNeitherCountNorEvictIdsThatMatchAnotherPrincipalsMoreSpecificAcl(
      String member, @TempDir Path folder) throws IOException {
    Path rules =
        Files.writeString(
            folder.resolve("rules"),
            """
            principal mail
              token token-of-the-mail-team
              allow append orders mail-*
            principal shop
              token token-of-the-shop-team
              allow all *
              max-producers 2
            """);
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      Runnable restartEndpoints =
          () -> ServedCluster.MEMBERS.forEach(id -> cluster.serve(id, ClientAccess.ofFile(rules)));
      restartEndpoints.run();
      try (RaftLogClient mail = cluster.client("mail", "token-of-the-mail-team", "n1")) {
        appendAndClose(mail.log(LOG), "mail-0");
        appendAndClose(mail.log(LOG), "mail-1");
      }
      // After this restart, no endpoint has seen a connection from the mail principal.
      restartEndpoints.run();
      RaftLog shop = cluster.client("shop", "token-of-the-shop-team", member).log(LOG);

      for (int i = 0; i < 4; i++) {
        appendAndClose(shop, "shop-" + i);
      }

      assertThat(get(shop.producer("mail-0")).lastSequence()).isZero();
      assertThat(get(shop.producer("mail-1")).lastSequence()).isZero();
      assertThat(get(shop.producer("shop-2")).lastSequence()).isZero();
      assertThat(get(shop.producer("shop-0")).lastSequence()).isEqualTo(-1);
    }
  }

  @Test
  void shouldEvictNothingForACallThatWouldStillBeRejected() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      cluster.rights.put("any", ClientRights.of("any").allowAll("*").withMaxProducers(2));
      RaftLog log = cluster.client("any", "any").log(LOG);
      appendAndClose(log, "import");
      for (int i = 0; i < 3; i++) {
        get(cluster.node("n1").log(LOG).append("member-" + i, 0, bytes("x")));
      }
      // Restart the client endpoint, so that its quota check sees n1's new producer ids.
      cluster.serve("n2", token -> Optional.of(cluster.rights.get(token)));
      cluster.payloads("n2");
      RaftLog other = cluster.client("other", "any", "n2").log(LOG);

      assertThat(thrownBy(other.append("plain", 0, bytes("x"))))
          .isInstanceOf(AccessRefusedException.class);

      assertThat(get(log.producer("import")).lastSequence()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldFlushAndReleaseTheProducersOfAClosingClient(boolean closesProducer) {
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      for (int i = 0; i < 4; i++) {
        RaftLogClient pod = client(cluster, "shop", 1);
        Producer producer = get(pod.log(LOG).producer("shop-" + i));
        CompletableFuture<AppendResult> append = producer.append(bytes("x"));
        if (closesProducer) {
          producer.close();
        }
        pod.close();
        assertThat(get(append).offset()).isEqualTo(i);
        assertThat(producer.lastSequence()).isZero();
      }
    }
  }

  @Test
  void shouldExpireIdleProducerIdsEvenWhileTheQuotaRejectsEveryAppend() {
    LogOptions options =
        TestCluster.calm()
            .appendTimeout(Duration.ofSeconds(1))
            .producerExpiry(Duration.ofSeconds(2))
            .build();
    try (ServedCluster cluster = new ServedCluster(options)) {
      RaftLog log = client(cluster, "shop", 1).log(LOG);
      for (String id : new String[] {"shop-0", "shop-1"}) {
        await()
            .atMost(SOON)
            .until(
                () ->
                    get(log.append(id, 0, bytes("x")).handle((result, thrown) -> thrown == null)));
      }
    }
  }

  @Test
  void shouldRememberAnIdleIdUntilItsPrincipalNeedsTheQuota() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      RaftLog log = client(cluster, "shop", 2).log(LOG);
      get(log.append("shop-0", 0, bytes("x")));
      passDays(cluster, 30);
      get(log.append("shop-1", 0, bytes("x")));
      assertThat(get(log.append("shop-0", 0, bytes("x"))).outcome())
          .isEqualTo(AppendResult.Outcome.DUPLICATE);

      get(log.append("shop-2", 0, bytes("x")));

      assertThat(ServedCluster.thrownBy(log.append("shop-3", 0, bytes("x"))))
          .isInstanceOf(AccessRefusedException.class);
      assertThat(get(log.append("shop-1", 0, bytes("x"))).outcome())
          .isEqualTo(AppendResult.Outcome.DUPLICATE);
    }
  }

  @Test
  void shouldEvictTheLongIdleIdsOfMembersWhenTheyFillTheTable() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.calm().maxProducers(12).build())) {
      RaftLog member = cluster.node("n1").log(LOG);
      for (int i = 0; i < 10; i++) {
        get(member.append("member-" + i, 0, bytes("x")));
      }
      passDays(cluster, 8);
      RaftLog log = client(cluster, "shop", 25).log(LOG);

      for (int i = 0; i < 5; i++) {
        get(log.append("shop-" + i, 0, bytes("x")));
      }

      assertThat(get(member.append("member-9", 0, bytes("x"))).outcome())
          .isEqualTo(AppendResult.Outcome.DUPLICATE);
    }
  }

  /** Advances the log time, which no wall clock affects. */
  private static void passDays(ServedCluster cluster, int days) {
    for (String id : ServedCluster.MEMBERS) {
      Replica replica =
          ((ReplicaBackend) ((NodeLog) cluster.node(id).log(LOG)).backend()).replica();
      get(
          CompletableFuture.runAsync(
              () -> advance(replica, Duration.ofDays(days)), replica.tasks()::execute));
    }
  }

  private static void advance(Replica replica, Duration time) {
    try {
      Field tail = Replica.class.getDeclaredField("tail");
      Field offset = EntryTail.class.getDeclaredField("logTimeMinusMonotonic");
      tail.setAccessible(true);
      offset.setAccessible(true);
      offset.setLong(tail.get(replica), offset.getLong(tail.get(replica)) + time.toNanos());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {80, 100})
  void shouldAdmitAFirstProducerWhenMembersHaveFilledTheTable(int ids) {
    try (ServedCluster cluster = new ServedCluster(TestCluster.calm().maxProducers(100).build())) {
      RaftLog member = cluster.node("n1").log(LOG);
      get(
          CompletableFuture.allOf(
              IntStream.range(0, ids)
                  .mapToObj(i -> member.append("member-" + i, 0, bytes("x")))
                  .toArray(CompletableFuture[]::new)));

      appendAndClose(client(cluster, "shop", 25).log(LOG), "shop-0");
      cluster.rights.put("any", ClientRights.of("any").allowAll("*").withMaxProducers(25));
      appendAndClose(cluster.client("any", "any").log(LOG), "any-0");
    }
  }

  @Test
  void shouldAdmitAProducerWhenAnotherPrincipalsClosedProducersFillTheSharedQuota() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.calm().maxProducers(12).build())) {
      RaftLog shop = client(cluster, "shop", 25).log(LOG);
      for (int i = 0; i < 9; i++) {
        appendAndClose(shop, "shop-" + i);
      }

      appendAndClose(client(cluster, "mail", 25).log(LOG), "mail-0");

      assertThat(get(shop.producer("shop-0")).lastSequence()).isZero();
    }
  }

  @Test
  void shouldAdmitABurstOfProducersAtTheQuota() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      RaftLog log = client(cluster, "shop", 30).log(LOG);
      for (int i = 0; i < 30; i++) {
        appendAndClose(log, "shop-old-" + i);
      }

      get(
          CompletableFuture.allOf(
              IntStream.range(0, 28)
                  .mapToObj(i -> log.producer("shop-new-" + i))
                  .toArray(CompletableFuture[]::new)));
    }
  }
}
