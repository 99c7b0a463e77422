package io.raftlog.internal.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.Answer;
import io.raftlog.Consistency;
import io.raftlog.LogBackup;
import io.raftlog.LogRecord;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.internal.format.entry.GoldenBytes;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a backup exported by commit 47b19e3 can still be read and restored. The file contains
 * random ids and timestamps, so it cannot be regenerated.
 *
 * <p>The log belongs to a {@link Journal}, with {@code Retention.NEEDED} and state comparisons. Its
 * history is: "a" as request r1, a snapshot, a trim, "b" as r2, "remind" and its timer, "bad" as r3
 * and its skip, an abandoned snapshot, "c", and a commit of offset 3 by the subscription "audit".
 */
class BackupGoldenTest {
  private static final byte[] GOLDEN = GoldenBytes.read("backup/machine");

  /** A state machine that records its commands and timers, and returns the whole history. */
  static final class Journal implements StateMachine {
    String notes = "";
    private long wakeAt = NEVER;

    @Override
    public byte[] apply(LogRecord command) {
      String text = new String(command.payloadBytes(), UTF_8);
      if (text.equals("bad")) {
        throw new IllegalArgumentException(text);
      }
      if (text.equals("remind")) {
        wakeAt = command.timestamp() + 50;
      }
      notes += text + ";";
      return notes.getBytes(UTF_8);
    }

    @Override
    public long wakeAt() {
      return wakeAt;
    }

    @Override
    public void onTime(long now) {
      notes += "timer;";
      wakeAt = NEVER;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeUTF(notes);
      out.writeLong(wakeAt);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      notes = in.readUTF();
      wakeAt = in.readLong();
    }
  }

  private Path file;

  @BeforeEach
  void writeFile(@TempDir Path folder) throws IOException {
    file = Files.write(folder.resolve("golden"), GOLDEN);
  }

  @Test
  void shouldReadTheGoldenFile() throws IOException {
    assertThat(LogBackup.verify(file))
        .isEqualTo(
            new LogBackup(
                "journal",
                1,
                14,
                14,
                1,
                25,
                Instant.parse("2026-12-26T09:37:21.555Z"),
                "45e03904e8fe444fc76d792ef0a3210ad3eda923e7d8efc8c7c2003c7e573363"));
  }

  @Test
  void shouldWriteTheGoldenFileFromItsContents() throws IOException {
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    BackupWriter writer = new BackupWriter(written);

    BackupReader.read(
        "copy",
        file,
        reader -> {
          writer.writeHeader(reader.scan().header);
          while (reader.scan().hasNext()) {
            writer.writeBlock(reader.readEntry().bytes());
          }
          return reader.scan().summary(writer.writeChecksum());
        });

    assertThat(written.toByteArray()).isEqualTo(GOLDEN);
  }

  @Test
  void shouldRestoreTheStateMachineFromTheGoldenFile() throws Exception {
    MemoryStorage storage = new MemoryStorage();
    LogBackup.importInto(storage, "golden", "n1", file);

    try (RaftLogNode node = start(storage.reopened())) {
      Replicated<Journal> journal = node.replicated("journal", Journal::new);

      assertThat(get(journal.submit("r1", bytes("a")))).isEqualTo(new Answer(0, bytes("a;")));
      assertThat(get(journal.submit("r2", bytes("b")))).isEqualTo(new Answer(4, bytes("a;b;")));
      assertThatThrownBy(() -> get(journal.submit("r3", bytes("bad"))))
          .hasMessageContaining("skipped");
      String notes = get(journal.query(Consistency.LINEARIZABLE, state -> state.notes));
      assertThat(notes).isEqualTo("a;b;remind;timer;c;");
      assertThat(get(node.log("journal").subscription("audit")).position()).isEqualTo(3);
    }
  }

  private static RaftLogNode start(MemoryStorage storage) {
    return RaftLogNode.builder("n1")
        .cluster("golden")
        .member("n1", "in-memory")
        .transport(new MemoryNetwork().transport())
        .storage(storage)
        .log("journal")
        .start();
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(20, SECONDS);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
