package io.raftlog.rocksdb;

import static io.raftlog.rocksdb.TestLog.entries;
import static io.raftlog.rocksdb.TestLog.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.spi.StoredState;
import io.raftlog.spi.StoredState.TermStart;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalReplayTest {
  @TempDir Path temp;

  @Test
  void shouldReplayEveryKindOfWriteAfterACrash() throws IOException {
    CrashImage image;
    try (RocksDbStorage node = RocksDbStorage.at(temp.resolve("live"))) {
      node.open("c", CrashImage.NODE);
      TestLog log = new TestLog(node, "orders");
      log.appendAndWait(1, 3, 1);
      log.appendAndWait(4, 6, 2);
      log.truncateAndWait(3, entries(3, 4, 3));
      log.write(text("vote"), 0, List.of(), text("checkpoint"), 2);
      log.awaitAll();
      TestLog trimmed = new TestLog(node, "trimmed");
      trimmed.appendAndWait(1, 2, 1);
      trimmed.trimAndWait(3);
      new TestLog(node, "deleted").appendAndWait(1, 1, 1);
      assertThat(node.deleteLog("deleted")).isTrue();
      image = CrashImage.of(temp.resolve("live"), temp.resolve("image"));
    }

    try (RocksDbStorage node = image.open()) {
      assertThat(node.logIds()).contains(Set.of("orders", "trimmed"));
      TestLog log = new TestLog(node, "orders");
      assertThat(log.stored)
          .isEqualTo(
              new StoredState(
                  text("vote"),
                  text("checkpoint"),
                  2,
                  4,
                  List.of(new TermStart(1, 2), new TermStart(3, 3))));
      assertThat(log.read(2)).containsExactly("entry 2 term 1", "entry 3 term 3", "entry 4 term 3");
      assertThat(new TestLog(node, "trimmed").stored)
          .isEqualTo(new StoredState(null, null, 3, 2, List.of()));
    }
  }
}
