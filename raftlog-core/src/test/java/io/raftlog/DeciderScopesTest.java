package io.raftlog;

import static io.raftlog.Bank.deposit;
import static io.raftlog.Bank.describe;
import static io.raftlog.Bank.transfer;
import static io.raftlog.Bank.withdraw;
import static io.raftlog.ServedCluster.LOG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.ClientRights.Action;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a {@link Decider} never reports another principal's request as its own. */
@Tag("slow")
class DeciderScopesTest {
  private final ServedCluster cluster =
      new ServedCluster(TestCluster.CALM, id -> RaftLogNode.builder(id).indexKeys(LOG));

  @AfterEach
  void close() {
    cluster.close();
  }

  private Decider<Long> bankOf(String principal, String member) {
    cluster.rights.put(
        principal,
        ClientRights.of(principal)
            .allow(Action.READ, LOG)
            .allow(Action.APPEND, LOG, "raftlog-events"));
    return cluster
        .client(principal + "-" + member, principal, member)
        .decider(LOG, () -> 0L, Bank::apply);
  }

  @Test
  void shouldReturnStoredEventsOnlyToTheirPrincipal() throws Exception {
    Decider<Long> shop = bankOf("shop", "n1");
    Decider<Long> taxi = bankOf("taxi", "n2");
    deposit(shop, "a", 1, 1000);
    List<String> stored = describe(transfer(shop, "id", "a", "b", 100));
    List<Message> equalEvents = List.of(Bank.event("c", 1));
    shop.decide("id", "c", "deposit", balance -> equalEvents);

    assertThatThrownBy(() -> transfer(taxi, "id", "a", "b", 100))
        .isInstanceOf(SequenceReusedException.class);
    assertThatThrownBy(() -> taxi.decide("id", "c", "deposit", balance -> equalEvents))
        .isInstanceOf(SequenceReusedException.class);
    assertThat(describe(transfer(bankOf("shop", "n3"), "id", "a", "b", 100))).isEqualTo(stored);
    assertThat(taxi.state("a")).isEqualTo(900);
  }

  @Test
  void shouldKeepTheRefusalOfAnotherPrincipalsRequestWithTheSameId() throws Exception {
    Decider<Long> shop = bankOf("shop", "n1");
    deposit(shop, "a", 1, 1000);
    withdraw(shop, "id", "a", 600);

    assertThat(withdraw(bankOf("taxi", "n2"), "id", "a", 600).isAppended()).isFalse();
    assertThat(withdraw(shop, "id", "a", 600).isAppended()).isTrue();
  }
}
