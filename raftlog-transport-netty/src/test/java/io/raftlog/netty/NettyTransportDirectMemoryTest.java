package io.raftlog.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the transport in a process limited to 10 MiB of direct memory, as common buildpacks
 * configure it.
 */
@Tag("long")
final class NettyTransportDirectMemoryTest {
  private static final int FRAMES = 10;

  /**
   * The timeout for receiving all frames, which can take seconds in a cold JVM on a busy machine.
   */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /**
   * The direct memory that the test leaves free for other uses, such as Netty's system call
   * buffers.
   */
  private static final int LEFT_BYTES = 512 << 10;

  @ParameterizedTest
  @ValueSource(strings = {"plain", "tls"})
  void shouldCarryLargeFramesWhenTheApplicationHasUsedMostDirectMemory(String wire)
      throws Exception {
    // given
    ProcessBuilder child =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:MaxDirectMemorySize=10M",
            "-Xmx256m",
            NettyTransportDirectMemoryTest.class.getName(),
            wire);
    // Pass this JVM's compiler and other -XX options on to the child.
    child
        .command()
        .addAll(
            1,
            ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-XX:"))
                .toList());
    child.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    child.redirectErrorStream(true);

    // when
    Process process = child.start();
    String output = read(process);

    // then
    assertThat(process.waitFor()).as(output).isZero();
    assertThat(output).doesNotContain("] WARN "); // the JDK has warnings of its own
  }

  private static String read(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  /**
   * Runs in the child process, where three members concurrently send each other ten 1 MiB frames.
   */
  public static void main(String[] args) {
    TestAuthority authority = TestAuthority.named("authority");
    UnaryOperator<NettyTransport.Builder> wire =
        args[0].equals("tls") ? authority.member() : builder -> builder;
    try (TestCluster cluster =
        TestCluster.of(3, builder -> wire.apply(builder).timing(TestCluster.CALM))) {
      List<ByteBuffer> taken = takeDirectMemory();
      ByteBuffer body = Frames.random(1 << 20, 1);
      List<String> members = List.of("n1", "n2", "n3");
      for (int i = 0; i < FRAMES; i++) {
        for (String from : members) {
          members.stream()
              .filter(to -> !to.equals(from))
              .forEach(to -> cluster.node(from).send(to, Frames.bulk("entries", body)));
        }
      }
      for (String member : members) {
        RecordingListener listener = cluster.node(member).listener();
        await().atMost(TIMEOUT).until(() -> listener.received().size() == 2 * FRAMES);
        assertThat(listener.disconnected()).isEmpty();
      }
      assertThat(taken).isNotEmpty();
      System.out.println("connected to the end");
    }
    System.exit(0);
  }

  /**
   * Allocates nearly all remaining direct memory, so that no transport can allocate a second pool
   * chunk.
   */
  private static List<ByteBuffer> takeDirectMemory() {
    ByteBuffer left = ByteBuffer.allocateDirect(LEFT_BYTES);
    List<ByteBuffer> taken = new ArrayList<>();
    try {
      while (true) {
        taken.add(ByteBuffer.allocateDirect(64 << 10));
      }
    } catch (OutOfMemoryError all) {
      assertThat(left.capacity()).isEqualTo(LEFT_BYTES);
      return taken;
    }
  }
}
