package io.raftlog.internal.remote.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.KeyChanges;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.remote.proto.Control;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how a member checks the waiting keys in a client's commit. */
class KeyControlsTest {
  private static final SubscriptionId SLICE = SubscriptionId.of("hooks").slice(1, 2);
  private static final long END = 100;
  private static final KeyProgress.Key KEY = new KeyProgress.Key(3, 10, 40, 0);

  private static ControlRun commit(long ahead, long resume, KeyProgress.Key... keys) {
    return new ControlRun.Position(SLICE, 7, 10)
        .withKeys(new KeyProgress(1, ahead, resume, 0, List.of(keys)));
  }

  private static ControlRun changes(long ahead, KeyProgress.Key... changed) {
    return new ControlRun.Position(SLICE, 7, 10)
        .withKeys(new KeyChanges(1, 2, ahead, 10, 0, 0, 0, List.of(), List.of(changed)));
  }

  @Test
  void shouldDecodeACommitAndAClaim() {
    ControlRun.Claim claim = ControlRun.Claim.keepingKeys(SLICE, 7, 9);

    for (ControlRun run :
        List.of(
            commit(50, 50, KEY),
            changes(50, KEY),
            claim,
            claim.keeping(ControlRun.Claim.KeptKeys.FEW))) {
      assertThat(Controls.decode(Controls.encode(run), END)).isEqualTo(run);
    }
  }

  static List<Control> invalidCommits() {
    KeyProgress.Key[] tooMany =
        IntStream.rangeClosed(0, KeyProgress.FEW_KEYS)
            .mapToObj(hash -> new KeyProgress.Key(hash, 10, 10, 0))
            .toArray(KeyProgress.Key[]::new);
    Control valid = Controls.encode(commit(50, 50, KEY));
    return List.of(
        Controls.encode(commit(50, 50)),
        Controls.encode(commit(50, 50, tooMany)),
        Controls.encode(commit(50, 50, KEY, KEY)),
        Controls.encode(commit(10, 10, KEY)),
        Controls.encode(commit(50, 51, KEY)),
        Controls.encode(commit(END + 1, 50, KEY)),
        Controls.encode(commit(50, 50, new KeyProgress.Key(3, 9, 40, 0))),
        Controls.encode(commit(50, 50, new KeyProgress.Key(3, 20, 19, 0))),
        Controls.encode(changes(END + 1, KEY)),
        Controls.encode(changes(50, KEY, KEY)),
        Controls.encode(changes(50, new KeyProgress.Key(3, 9, 40, 0))),
        Controls.encode(changes(50, new KeyProgress.Key(3, 50, 60, 0))),
        valid.toBuilder().setKeyChanges(valid.getKeys().substring(0, 3)).build(),
        valid.toBuilder().setConfirmed(5).build(),
        valid.toBuilder().setKeys(valid.getKeys().substring(0, 40)).build());
  }

  @ParameterizedTest
  @MethodSource("invalidCommits")
  void shouldRejectInvalidKeys(Control control) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Controls.decode(control, END))
        .withMessageContaining("keys");
  }
}
