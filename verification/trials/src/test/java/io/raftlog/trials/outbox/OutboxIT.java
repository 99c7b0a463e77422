package io.raftlog.trials.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.harness.database.PostgresServer;
import io.raftlog.trials.CapturedConsole;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the outbox example in three processes. It kills the producer and the consumer, and moves the
 * consumer to another node.
 */
@Tag("long")
@Tag("full")
class OutboxIT {
  private final CapturedConsole captured = new CapturedConsole();

  @Test
  void shouldInvoiceEachOrderOnceWithH2() {
    runExample(null);
  }

  @Test
  void shouldInvoiceEachOrderOnceWithPostgres(@TempDir Path directory) {
    Optional<PostgresServer> installed = PostgresServer.tryStart(directory);
    assumeTrue(installed.isPresent(), "PostgreSQL is not installed");
    try (PostgresServer server = installed.orElseThrow()) {
      runExample(server.url());
    }
  }

  private void runExample(String url) {
    int exitCode = OutboxTrial.run(captured.console(), null, "400", "2", url);
    String text = captured.text();
    assertThat(exitCode).as(text).isZero();
    assertThat(text)
        .containsPattern("lines +400 ")
        .containsPattern("invoices +400 ")
        .containsPattern("producer killed +1 ")
        .containsPattern("consumer killed +1 ")
        .containsPattern("consumer moved +1 ")
        .containsPattern("lost +0 ")
        .containsPattern("doubled +0 ")
        .containsPattern("miscounted +0 ");
  }
}
