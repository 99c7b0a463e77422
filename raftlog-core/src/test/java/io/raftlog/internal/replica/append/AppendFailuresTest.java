package io.raftlog.internal.replica.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.NoLeaderException;
import io.raftlog.NodeId;
import io.raftlog.RaftLogException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.SubscriptionId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the exception messages of failed appends and control operations. */
class AppendFailuresTest {
  private static final List<NodeId> MEMBERS = List.of(new NodeId("n1"), new NodeId("n2"));
  private static final SubscriptionId S = SubscriptionId.of("s");

  /** Each operation, and the words that its error message must use for its subject. */
  private static final Map<ControlRun, String> CALLS =
      Map.of(
          new ControlRun.Registration(ProducerId.of("p"), 7, 8), "producer \"p\"",
          new ControlRun.Claim(S, 7, 8, 9), "subscription \"s\"",
          new ControlRun.Position(S, 7, 9), "subscription \"s\"",
          new ControlRun.Position(S.slice(3, 16), 7, 9), "subscription \"s\" (slice 3): ",
          new ControlRun.Removal(S, 7), "subscription \"s\"");

  private final AppendFailures failures = new AppendFailures("orders", MEMBERS, () -> false);

  @Test
  void shouldDescribeATimeoutInTermsOfTheCallersOperation() {
    CALLS.forEach(
        (run, called) -> {
          // given
          PendingAppend call = new PendingAppend.Control(run);
          // when, then
          assertThat(failures.expired(call, true))
              .isInstanceOf(NoLeaderException.class)
              .hasMessageStartingWith("log orders: " + called)
              .hasMessageNotContainingAny("sequence", "[", "nonce", "generation");
          call.markSent(1);
          assertThat(failures.expired(call, true))
              .isInstanceOf(AppendOutcomeUnknownException.class)
              .hasMessageStartingWith("log orders: " + called)
              .hasMessageNotContainingAny("sequence", "[", "nonce", "generation");
        });
  }

  @Test
  void shouldExplainThatBootstrapNeedsAllMembers() {
    PendingAppend call = new PendingAppend.Control(new ControlRun.Removal(S, 7));

    assertThat(failures.expired(call, false))
        .isInstanceOf(NoLeaderException.class)
        .hasMessageContainingAll("has not been bootstrapped", "n1, n2", "remove it again");
  }

  @Test
  void shouldReportWhyTheReplicaStoppedEvenIfTheCauseHasNoMessage() {
    Throwable cause = new IllegalStateException();

    assertThat(failures.failed(RaftLogException.Fate.NOT_APPENDED, cause))
        .hasMessageContaining("IllegalStateException")
        .hasMessageNotContaining("null");
  }
}
