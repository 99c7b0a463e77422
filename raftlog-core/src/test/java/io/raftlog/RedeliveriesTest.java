package io.raftlog;

import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftlog.internal.deadletters.SeekHistory;
import io.raftlog.internal.deadletters.SeekRedeliveries;
import io.raftlog.internal.shared.NodeInternals;
import java.io.IOException;
import java.util.Collections;
import java.util.Set;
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

  @Test
  void shouldEndAnEarlierPassOnlyAtTheTargetOfARewind() throws IOException {
    try (TestCluster cluster = TestCluster.started(1)) {
      String id = cluster.awaitLeader();
      RaftLog log = cluster.log(id);
      get(log.appendMessages("shop", 0, Collections.nCopies(10, Message.ofText("tea"))));
      get(log.subscription("mails")).close();
      get(log.seek("mails", StartAt.offset(2)));
      get(log.rewind("mails", StartAt.offset(7)));
      get(log.skip("mails", 2));

      NodeInternals node = NodeInternals.of(cluster.node(id));
      assertThat(((SeekRedeliveries) node.redeliveries(log.id(), "mails")).passes())
          .map(SeekHistory.Pass::certain, SeekHistory.Pass::skipped)
          .containsExactly(
              tuple(new SeekHistory.Range(7, 10), Set.of(2L)),
              tuple(new SeekHistory.Range(2, 7), Set.of(2L)));
      assertThat(node.skips(log.id()).timestamps()).hasSize(1);

      get(log.rewind("mails", StartAt.offset(2)));
      assertThat(node.skips(log.id()).timestamps()).isEmpty();
    }
  }
}
