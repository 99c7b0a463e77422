package io.raftlog;

import io.raftlog.internal.shared.InputSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the names of clusters, nodes and logs. */
final class Names {
  private static final Pattern LOG_ID = Pattern.compile("[A-Za-z0-9._-]{1,64}");
  private static final int MAX_CLUSTER_ID_LENGTH = 64;

  private Names() {}

  /** Returns a log id if it is valid. */
  static String logId(String logId) {
    if (!LOG_ID.matcher(Objects.requireNonNull(logId, "log id must not be null")).matches()) {
      throw new IllegalArgumentException(badLogId(logId));
    }
    return logId;
  }

  private static String badLogId(String logId) {
    return "log id must be 1 to 64 letters, digits, '.', '_' or '-', but is \""
        + InputSizes.abbreviate(logId)
        + "\"";
  }

  /** Validates names that are passed to a storage without going through the node's builder. */
  static void check(String cluster, String logId) {
    check(cluster, List.of(logId));
  }

  static void check(String cluster, List<String> logIds) {
    List<String> found = new ArrayList<>();
    findBad(cluster, logIds, found);
    if (!found.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", found));
    }
  }

  static void findBad(String cluster, Iterable<String> logIds, List<String> found) {
    for (String logId : logIds) {
      if (!LOG_ID.matcher(logId).matches()) {
        found.add(badLogId(logId));
      }
    }
    if (cluster.isBlank()
        || cluster.length() > MAX_CLUSTER_ID_LENGTH
        || !InputSizes.isUnicode(cluster)) {
      found.add(
          "cluster(...) must name the cluster with 1 to 64 Unicode characters, but was \""
              + InputSizes.abbreviate(cluster)
              + "\"");
    }
  }

  static @Nullable NodeId nodeId(String value, List<String> faults) {
    try {
      return new NodeId(value);
    } catch (IllegalArgumentException e) {
      faults.add(String.valueOf(e.getMessage()));
      return null;
    }
  }
}
