package io.raftlog.internal.replica.log;

import static io.raftlog.threads.Race.check;

import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.replica.memory.MemoryBudget;
import io.raftlog.threads.Race;
import io.raftlog.threads.Schedules;
import java.nio.ByteBuffer;

/** Races between the readers of a {@link TailCache} and the event loop. */
public final class TailCacheRaces {
  private TailCacheRaces() {}

  /** A reader finds an entry that stays in the cache while older entries are evicted. */
  @Schedules(300)
  public static void cacheFindsEntryDuringEviction() throws Exception {
    TailCache cache = new TailCache(0, MemoryBudget.unlimited().newest(), 1);
    for (long index = 1; index <= 3; index++) {
      ByteBuffer body = ByteBuffer.allocate(EntryLayout.HEADER_BYTES);
      long offset = index - 1;
      cache.append(
          LogEntry.seal(
              new EntryHeader(EntryKind.RECORDS, body.limit(), 1, index, 1, offset, 0, 0), body));
    }

    Race.together(
        () -> cache.evict(2),
        () -> {
          Race.delay(20);
          check(cache.holding(2) != null, "the last entry was not found");
        });
  }
}
