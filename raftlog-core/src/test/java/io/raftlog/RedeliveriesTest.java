package io.raftlog;

import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.backup.SeekRedeliveries;
import io.raftlog.internal.shared.NodeInternals;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the search for a consumer group's seeks. */
@Tag("slow")
class RedeliveriesTest {
  @Test
  void shouldReadSeeksAcrossATrim() throws IOException {
    try (TestCluster cluster = TestCluster.started(1)) {
      String id = cluster.awaitLeader();
      RaftLog log = cluster.log(id);
      get(log.append("shop", 0, new byte[1]));
      get(log.append("shop", 1, new byte[1]));
      get(log.subscription("mails")).close();
      get(log.seek("mails", StartAt.earliest()));
      get(log.trimBefore(1));
      get(log.seek("mails", StartAt.earliest()));

      assertThat(NodeInternals.of(cluster.node(id)).redeliveries(log.id(), "mails"))
          .isInstanceOfSatisfying(
              SeekRedeliveries.class, found -> assertThat(found.passes()).hasSize(2));
    }
  }
}
