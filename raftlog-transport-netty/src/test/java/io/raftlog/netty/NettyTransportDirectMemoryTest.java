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

/** In a process that may have 10 MiB of direct memory, as common buildpacks configure a service. */
@Tag("long")
final class NettyTransportDirectMemoryTest {
  private static final int FRAMES = 10;

  /** A process that has just begun, on a busy machine, takes seconds for them. */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** What the application leaves to others, such as Netty's tables for its system calls. */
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
    // The same compiler options as this JVM has.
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

  /** Three members send each other ten frames of a megabyte at once. */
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
        await().atMost(PATIENCE).until(() -> listener.received().size() == 2 * FRAMES);
        assertThat(listener.disconnected()).isEmpty();
      }
      assertThat(taken).isNotEmpty();
      System.out.println("connected to the end");
    }
    System.exit(0);
  }

  /** A second chunk for a transport is more than what is left. */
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
