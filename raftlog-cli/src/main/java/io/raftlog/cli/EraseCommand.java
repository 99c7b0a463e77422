package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.BackupView;
import io.raftlog.admin.internal.protocol.ErasureView;
import io.raftlog.admin.internal.protocol.MembersView;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.admin.internal.protocol.Words;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Erases deleted records on one member after another. The members that must confirm are those in
 * any node's member list, before or after the erasures, and not just those with a given endpoint.
 */
@Command(
    name = "erase",
    description =
        "Erase trimmed records, or deleted logs, from the files of all members. Needs the admin endpoint of every member.")
final class EraseCommand extends Action {
  /** How much longer than its period a backup folder can keep a record. */
  private static final Duration PRUNING_DELAY = Duration.ofDays(3);

  @Mixin final Connection connection = new Connection();

  @Parameters(arity = "0..1", paramLabel = "LOG", description = "The name of the trimmed log.")
  @Nullable String log;

  @Option(
      names = "--before",
      paramLabel = "OFFSET",
      description = "The offset after the last record to erase. Trim the log first.")
  @Nullable Long before;

  @Option(names = "--deleted-logs", description = "Erase the records of all deleted logs.")
  boolean deletedLogs;

  /** One member's line of the output. */
  private record Result(
      String node,
      boolean confirmed,
      @Nullable String problem,
      @Nullable List<String> unconfiguredLogs) {
    String text() {
      if (!confirmed) {
        return node + ": NOT CONFIRMED: " + problem;
      }
      return unconfiguredLogs == null
          ? node + ": erased"
          : "%s: erased; it still stores the logs %s, which are not in its builder. To erase their records, add the logs to the builder, and trim and erase them"
              .formatted(node, unconfiguredLogs);
    }
  }

  @Override
  Exit run(Terminal terminal) throws IOException {
    Endpoint.Query<ErasureView> start = query();
    Cluster cluster = connection.open(terminal);
    Cluster.Survey survey = cluster.survey(null);
    survey.failures().values().forEach(failure -> terminal.note(Failure.describe(failure)));
    // A member that is still catching up may have no logs yet, so it is checked only at the end.
    Map<Endpoint, Set<String>> known = logIdentities(survey);
    known.values().removeIf(Set::isEmpty);
    requireOneCluster(known);
    Map<String, Endpoint> endpoints = new LinkedHashMap<>();
    survey.nodes().forEach((endpoint, view) -> endpoints.putIfAbsent(view.node(), endpoint));

    Map<String, Exit> outcomes = new LinkedHashMap<>();
    // Read the member lists again afterwards. A member that has joined in the meantime may have
    // received the records.
    for (int round = 0; round < 2; round++) {
      for (String member : members(endpoints)) {
        if (!outcomes.containsKey(member)) {
          outcomes.put(member, eraseAndReport(member, endpoints.get(member), start, terminal));
        }
      }
    }
    List<String> missing = new ArrayList<>(outcomes.keySet());
    missing.removeIf(member -> outcomes.get(member) == Exit.OK);
    if (!missing.isEmpty()) {
      throw new Failure(
          outcomes.containsValue(Exit.DENIED) ? Exit.DENIED : Exit.FAILED,
          "the records may still be stored on %s; remove the obstacles, and run the command again"
              .formatted(String.join(", ", missing)));
    }
    Map<Endpoint, Set<String>> confirmed = logIdentities(survey);
    confirmed.putAll(logIdentities(cluster.survey(null)));
    confirmed.keySet().retainAll(endpoints.values());
    requireOneCluster(confirmed);
    survey.nodes().values().stream()
        .flatMap(node -> Stream.ofNullable(node.backup()))
        .collect(Collectors.groupingBy(BackupView::folder, TreeMap::new, Collectors.toList()))
        .forEach((folder, views) -> terminal.note(describeCopies(folder, views)));
    return Exit.OK;
  }

  /** The folder applies the longest period of any member. */
  private String describeCopies(String folder, List<BackupView> views) {
    long millis = views.stream().mapToLong(this::keepMillis).max().orElseThrow();
    return "the backup folder %s keeps these records until about %s%s%s"
        .formatted(
            folder,
            LocalDate.ofInstant(
                Instant.now().plusMillis(millis).plus(PRUNING_DELAY), ZoneOffset.UTC),
            log == null ? "" : ", or longer if the log still has records of the same day",
            views.stream().anyMatch(BackupView::healthy)
                ? ""
                : ". That date moves for as long as the folder is unhealthy; see `raftlog status`");
  }

  /** With {@code --deleted-logs}, the names are unknown, so the longest period applies. */
  private long keepMillis(BackupView backup) {
    return backup.keepRecordsMillis().entrySet().stream()
        .filter(period -> log == null || period.getKey().equals(log))
        .map(Map.Entry::getValue)
        .reduce(backup.keepMillis(), Math::max);
  }

  /** Returns for each node the random ids that its logs received when they were bootstrapped. */
  private static Map<Endpoint, Set<String>> logIdentities(Cluster.Survey survey) {
    Map<Endpoint, Set<String>> identities = new LinkedHashMap<>();
    survey
        .nodes()
        .forEach(
            (endpoint, view) ->
                identities.put(
                    endpoint,
                    view.logs().stream()
                        .map(NodeView.Log::formationId)
                        .filter(Objects::nonNull)
                        .collect(Collectors.toSet())));
    return identities;
  }

  /**
   * Fails if two nodes have no log in common, unless neither has any log. Names are no evidence,
   * because another cluster, such as a staging cluster, may use the same names for everything. Its
   * node would then confirm in place of a member that still stores the records.
   */
  private static void requireOneCluster(Map<Endpoint, Set<String>> identities) {
    for (var one : identities.entrySet()) {
      for (var other : identities.entrySet()) {
        if (!one.getValue().equals(other.getValue())
            && Collections.disjoint(one.getValue(), other.getValue())) {
          throw new Failure(
              Exit.FAILED,
              "the erasure is not confirmed: the nodes at %s and %s have no log in common, so they seem to belong to different clusters; correct --node, or retry when both nodes have caught up"
                  .formatted(one.getKey(), other.getKey()));
        }
      }
    }
  }

  private Endpoint.Query<ErasureView> query() {
    if (deletedLogs && log == null && before == null) {
      return Endpoint.Query.of(Route.ERASE_DELETED_LOGS);
    }
    if (!deletedLogs && log != null && before != null) {
      return Endpoint.Query.of(Route.ERASE_TRIMMED).with("log", log).with("before", before);
    }
    throw new Failure(Exit.USAGE, "specify either LOG and --before, or --deleted-logs");
  }

  /**
   * Returns the nodes that have responded, and all members that any of them knows, because one
   * node's list could be outdated.
   */
  private static SortedSet<String> members(Map<String, Endpoint> endpoints) {
    SortedSet<String> members = new TreeSet<>(endpoints.keySet());
    Failure failure = null;
    boolean isKnown = false;
    for (Endpoint endpoint : endpoints.values()) {
      try {
        MembersView view = endpoint.call(Endpoint.Query.of(Route.MEMBERS));
        view.members().forEach(member -> members.add(member.node()));
        isKnown = true;
      } catch (Failure e) {
        failure = e;
      }
    }
    if (!isKnown && failure != null) {
      throw new Failure(failure.exit, "cannot list the members: " + Failure.describe(failure));
    }
    return members;
  }

  private static Exit eraseAndReport(
      String member,
      @Nullable Endpoint endpoint,
      Endpoint.Query<ErasureView> start,
      Terminal terminal) {
    Failure failure = null;
    List<String> unconfiguredLogs = null;
    try {
      unconfiguredLogs = erase(member, endpoint, start, terminal).unconfiguredLogs();
    } catch (Failure e) {
      failure = e;
    }
    String problem = failure == null ? null : Failure.describe(failure);
    Result result = new Result(member, problem == null, problem, unconfiguredLogs);
    terminal.data(result);
    terminal.text(result.text());
    terminal.flush();
    return failure == null ? Exit.OK : failure.exit;
  }

  private static ErasureView erase(
      String member,
      @Nullable Endpoint endpoint,
      Endpoint.Query<ErasureView> start,
      Terminal terminal) {
    if (endpoint == null) {
      throw new Failure(
          Exit.UNAVAILABLE,
          "it did not respond at any given endpoint; start it, or add its endpoint to --node");
    }
    ErasureView progress = endpoint.call(start);
    if (!member.equals(progress.node())) {
      throw new Failure(
          Exit.FAILED,
          "node %s responded at %s instead; give each member's own endpoint, not a load balancer"
              .formatted(progress.node(), endpoint));
    }
    Endpoint.Query<ErasureView> poll =
        Endpoint.Query.of(Route.POLL_ERASURE).with("ticket", progress.ticket());
    while (!progress.done()) {
      Long bytes = progress.remainingBytes();
      terminal.progress(
          bytes == null
              ? "%s is preparing to erase".formatted(member)
              : "%s is erasing: about %s left".formatted(member, Words.size(bytes)));
      progress = endpoint.call(poll); // The node waits before it responds.
    }
    return progress;
  }
}
