package io.raftlog.internal.backup.folder;

import io.raftlog.BackupOptions;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * What every member does in its cluster's folder after a start, and on each of the folder's days:
 * it {@linkplain Announcements announces} its options, and checks that the newest point has all its
 * files, which a lifecycle rule or a cleaning job may have deleted. It also checks the files every
 * {@link #CHECK_INTERVALS} intervals, and an incomplete chain at each look. Guarded by the lock of
 * {@link BackupSchedule}, except {@link #periods}.
 */
final class PeriodicCheck {
  /**
   * An hour by default. A check lists the directory of every log, so it is too slow for each look.
   */
  private static final int CHECK_INTERVALS = 120;

  private final BackupFolder folder;
  private final String member;
  private final BackupOptions options;
  private long announcedDay = -1;
  private long checkedNanos;
  private Set<String> incomplete = Set.of();
  private volatile BackupOptions periods;

  PeriodicCheck(BackupFolder folder, String member, BackupOptions options) {
    this.folder = folder;
    this.member = member;
    this.options = options;
    this.periods = options;
  }

  /** Does what is due, and throws if that fails or the point cannot be restored. */
  void run(Point newest, long nowNanos) throws IOException {
    boolean isNewDay = newest.day() != announcedDay;
    boolean isDue =
        isNewDay || nowNanos - checkedNanos >= CHECK_INTERVALS * options.interval().toNanos();
    Set<String> known = incomplete;
    incomplete = Repairs.incompleteChains(folder, newest, chain -> isDue || known.contains(chain));
    if (isDue) {
      folder.createSharedDirectories();
      incomplete.forEach(chain -> Repairs.request(folder, folder.chain(chain)));
      checkedNanos = nowNanos;
    }
    if (isNewDay) {
      Announcements announcements = new Announcements(folder, newest);
      announcements.announce(member, options);
      periods = announcements.longest(options);
      announcedDay = newest.day();
    }
    if (!incomplete.isEmpty()) {
      List<String> logs = incomplete.stream().map(chain -> folder.chain(chain).logId()).toList();
      throw new IOException(
          "its newest restore point lacks files of the logs %s, which the next backup copies again; make sure that only raftlog deletes files in the folder"
              .formatted(logs));
    }
  }

  /** Makes the check due, because the folder's contents may have been replaced. */
  void reset() {
    announcedDay = -1;
    incomplete = Set.of();
  }

  /** The chains that lacked files at the last look. */
  Set<String> incompleteChains() {
    return incomplete;
  }

  /**
   * The member's options, with the longest periods that were announced when it last announced its
   * own.
   */
  BackupOptions periods() {
    return periods;
  }
}
