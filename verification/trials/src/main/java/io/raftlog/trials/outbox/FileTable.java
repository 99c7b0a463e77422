package io.raftlog.trials.outbox;

import io.raftlog.examples.outbox.OutboxTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Presents the lines of an {@link OutboxFile} as rows. A second file holds the mark and the number
 * of deleted lines. Not thread-safe.
 */
final class FileTable implements OutboxTable {
  private final OutboxFile lines;
  private final Path state;
  private long mark;
  private long deleted;

  FileTable(OutboxFile lines, Path state) throws IOException {
    this.lines = lines;
    this.state = state;
    if (Files.exists(state)) {
      List<String> stored = Files.readAllLines(state);
      mark = Long.parseLong(stored.get(0));
      deleted = Long.parseLong(stored.get(1));
    }
  }

  @Override
  public List<Row> oldestRows() throws InterruptedException {
    List<Row> rows = new ArrayList<>();
    for (byte[] line : lines.itemsFrom(deleted)) {
      rows.add(new Row(new UUID(0, deleted + rows.size()), line));
    }
    return rows;
  }

  @Override
  public long mark() {
    return mark;
  }

  @Override
  public void delete(List<UUID> ids, long next) {
    ids.forEach(id -> deleted = Math.max(deleted, id.getLeastSignificantBits() + 1));
    mark = Math.max(mark, next);
    try {
      Path replacement =
          Files.writeString(
              state.resolveSibling(state.getFileName() + ".new"), mark + "\n" + deleted);
      Files.move(replacement, state, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
