package io.raftlog.table.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogRecord;
import io.raftlog.StatusLine;
import io.raftlog.StatusLines;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TableStatusTest {
  private static final byte[] OWNER =
      new Owner(new UUID(1, 2), "n2", Duration.ofSeconds(10).toNanos()).encode();

  private final TableMachine machine = new TableMachine();
  private long offset;

  private long apply(Command command) {
    ByteBuffer payload = ByteBuffer.wrap(command.encode());
    return Outcome.decode(
            machine.apply(new LogRecord(offset++, 0, "p", 0, null, List.of(), payload)))
        .version();
  }

  private long setOwner(String election, long version, byte[] owner) {
    return apply(new Command.Change(Command.Kind.SET_OWNER, election, version, owner));
  }

  private List<String> linesAt(long seconds) {
    return machine.statusLines(Instant.ofEpochSecond(seconds)).stream()
        .map(StatusLine::toString)
        .toList();
  }

  @Test
  void shouldNameTheHolderUntilItsLeaseHasExpired() {
    long version = 0;
    for (int renewal = 0; renewal < 10; renewal++) {
      version = setOwner("importer", version, OWNER);
    }

    assertThat(linesAt(1))
        .containsExactly(
            "the table is 0% full (1024 of 33554432 bytes)", "election importer is held by n2");
    assertThat(linesAt(60))
        .contains("election importer was last held by n2 (its lease has expired)");
  }

  @Test
  void shouldWarnWhileAnElectionKeepsChangingHandsEvenAmongManyElections() {
    for (int i = 0; i < 200; i++) {
      setOwner("job-" + i, 0, OWNER);
    }
    long version = 0;
    for (int term = 0; term < 6; term++) {
      assertThat(linesAt(1)).noneMatch(line -> line.startsWith("warning"));
      version = setOwner("report", setOwner("report", version, OWNER), Row.NO_VALUE);
    }

    assertThat(linesAt(1))
        .hasSize(StatusLines.MAX_LINES)
        .endsWith("103 more elections are not listed");
    assertThat(linesAt(1).get(1))
        .startsWith("warning: election report has no holder, and keeps changing hands");
    assertThat(linesAt(301)).noneMatch(line -> line.startsWith("warning"));
  }

  @Test
  void shouldWarnOfANearlyFullTable() {
    setOwner("importer", 0, OWNER);
    apply(new Command.SetLimit(1280));

    assertThat(linesAt(1).get(0)).startsWith("warning: the table is 80% full");
  }
}
