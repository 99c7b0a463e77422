package io.raftlog.internal.node.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Message;
import io.raftlog.Retention;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.format.entry.RunKind;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.Replica;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests on a virtual clock how long an idle queue keeps a handled request. */
class IdleQueueTest {
  @Test
  void shouldKeepARequestIdForTenMinutes() {
    VirtualCluster cluster = new VirtualCluster(1, Retention.NEEDED, 1).settle();
    Replica leader = cluster.leader(0).replicas.get(0);
    RecordBodies records = RecordBodies.ofMessages(List.of(Message.ofText("a").withTextKey("k")));
    var request = leader.appends().attempt(RunKind.CONDITIONAL, 0, records);
    var handled = leader.appends().append(new ControlRun.Claim(SubscriptionId.of("g"), 0, 1, 1));

    cluster.run(Duration.ofMinutes(10).toNanos());

    assertThat(request).isCompleted();
    assertThat(handled).isCompleted();
    assertThat(leader.reader().startOffset()).isZero();
    cluster.run(Duration.ofMinutes(2).toNanos());
    assertThat(leader.reader().startOffset()).isEqualTo(1);
  }
}
