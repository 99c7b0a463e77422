package io.raftlog.examples.deploy.alerts;

import static io.raftlog.examples.deploy.alerts.Alert.ofMembers;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.Commands;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.StateOptions;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Faults of a state machine or a decider on the log {@code other}. */
@AlertScenarios
class StateAlertsTest extends Scenario {
  private static final byte[] COMMAND = {1};
  private static final byte[] EMPTY_COMMAND = {};
  private static final byte SLOW = 2;

  @Test
  void shouldRaiseOneAlertForACommandThatStopsAllStateMachines() throws Exception {
    Replicated<Sum> sum = replicate(StateOptions.DEFAULT, id -> new Sum(0));
    Commands remote = cluster.startClient("api").commands("other");
    remote.submit(COMMAND).join();
    Runnable submit =
        () ->
            CompletableFuture.allOf(
                    sum.submit(EMPTY_COMMAND).exceptionally(failure -> null),
                    remote.submit(EMPTY_COMMAND).exceptionally(failure -> null))
                .join();
    submit.run();
    recordWork(LONG, total(3, "state_stopped"), submit, total(3, "state_stopped"));

    assertAlerts(alert("StateMachineStopped"));
  }

  @Test
  void shouldReportDifferingStates() throws Exception {
    StateOptions options = StateOptions.DEFAULT.withCompareInterval(Duration.ofSeconds(1));
    replicate(options, id -> new Sum(id.equals("n3") ? 1 : 0)).submit(COMMAND).join();
    recordBusy(LONG, scrape -> scrape.sum("state_differs") > 0 && scrape.sum("state_stopped") == 1);

    assertAlerts(alert("StatesDiffer"));
  }

  @Test
  void shouldRaiseOneAlertIfAllStateMachinesLag() throws Exception {
    replicate(StateOptions.DEFAULT, id -> new Sum(0));
    cluster
        .member("n1")
        .log("other")
        .appendMessages("import", 0, Collections.nCopies(6_000, Message.of(new byte[] {SLOW})))
        .join();
    recordBusy(LONG, ready(4).and(total(0, "state_ready")));

    assertAlerts(alert("StateMachineBehind"));
  }

  @Test
  void shouldReportFailingSnapshots() throws Exception {
    Replicated<Sum> sum = replicate(StateOptions.DEFAULT, id -> new Sum(0));
    sum.submit(new byte[] {-1}).join();
    assertThatThrownBy(sum.snapshot()::join).hasStackTraceContaining("negative sum");
    recordBusy(LONG, scrape -> scrape.sum("state_snapshot_failed") > 0);

    assertAlerts(alert("SnapshotFailing"));
  }

  private Replicated<Sum> replicate(StateOptions options, Function<String, Sum> initial) {
    List<Replicated<Sum>> replicas =
        Cluster.MEMBERS.stream()
            .map(id -> cluster.member(id).replicated("other", () -> initial.apply(id), options))
            .toList();
    awaitState(total(3, "state_ready"));
    return replicas.get(0);
  }

  private static Alert alert(String name) {
    return ofMembers(name).with("log", "other");
  }

  /**
   * Adds up each command's first byte. It fails on an empty command, and cannot save a negative
   * sum.
   */
  private static final class Sum implements StateMachine {
    private int value;

    Sum(int value) {
      this.value = value;
    }

    @Override
    public byte[] apply(LogRecord command) {
      byte amount = command.payload().get();
      if (amount == SLOW) {
        LockSupport.parkNanos(20_000_000);
      }
      value += amount;
      return new byte[0];
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      if (value < 0) {
        throw new IOException("negative sum");
      }
      out.writeInt(value);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      value = in.readInt();
    }
  }
}
