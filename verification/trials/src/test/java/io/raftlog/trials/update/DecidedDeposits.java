package io.raftlog.trials.update;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Codec;
import io.raftlog.Consistency;
import io.raftlog.Decider;
import io.raftlog.Message;
import io.raftlog.RaftLogNode;
import java.util.Collections;
import java.util.List;

/**
 * Implements {@link Deposits} with a {@link Decider}. This class is also loaded with the last
 * release, so it may use only that release's API.
 */
public final class DecidedDeposits implements Deposits {
  static final String LOG = "deposits";
  static final String SNAPSHOTS = "balances";

  private static final String KEY = "account";

  private final RaftLogNode node;
  private int appliedEvents;

  public DecidedDeposits(LoadedNode host) {
    node = host.node();
  }

  @Override
  public void createLogs() {
    node.createLog(LOG).join();
    node.createLog(SNAPSHOTS).join();
  }

  @Override
  public boolean hasLogs() {
    return node.logs().containsAll(List.of(LOG, SNAPSHOTS));
  }

  @Override
  public List<String> deposit(String requestId) throws InterruptedException {
    Decider.Outcome outcome =
        decider()
            .decide(
                requestId,
                KEY,
                "deposit",
                balance -> Collections.nCopies(EVENTS, Message.ofText(balance.toString())));
    return outcome.events().stream()
        .map(event -> UTF_8.decode(event.payload()).toString())
        .toList();
  }

  @Override
  public boolean readsOnlyASnapshot() {
    appliedEvents = 0;
    try {
      return decider().state(KEY) > 0 && appliedEvents == 0;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public long savedSnapshots() {
    return node.log(SNAPSHOTS).endOffset(Consistency.LINEARIZABLE).join();
  }

  private Decider<Long> decider() {
    return node.decider(
            LOG,
            () -> 0L,
            (balance, event) -> {
              appliedEvents++;
              return balance + 1;
            })
        .withSnapshots(SNAPSHOTS, "v1", Codec.TEXT.map(Long::valueOf, Object::toString));
  }
}
