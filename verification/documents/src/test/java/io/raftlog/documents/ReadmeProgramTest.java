package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.harness.JavaProcess;
import io.raftlog.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the code in README.md and the first program in docs/use/install.md. */
@Tag("slow")
class ReadmeProgramTest {
  private static final Path PROJECT = Path.of("..", "..");

  /** Runs README's lines as three instances, until their group has handled all three orders. */
  private static final String INSTANCES =
      """
      import io.raftlog.*;
      import io.raftlog.netty.NettyTransport;
      import io.raftlog.rocksdb.RocksDbStorage;
      import java.nio.file.Path;
      import java.time.Duration;
      import java.util.List;
      import java.util.concurrent.*;

      public class Hello {
        static final CountDownLatch HANDLED = new CountDownLatch(3);

        static void bill(String order) {
          if (order.equals("3 teas")) HANDLED.countDown();
        }

        static RaftLogNode instance(String id) throws Exception {
          README
          return node;
        }

        public static void main(String[] args) throws Exception {
          ExecutorService threads = Executors.newCachedThreadPool();
          List<Future<RaftLogNode>> nodes = threads.invokeAll(List.of(
              () -> instance("n1"), () -> instance("n2"), () -> instance("n3")));
          threads.shutdown();
          for (Future<RaftLogNode> node : nodes) node.get();
          HANDLED.await();
          ReadOptions all = ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE);
          for (LogRecord record : nodes.get(0).get().log("orders").read(0, all).join().records()) {
            System.out.println(record.producerId());
          }
          for (Future<RaftLogNode> node : nodes) node.get().close();
        }
      }
      """;

  @Test
  void shouldHandleTheOrdersOfAllInstances(@TempDir Path directory) throws Exception {
    // given
    String lines = DocumentedCodeTest.blocks(PROJECT.resolve("README.md")).get(0);
    write(directory, INSTANCES.replace("README", lines), "host1:7400", "host2:7400", "host3:7400");

    // when, then
    assertThat(runHello(directory))
        .containsExactlyInAnyOrder("checkout-n1", "checkout-n2", "checkout-n3");
  }

  @Test
  void shouldRunTheFirstProgramTwice(@TempDir Path directory) throws Exception {
    // given
    String program = DocumentedCodeTest.blocks(PROJECT.resolve("docs/use/install.md")).get(0);
    write(directory, program, "127.0.0.1:7401", "127.0.0.1:7402", "127.0.0.1:7403");

    // when, then
    assertThat(runHello(directory)).containsExactly("0: order 0");
    assertThat(runHello(directory)).containsExactly("0: order 0", "1: order 1");
  }

  /** Writes Hello.java, with free ports on loopback in place of the addresses. */
  private static void write(Path directory, String program, String... addresses) throws Exception {
    String local = program;
    for (String address : addresses) {
      assertThat(program).contains(address);
      local = local.replace(address, "127.0.0.1:" + FreePorts.next());
    }
    Files.writeString(directory.resolve("Hello.java"), local);
  }

  private static List<String> runHello(Path directory) throws Exception {
    Path output = directory.resolve("output.txt");
    Path errors = directory.resolve("errors.txt");
    Process process =
        JavaProcess.QUICK
            .running("Hello.java", List.of())
            .directory(directory.toFile())
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile())
            .start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("ended in time").isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(process.exitValue()).as(Files.readString(errors)).isZero();
    return Files.readAllLines(output);
  }
}
