package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Consistency;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.internal.shared.NodeInternals;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;

/** Tests the beans of a training run. {@link AheadOfTimeTest} has a real run, which halts. */
@Isolated
@Tag("slow")
class TrainingRunTest {
  @BeforeEach
  void markTrainingRun() throws ClassNotFoundException {
    // This class reads the property once. Initializing it first keeps it from halting the JVM.
    Class.forName(DefaultLifecycleProcessor.class.getName());
    SpringProperties.setProperty("spring.context.exit", "onRefresh");
  }

  @AfterEach
  void clearMark() {
    SpringProperties.setProperty("spring.context.exit", null);
  }

  @ParameterizedTest
  @ValueSource(strings = {"serve.address=", "serve.address=127.0.0.1:0"})
  void shouldLeaveOutboxRowsToTheDeployment(String serve) {
    try (TestDatabase database = new TestDatabase();
        var context =
            Contexts.start(database::addTo, "logs=a", serve, "serve.token=0123456789abcdef")) {
      RaftLogOutbox outbox = context.getBean(RaftLogOutbox.class);
      RaftLog log = context.getBean(RaftLog.class);

      database.commit(() -> outbox.add("a", "seeded"));

      assertThat(log.endOffset(Consistency.LINEARIZABLE).join()).isZero();
      assertThat(log.consumers()).as("relays on the in-memory log").isEmpty();
      assertThat(database.jdbc.queryForList("SELECT name FROM raftlog_outbox", String.class))
          .containsExactly("application");
    }
  }

  @Test
  void shouldNotBackUp(@TempDir Path folder) {
    try (var context = Contexts.start("logs=a", "backup.folder=" + folder)) {
      assertThat(NodeInternals.of(context.getBean(RaftLogNode.class)).report().backup()).isEmpty();
    }
  }

  @Test
  void shouldIgnorePropertiesWhoseVariablesAreUnset() {
    try (var context = Contexts.start("logs=a", "close-waits-for-majority=${UNSET}")) {
      assertThat(context.getBean(RaftLogProperties.class).inMemory()).isTrue();
    }
  }
}
