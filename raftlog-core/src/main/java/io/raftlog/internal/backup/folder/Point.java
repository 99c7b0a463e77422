package io.raftlog.internal.backup.folder;

import io.raftlog.internal.cluster.catalog.LogTemplate;
import io.raftlog.internal.format.entry.Fields;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A restore point: where each log stood in one run. The file has the components after {@code file}
 * in their order, as {@link Fields}.
 *
 * @param catalog the formation id of the cluster's catalog, or empty if it has none
 * @param firstSequence the sequence number of this cluster's first point. Points and chains with a
 *     lower number come from another cluster of the same name, or from before a cluster's restore
 * @param previous the name of the point that this point follows, or empty. A corrupted point that
 *     is not the predecessor of any point was left by a killed run
 * @param startMillis when the run began. The point contains all that was acknowledged before
 * @param ageMillis the folder's own clock, by which it is pruned: the time since the folder's first
 *     point, in which the step from one point to the next counts as at most 25 hours
 * @param logs the logs, sorted by name
 * @param omissions descriptions of the logs that the run left out
 */
public record Point(
    File file,
    String clusterId,
    String catalog,
    long firstSequence,
    String previous,
    long startMillis,
    long ageMillis,
    List<Log> logs,
    List<String> omissions) {

  /** Matches a point's name. The groups are its sequence number and its {@code millis}. */
  public static final Pattern NAME = Pattern.compile("(\\d{12})-(\\d{1,18})-[^+]+");

  /**
   * What a listing tells about a point.
   *
   * @param sequence orders the points, whatever the clocks say. Concurrent runs may share a number
   * @param millis the writer's time after it had chosen all cuts, so no entry of the point is newer
   * @param confirmedMillis the start of the last run that found nothing to add to this point, or 0
   * @param member the member that last wrote or confirmed the point
   */
  public record File(Path path, long sequence, long millis, long confirmedMillis, String member) {
    /** The name by which users select the point. A confirmation does not change it. */
    public String name() {
      return String.valueOf(path.getFileName());
    }
  }

  /**
   * One log in a point. To restore it, read {@code checkpoint}, apply the entries after it up to
   * {@code capturedIndex} for the committed offsets, and go on to {@code cutIndex}.
   *
   * @param chain the name of the {@link Chain} that has the log's files
   * @param created whether the log was created at runtime
   * @param options null for a stored log that the writer's builder does not name
   * @param checkpoint the file name of a checkpoint at or before {@code capturedIndex}. It may be
   *     {@code Checkpoint.empty()}
   * @param firstIndex the first entry that a restore needs: the entry after the checkpoint's base
   * @param capturedIndex the index whose committed offsets are safe beside the other logs' cuts
   * @param cutIndex the last entry of the point
   * @param cutTerm the term of the last entry
   * @param cutMillis the timestamp of the last entry, by its leader's clock
   * @param endOffset the offset after the last record
   */
  public record Log(
      String name,
      String formation,
      String chain,
      boolean created,
      @Nullable LogTemplate options,
      String checkpoint,
      long firstIndex,
      long capturedIndex,
      long cutIndex,
      long cutTerm,
      long cutMillis,
      long endOffset) {
    private void write(DataOutputStream out) throws IOException {
      out.writeUTF(name);
      out.writeUTF(formation);
      out.writeUTF(chain);
      out.writeBoolean(created);
      out.writeBoolean(options != null);
      if (options != null) {
        options.write(out);
      }
      out.writeUTF(checkpoint);
      for (long value :
          List.of(firstIndex, capturedIndex, cutIndex, cutTerm, cutMillis, endOffset)) {
        out.writeLong(value);
      }
    }

    private static Log read(DataInputStream in) throws IOException {
      return new Log(
          in.readUTF(),
          in.readUTF(),
          in.readUTF(),
          in.readBoolean(),
          in.readBoolean() ? LogTemplate.read(in) : null,
          in.readUTF(),
          in.readLong(),
          in.readLong(),
          in.readLong(),
          in.readLong(),
          in.readLong(),
          in.readLong());
    }
  }

  public Optional<Log> log(String name) {
    return logs.stream().filter(log -> log.name().equals(name)).findFirst();
  }

  /** Returns the chain's log, if this point refers to that chain. */
  public Optional<Log> log(Chain chain) {
    return log(chain.logId()).filter(log -> log.chain().equals(chain.name()));
  }

  /** The time before which the point lacks no acknowledged record. It grows while logs are idle. */
  public long completeMillis() {
    return file.confirmedMillis() == 0 ? startMillis : file.confirmedMillis();
  }

  /** The folder's age in days, which dates parts and checkpoints. */
  long day() {
    return ageMillis / FolderRun.DAY_MILLIS;
  }

  Point with(File confirmed) {
    return new Point(
        confirmed,
        clusterId,
        catalog,
        firstSequence,
        previous,
        startMillis,
        ageMillis,
        logs,
        omissions);
  }

  long write() throws IOException {
    return FolderFiles.write(
        file.path(),
        out -> {
          out.writeUTF(clusterId);
          out.writeUTF(catalog);
          out.writeLong(firstSequence);
          out.writeUTF(previous);
          out.writeLong(startMillis);
          out.writeLong(ageMillis);
          Fields.writeList(logs, Log::write, out);
          Fields.writeList(omissions, (text, to) -> to.writeUTF(text), out);
        });
  }

  /**
   * Reads a point.
   *
   * @throws FolderFiles.CorruptException when the file is corrupted, or was not completed
   */
  public static Point read(File file) throws IOException {
    try (DataInputStream in = FolderFiles.open(file.path())) {
      return new Point(
          file,
          in.readUTF(),
          in.readUTF(),
          in.readLong(),
          in.readUTF(),
          in.readLong(),
          in.readLong(),
          Fields.readList(in, Log::read),
          Fields.readList(in, from -> from.readUTF()));
    }
  }
}
