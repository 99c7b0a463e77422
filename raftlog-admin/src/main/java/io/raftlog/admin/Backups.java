package io.raftlog.admin;

import io.raftlog.ClusterBackup;
import io.raftlog.Consistency;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.ProblemException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds to a request with a backup of the cluster. Runs on the request's thread. */
final class Backups {
  private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

  private Backups() {}

  static void send(RaftLogNode node, AdminRequest request) throws IOException {
    // Wait for the leaders here, because the backup's own wait ignores the request's deadline.
    request
        .call()
        .await(
            CompletableFuture.allOf(
                node.logs().stream()
                    .flatMap(name -> node.findLog(name).stream())
                    .map(log -> log.endOffset(Consistency.LINEARIZABLE))
                    .toArray(CompletableFuture<?>[]::new)));
    try {
      ClusterBackup.exportTo(node, request.stream());
    } catch (IOException e) {
      if (request.hasResponded()) {
        LOG.warn("node={} admin backup was aborted: {}", node.id(), e.toString());
        throw e;
      }
      throw new ProblemException(Problem.Kind.UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }
}
