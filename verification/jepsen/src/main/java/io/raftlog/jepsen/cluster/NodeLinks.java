package io.raftlog.jepsen.cluster;

import io.raftlog.jepsen.client.Answer;
import io.raftlog.jepsen.history.Event;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.Container;

/**
 * Applies partitions, delays and packet faults to the links of one node. Not thread-safe: only one
 * thread at a time may use an instance.
 */
final class NodeLinks {
  private final Node node;
  private final boolean hasRules;
  private final boolean hasNetem;

  /**
   * The packet filter script that was applied last. Empty after a container start, which clears all
   * rules.
   */
  private String rules = "";

  /**
   * The shape that was applied last. Null if a proxy did not respond, which forces the next shape
   * to be applied.
   */
  private @Nullable LinkShape shape = LinkShape.NONE;

  NodeLinks(Node node, Capabilities capabilities) {
    this.node = node;
    this.hasRules = capabilities.rules().isEmpty();
    this.hasNetem = capabilities.netem().isEmpty();
  }

  /**
   * Resets the cached rules and shape. Must be called before the container restarts, because a
   * restart clears both.
   */
  void areFresh() {
    rules = "";
    shape = LinkShape.NONE;
  }

  /**
   * Applies the rules and the shape if they have changed. Does nothing if the container is not
   * running.
   */
  void apply(Map<String, String> addresses, Set<Topology.Direction> cut, LinkShape wanted) {
    String script =
        PacketRules.script(node.name(), addresses, cut, hasNetem ? LinkShape.NONE : wanted);
    boolean newRules = hasRules && !script.equals(rules.isEmpty() ? PacketRules.FLUSH : rules);
    boolean newShape = !wanted.equals(shape);
    if ((!newRules && !newShape) || !node.isAlive()) {
      return;
    }
    if (newRules) {
      execute(script);
      rules = script;
    }
    if (newShape && hasNetem) {
      execute(wanted.netem());
    } else if (newShape && !tellProxies(addresses, wanted)) {
      shape = null;
      return;
    }
    shape = wanted;
  }

  /**
   * Runs a script in the container. A failure is ignored if the container's process has ended, as
   * its rules are gone too.
   */
  private void execute(String script) {
    Container.ExecResult result = node.execute(script);
    if (result.getExitCode() != 0 && node.isAlive()) {
      throw new IllegalStateException(
          script + " on " + node.name() + ": " + result.getStdout() + result.getStderr());
    }
  }

  /**
   * Sends the shape to the node's proxies. Returns false if the node does not respond. Throws if
   * the node rejects the request, because the history would otherwise show a fault that was never
   * injected.
   */
  private boolean tellProxies(Map<String, String> addresses, LinkShape wanted) {
    boolean answered = true;
    try {
      for (String peer : addresses.keySet()) {
        if (!peer.equals(node.name()) && !peer.startsWith(Event.CLIENT)) {
          Optional<Answer> answer = node.answerTo(wanted.proxy(peer));
          if (answer.isPresent() && !answer.get().ok()) {
            throw new IllegalStateException(
                wanted.proxy(peer) + " on " + node.name() + ": " + answer.get());
          }
          answered &= answer.isPresent();
        }
      }
      return answered;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
