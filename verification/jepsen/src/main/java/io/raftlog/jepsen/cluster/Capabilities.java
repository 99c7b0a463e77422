package io.raftlog.jepsen.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.testcontainers.containers.Container;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/**
 * The fault-injection features that the host supports. Each component is an empty string if the
 * feature is available, and otherwise the reason why it is unavailable.
 *
 * @param rules packet filter rules in a container
 * @param netem traffic shaping by the kernel in a container
 * @param volumes separate file systems for the nodes, which can be filled up and can lose unsynced
 *     writes
 * @param clock setting the wall clock of a container's processes
 */
public record Capabilities(String rules, String netem, String volumes, String clock) {
  /** The path on Debian and Ubuntu of the library that shifts a process' clock. */
  static final String FAKETIME = "/usr/lib/$(uname -m)-linux-gnu/faketime/libfaketimeMT.so.1";

  /** Tries each capability, in a container or on this machine. */
  static Capabilities probe(String image, Path work) throws IOException, InterruptedException {
    try (GenericContainer<?> container = new GenericContainer<>(DockerImageName.parse(image))) {
      container
          .withCommand("sh", "-c", "exec sleep 120")
          .withCreateContainerCmdModifier(
              command ->
                  Node.hostConfig(command)
                      .withCapAdd(com.github.dockerjava.api.model.Capability.NET_ADMIN))
          .waitingFor(Node.NO_WAIT);
      container.start();
      return new Capabilities(
          obstacle(container, "iptables -A INPUT -s 192.0.2.1 -j DROP"),
          obstacle(container, "/usr/sbin/tc qdisc replace dev eth0 root netem delay 1ms"),
          Volume.obstacle(work),
          obstacle(container, "test -e " + FAKETIME));
    }
  }

  private static String obstacle(GenericContainer<?> container, String command)
      throws IOException, InterruptedException {
    Container.ExecResult result = container.execInContainer("sh", "-c", command);
    return result.getExitCode() == 0
        ? ""
        : (command + ": " + result.getStdout() + result.getStderr()).strip();
  }

  /** A line for each capability that is missing. */
  public List<String> missing() {
    List<String> lines = new ArrayList<>();
    add(lines, "partitions, loss and duplication", rules);
    add(lines, "netem (delay and corruption by a proxy instead, no reordering)", netem);
    add(lines, "full disks and power failures", volumes);
    add(lines, "clock jumps", clock);
    return lines;
  }

  private static void add(List<String> lines, String what, String obstacle) {
    if (!obstacle.isEmpty()) {
      lines.add("SKIPPED: " + what + " (" + obstacle.replaceAll("\\s+", " ") + ")");
    }
  }
}
