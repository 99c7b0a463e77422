package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.Codec;
import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.StateOptions;
import io.raftlog.TypedReplicated;
import io.raftlog.TypedStateMachine;
import io.raftlog.internal.shared.ReplicaReport;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

@RaftLogCluster(
    nodes = 1,
    logs = {"texts", "counts"})
class MachineBeansTest {
  record Separator(String text) {}

  @RaftLogStateMachine(log = "${log:texts}")
  static final class Texts extends TypedStateMachine<String, String> {
    private final Separator separator;
    private String all = "";

    Texts(Separator separator) {
      super(Codec.TEXT, Codec.TEXT);
      this.separator = separator;
    }

    @Override
    protected String apply(String text, LogRecord record) {
      all += text + separator.text();
      return all;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeUTF(all);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      all = in.readUTF();
    }
  }

  @RaftLogStateMachine(log = "counts", options = "countOptions")
  static final class Count implements StateMachine {
    private long count;

    @Override
    public byte[] apply(LogRecord command) {
      count++;
      return new byte[0];
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(count);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      count = in.readLong();
    }
  }

  record User(TypedReplicated<Texts, String, String> texts, Replicated<Count> count) {
    /**
     * Waits for the state machine during bean creation. This must not deadlock, although the state
     * machine's thread needs a bean too.
     */
    User {
      count.submit(new byte[1]).orTimeout(20, TimeUnit.SECONDS).join();
    }
  }

  record Mistaken(Count count) {}

  @RaftLogStateMachine(log = "texts")
  static final class NoMachine {}

  @Test
  void shouldRunStateMachinesForTheLifetimeOfTheApplication(TestCluster cluster) {
    try (var context = start(cluster.leader(), User.class, Texts.class, Count.class)) {
      User user = context.getBean(User.class);
      cluster.await(user.texts().submit("a"));
    }
    assertThat(ReplicaReport.of(cluster.leader(), "texts").stateMachine()).isEmpty();

    try (var context = start(cluster.leader(), User.class, Texts.class, Count.class)) {
      User user = context.getBean(User.class);
      assertThat(cluster.await(user.texts().submit("b")).value()).isEqualTo("a;b;");
      long count =
          cluster.await(user.count().query(Consistency.LINEARIZABLE, state -> state.count));
      assertThat(count).isEqualTo(2);
    }
  }

  @Test
  void shouldRefuseToInjectAnEmptyState(TestCluster cluster) {
    assertThatThrownBy(() -> start(cluster.leader(), Mistaken.class, Count.class))
        .hasRootCauseInstanceOf(NoSuchBeanDefinitionException.class);
  }

  @Test
  @RaftLogCluster(nodes = 1)
  void shouldRejectAStateMachineThatCannotRun(TestCluster cluster) {
    assertThatThrownBy(() -> start(cluster.leader(), NoMachine.class))
        .hasMessageContaining("must implement StateMachine");
    assertThatThrownBy(() -> start(cluster.leader(), Texts.class))
        .rootCause()
        .hasMessageContaining("add its log \"texts\" to raftlog.logs");
  }

  private static AnnotationConfigApplicationContext start(RaftLogNode node, Class<?>... classes) {
    return Contexts.start(
        beans -> {
          beans.getBeanFactory().registerSingleton("node", node);
          beans.getBeanFactory().registerSingleton("separator", new Separator(";"));
          beans.getBeanFactory().registerSingleton("countOptions", StateOptions.DEFAULT);
          beans.register(classes);
        });
  }
}
