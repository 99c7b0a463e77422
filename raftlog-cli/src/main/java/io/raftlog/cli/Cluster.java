package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.shared.ModuleWaits;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The admin endpoints that a command may query. Owned by the main thread. */
final class Cluster {
  private final Terminal terminal;
  private final List<Endpoint> endpoints;
  private int current;

  /** The status of each node that responded, in the given order, and the failures of the others. */
  record Survey(Map<Endpoint, NodeView> nodes, Map<Endpoint, Failure> failures) {}

  Cluster(Terminal terminal, List<Endpoint> endpoints) {
    this.terminal = terminal;
    this.endpoints = endpoints;
  }

  /** Makes a call on the first node that is available. */
  <T> T any(Function<Endpoint, T> call) {
    return any(false, call);
  }

  /**
   * Makes a call on the first available node. If {@code isRepeatable} says that the call is safe to
   * retry, it is also retried on the next node when its outcome is unknown.
   */
  <T> T any(boolean isRepeatable, Function<Endpoint, T> call) {
    boolean isUnknown = false;
    for (int left = endpoints.size() - 1; ; left--) {
      try {
        return call.apply(endpoints.get(current));
      } catch (Failure e) {
        isUnknown |= e.exit == Exit.OUTCOME_UNKNOWN;
        boolean mayRepeat =
            e.exit == Exit.UNAVAILABLE || (isRepeatable && e.exit == Exit.OUTCOME_UNKNOWN);
        if (left == 0 || !mayRepeat) {
          throw isUnknown ? new Failure(Exit.OUTCOME_UNKNOWN, Failure.describe(e)) : e;
        }
        current = (current + 1) % endpoints.size();
        terminal.note("%s; trying %s".formatted(e.getMessage(), endpoints.get(current)));
      }
    }
  }

  /**
   * Sends a change that is not safe to retry to the first available node. If there are several
   * endpoints, checks each one first: a proxy accepts the connection even if its node is down, and
   * its error does not tell whether the node has received the change.
   */
  <T> T once(Function<Endpoint, T> change) {
    return any(
        node -> {
          if (endpoints.size() > 1) {
            node.checkReachable();
          }
          return change.apply(node);
        });
  }

  /** Returns the cluster's name, or nothing if the node is unable to report it. */
  Optional<String> name() {
    try {
      return Optional.ofNullable(any(node -> node.status(null)).cluster());
    } catch (Failure e) {
      terminal.note("cannot read the cluster's name: " + e.getMessage());
      return Optional.empty();
    }
  }

  /** Queries the status of all nodes concurrently. Fails if none of them responds. */
  Survey survey(@Nullable String log) {
    Map<Endpoint, CompletableFuture<NodeView>> calls = new LinkedHashMap<>();
    for (Endpoint endpoint : endpoints) {
      calls.put(
          endpoint,
          CompletableFuture.supplyAsync(
              () -> endpoint.status(log),
              task -> ModuleThreads.factory("raftlog-survey").newThread(task).start()));
    }
    Survey survey = new Survey(new LinkedHashMap<>(), new LinkedHashMap<>());
    calls.forEach(
        (endpoint, call) -> {
          try {
            survey.nodes().put(endpoint, ModuleWaits.join(call));
          } catch (CompletionException e) {
            survey
                .failures()
                .put(endpoint, e.getCause() instanceof Failure known ? known : Failure.of(e));
          }
        });
    if (survey.nodes().isEmpty()) {
      Collection<Failure> failures = survey.failures().values();
      throw new Failure(
          failures.stream()
              .map(e -> e.exit)
              .filter(exit -> exit != Exit.UNAVAILABLE)
              .findFirst()
              .orElse(Exit.UNAVAILABLE),
          failures.stream().map(Failure::describe).distinct().collect(Collectors.joining("; ")));
    }
    return survey;
  }
}
