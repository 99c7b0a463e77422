package io.raftlog.internal.backup.restore;

import io.raftlog.internal.backup.folder.Point;
import org.jspecify.annotations.Nullable;

/**
 * The times to which a log can be restored, both inclusive.
 *
 * @param lastPoint the name of the period's last point, which may have slightly later records
 * @param endOffset the offset after the log's last record in that point
 * @param cluster the {@linkplain Writer#cluster cluster} that wrote the period
 */
public record Period(
    String log, long fromMillis, long toMillis, String lastPoint, long endOffset, String cluster) {

  /**
   * A cluster that has written to the folder, and the times to which it can be restored.
   *
   * @param cluster the cluster's name and the sequence number of its first point, such as {@code
   *     shop#1}. A cluster that was restored, or started empty, has the same name and a new number
   * @param logs the number of logs in the cluster's last point
   * @param appendedRecords the sum of these logs' end offsets
   */
  public record Writer(
      String cluster,
      long fromMillis,
      long toMillis,
      String lastPoint,
      int logs,
      long appendedRecords) {
    static Writer extend(@Nullable Writer before, Point point) {
      return new Writer(
          clusterOf(point),
          before == null ? point.file().millis() : before.fromMillis(),
          point.completeMillis() - 1,
          point.file().name(),
          point.logs().size(),
          point.logs().stream().mapToLong(Point.Log::endOffset).sum());
    }
  }

  /** Extends a period by its next point, or begins a period if {@code before} is null. */
  static Period extend(@Nullable Period before, Point point, Point.Log log) {
    return new Period(
        log.name(),
        before == null ? point.file().millis() : before.fromMillis(),
        point.completeMillis() - 1,
        point.file().name(),
        log.endOffset(),
        clusterOf(point));
  }

  private static String clusterOf(Point point) {
    return point.clusterId() + "#" + point.firstSequence();
  }
}
