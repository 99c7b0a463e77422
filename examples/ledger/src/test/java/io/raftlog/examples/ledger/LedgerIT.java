package io.raftlog.examples.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the whole example, with real processes. */
@Tag("long")
@Tag("full")
class LedgerIT {
  @Test
  void shouldKeepEveryBalanceWhileEachProcessIsKilled(@TempDir Path directory) throws Exception {
    assertThat(Ledger.run(directory)).isEmpty();
  }
}
