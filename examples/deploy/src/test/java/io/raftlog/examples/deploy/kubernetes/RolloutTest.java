package io.raftlog.examples.deploy.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the unchanged {@code kubernetes.yaml} under a real control plane. The property {@code
 * kubernetes} names the folder of the control plane's programs. The output of all processes is in
 * {@code target/kubernetes-*}. No other program may listen on all interfaces at the manifest's
 * ports.
 */
@EnabledIfSystemProperty(
    named = "kubernetes",
    matches = ".+",
    disabledReason = "only `.ci/run kubernetes` runs it")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class RolloutTest {
  /**
   * Far below the manifest's {@code CLOSE_WAIT}, so a member that waits needlessly fails a test.
   */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  @TempDir static Path directory;
  private static Processes processes;
  private static ControlPlane plane;
  private static Kubelet kubelet;

  @BeforeAll
  static void install() throws Exception {
    processes =
        new Processes(directory, Files.createTempDirectory(Path.of("target"), "kubernetes-"));
    plane = new ControlPlane(Path.of(System.getProperty("kubernetes")), directory, processes);
    kubelet = new Kubelet(plane, new Containers(directory, processes, plane));
    Files.copy(Path.of("kubernetes.yaml"), directory.resolve("kubernetes.yaml"));
    String script = Path.of("secrets.sh").toAbsolutePath().toString();
    processes.run(List.of(script, "secrets", "*.orders-nodes", "orders-nodes"));
    plane.kubectl("label namespace default pod-security.kubernetes.io/enforce=restricted");
    plane.kubectl("create secret generic orders --from-file=secrets/node");
    plane.kubectl("create secret generic orders-client --from-file=secrets/client");
    plane.kubectl("apply --validate=strict -f kubernetes.yaml");
  }

  @BeforeEach
  void startAllPods() throws Exception {
    kubelet.keepPending(Set.of());
    awaitRollout();
  }

  @AfterAll
  static void stop() {
    try {
      if (kubelet != null) {
        kubelet.close();
      }
    } finally {
      processes.close();
    }
  }

  @Test
  void shouldFailNoRequestDuringAnUpdateWithAPodDown() throws Exception {
    try (Load load = new Load(kubelet)) {
      // given
      kubelet.keepPending(Set.of("orders-0"));
      plane.kubectl("delete pod orders-0");

      // when
      plane.kubectl("set image statefulset/orders orders=orders:2");
      awaitMember(pod -> pod.name().equals("orders-2") && pod.state() == Pod.State.STOPPING);
      load.awaitMoreOrders(100);

      // then: orders-2 stays until orders-0 is back
      assertThat(members())
          .extracting(Pod::state)
          .containsExactlyInAnyOrder(Pod.State.READY, Pod.State.STOPPING);
      kubelet.keepPending(Set.of());
      awaitRollout();
      assertThat(members()).extracting(Pod::image).containsOnly("orders:2");
      load.stopAndCheckLog();
      assertThat(load.failures()).isEmpty();
    }
  }

  @Test
  void shouldFailNoRequestWhileABadReleaseIsUndone() throws Exception {
    try (Load load = new Load(kubelet)) {
      // given
      List<Pod> others = members().stream().filter(pod -> !pod.name().equals("orders-2")).toList();
      plane.kubectl("set image statefulset/orders orders=" + Containers.BROKEN_IMAGE);
      awaitMember(
          pod -> pod.image().equals(Containers.BROKEN_IMAGE) && pod.state() == Pod.State.EXITED);
      load.awaitMoreOrders(20);

      // when
      plane.kubectl("rollout undo statefulset/orders");
      awaitRollout();

      // then: only orders-2 was ever replaced
      assertThat(members()).containsAll(others);
      load.stopAndCheckLog();
      assertThat(load.failures()).isEmpty();
    }
  }

  @Test
  void shouldKeepAllOrdersWhenScaledToZeroAndBack() throws Exception {
    try (Load load = new Load(kubelet)) {
      load.awaitMoreOrders(20);

      plane.kubectl("scale statefulset/orders --replicas=0");
      awaitAsserted(() -> assertThat(members()).isEmpty());
      plane.kubectl("scale statefulset/orders --replicas=3");
      awaitRollout();

      load.stopAndCheckLog();
    }
  }

  private static List<Pod> members() {
    return kubelet.pods().stream().filter(pod -> pod.name().matches("orders-\\d+")).toList();
  }

  private static void awaitRollout() throws IOException, InterruptedException {
    plane.kubectl("rollout status statefulset/orders --timeout=" + TIMEOUT.toSeconds() + "s");
    awaitAsserted(() -> assertThat(kubelet.servingPods()).as("members and clients").hasSize(5));
  }

  private static void awaitMember(Predicate<Pod> condition) {
    awaitAsserted(() -> assertThat(members()).anyMatch(condition));
  }

  private static void awaitAsserted(Runnable assertion) {
    await().atMost(TIMEOUT).failFast(() -> kubelet.checkThreads()).untilAsserted(assertion::run);
  }
}
