package io.raftlog.trials.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.Members;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.Replicated;
import io.raftlog.Subscription;
import io.raftlog.examples.shop.ShopMachine;
import io.raftlog.trials.FreePorts;
import io.raftlog.trials.Waiting;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Updates a cluster of the earlier build node by node under load, takes it back, and updates it
 * again. An updated cluster can grow.
 */
@EnabledIfSystemProperty(
    named = "earlier",
    matches = ".+",
    disabledReason = "-Dearlier=DIRECTORY does not name the jars of an earlier build")
class RollingUpdateIT {
  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path directory;
  private final ClassLoader present = getClass().getClassLoader();
  private final Map<String, String> addresses = FreePorts.addressesFor(IDS);
  private final Map<String, AutoCloseable> nodes = new TreeMap<>();

  @Test
  void shouldGoForwardAndBackAndTrimOnlyWhenAllAreUpdated() throws Exception {
    try (URLClassLoader earlier = earlierBuild()) {
      for (String id : IDS) {
        start(id, earlier, 0);
      }
      awaitLoad();
      // The leader goes last, and hands over: so each build leads the other one.
      for (ClassLoader build : List.of(present, earlier)) {
        for (String id : leaderLast()) {
          restart(id, build);
        }
      }
      restart("n1", present);
      restart("n2", present);
      if (leads("n3")) {
        restart("n3", earlier);
      }

      assertMachinesAndResultsWait(updated("n1"));
      CompletableFuture<Long> trim = updated("n1").log().trimBefore(1);

      assertThatThrownBy(() -> trim.get(500, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      restart("n3", present);
      assertThat(trim.get()).isEqualTo(1);
      IDS.forEach(id -> updated(id).stopLoad());
      IDS.forEach(id -> assertWhole(updated(id).log()));
    } finally {
      closeAll();
    }
  }

  @Test
  @Tag("long")
  void shouldGrowOnlyWhenAllAreUpdated() throws Exception {
    try (URLClassLoader earlier = earlierBuild()) {
      // given
      for (String id : IDS) {
        start(id, earlier, 0);
      }
      awaitLoad();
      String address = FreePorts.addressesFor(List.of("n4")).get("n4");
      restart("n1", present);
      restart("n2", present);
      Members members = updated("n1").node().members();
      // when, then
      assertThatThrownBy(() -> await(members.add("n4", address)))
          .hasCauseInstanceOf(IllegalStateException.class)
          .hasMessageContaining("n3");
      awaitLoad();
      // when
      restart("n3", present);
      RaftLogNode added =
          LoadedNode.start("n4", Map.of("n4", address, "n2", addresses.get("n2")), directory);
      nodes.put("n4", added);
      await(members.add("n4", address));
      awaitLoad();
      // then: three of four voters commit, so the new one counts
      IDS.forEach(id -> updated(id).stopLoad());
      nodes.get("n3").close();
      assertThat(await(added.log("log").trimBefore(1))).isEqualTo(1);
      assertWhole(added.log("log"));
    } finally {
      closeAll();
    }
  }

  private static <T> T await(CompletableFuture<T> future) throws Exception {
    return future.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private void closeAll() throws Exception {
    for (AutoCloseable node : nodes.values()) {
      node.close();
    }
  }

  private static void assertMachinesAndResultsWait(LoadedNode on) throws InterruptedException {
    try (Replicated<ShopMachine> machine = on.node().replicated("log", ShopMachine::new);
        Subscription reader = on.log().subscription("reader").join()) {
      assertThatThrownBy(() -> machine.submit(new byte[1]).get(300, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      assertThatThrownBy(() -> reader.commit(1, List.of(Message.of(new byte[1]))).join())
          .hasMessageContainingAll("waits for members", "n3");
      Waiting.until("readiness, so that the update goes on", LIMIT, on.node()::isReady);
    }
  }

  private void assertWhole(RaftLog log) {
    long end = IDS.stream().mapToLong(this::acknowledged).sum();
    ReadOptions all =
        ReadOptions.DEFAULT.withMaxRecords(1000).withConsistency(Consistency.LINEARIZABLE);
    Map<String, Long> next = new TreeMap<>();
    for (long offset = 1; offset < end; ) {
      ReadResult read = log.read(offset, all).join();
      assertThat(List.of(read.startOffset(), read.endOffset())).containsExactly(1L, end);
      for (LogRecord record : read.records()) {
        assertThat(next.put(record.producerId(), record.sequence() + 1))
            .isIn(null, record.sequence());
      }
      offset = read.nextOffset();
    }
    IDS.forEach(producer -> assertThat(next).containsEntry(producer, acknowledged(producer)));
  }

  private void start(String id, ClassLoader build, long sequence) throws Exception {
    Object node =
        build
            .loadClass(LoadedNode.class.getName())
            .getConstructors()[0]
            .newInstance(id, addresses, directory, sequence);
    nodes.put(id, (AutoCloseable) node);
  }

  private void restart(String id, ClassLoader build) throws Exception {
    nodes.get(id).close();
    start(id, build, acknowledged(id));
    awaitLoad();
  }

  private void awaitLoad() throws InterruptedException {
    for (String id : IDS) {
      long before = acknowledged(id);
      Waiting.until("appends on " + id, LIMIT, () -> acknowledged(id) > before + 5);
    }
  }

  private List<String> leaderLast() {
    return IDS.stream().sorted(Comparator.comparing(this::leads)).toList();
  }

  private boolean leads(String id) {
    return ((BooleanSupplier) nodes.get(id)).getAsBoolean();
  }

  private long acknowledged(String id) {
    return ((LongSupplier) nodes.get(id)).getAsLong();
  }

  private LoadedNode updated(String id) {
    return (LoadedNode) nodes.get(id);
  }

  /** Loads raftlog from the earlier jars, and shares all other libraries with this test. */
  private URLClassLoader earlierBuild() throws IOException {
    List<URL> urls = new ArrayList<>();
    try (Stream<Path> jars = Files.list(Path.of(System.getProperty("earlier")))) {
      for (Path jar : jars.toList()) {
        urls.add(jar.toUri().toURL());
      }
    }
    urls.add(LoadedNode.class.getProtectionDomain().getCodeSource().getLocation());
    ClassLoader libraries =
        new ClassLoader(null) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.startsWith("io.raftlog.")) {
              throw new ClassNotFoundException(name);
            }
            return present.loadClass(name);
          }
        };
    return new URLClassLoader(urls.toArray(URL[]::new), libraries);
  }
}
