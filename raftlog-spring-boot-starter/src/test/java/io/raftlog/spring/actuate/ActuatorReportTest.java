package io.raftlog.spring.actuate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.LogRecord;
import io.raftlog.StateMachine;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ActuatorReportTest {
  private static final class Broken implements StateMachine {
    @Override
    public byte[] apply(LogRecord command) {
      throw new IllegalStateException("no such item", new ArithmeticException("overflow"));
    }

    @Override
    public void save(DataOutputStream out) {}

    @Override
    public void load(DataInputStream in) {}
  }

  @Test
  @RaftLogCluster(nodes = 1)
  void shouldSayWhyAStateMachineHasStopped(TestCluster cluster) {
    var machine = cluster.leader().replicated("test", Broken::new);
    assertThatThrownBy(() -> cluster.await(machine.submit(new byte[1])))
        .hasMessageContaining("stopped");

    Map<String, Object> log =
        new ActuatorReport(cluster.leader(), null, null, null, List.of()).detailsOf(cluster.log());

    assertThat(log).containsEntry("ready", false);
    assertThat(log.get("stateMachine")).asString().contains("STOPPED", "no such item", "overflow");
  }
}
