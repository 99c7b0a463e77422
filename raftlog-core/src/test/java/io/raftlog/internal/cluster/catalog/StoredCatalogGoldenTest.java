package io.raftlog.internal.cluster.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.GoldenBytes;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.memory.MemoryStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pins the byte format of the catalog copy that each node stores. */
class StoredCatalogGoldenTest {
  private static final String WHEN_CHANGED =
      "The stored copy of the catalog changed: nodes do not start on their directories any more. If"
          + " that is meant, add a new file, and keep reading this one.";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldWriteAndReadTheGoldenBytes(boolean isRemoved) throws IOException {
    String file = isRemoved ? "stored/catalog_removed" : "stored/catalog";
    StoredCatalog.Copy copy =
        new StoredCatalog.Copy(
            SampleCatalog.state(Roster.Phase.SETTLED),
            isRemoved ? List.of() : List.of("_raftlog.3.carts", "_raftlog.5.mails"),
            isRemoved);

    GoldenBytes.assertGolden(file, stored(copy), WHEN_CHANGED);
    assertThat(StoredCatalog.decode(ByteBuffer.wrap(GoldenBytes.read(file))))
        .as(WHEN_CHANGED)
        .isEqualTo(copy);
  }

  private static ByteBuffer stored(StoredCatalog.Copy copy) throws IOException {
    MemoryStorage storage = new MemoryStorage();
    try (storage) {
      storage.open("golden", new NodeId("n1"));
      new StoredCatalog(storage).write(copy);
    }
    try (MemoryStorage again = storage.reopened()) {
      again.open("golden", new NodeId("n1"));
      return again.openLog("_raftlog.node", new WriteWaiter("")).storedState().checkpoint();
    }
  }
}
