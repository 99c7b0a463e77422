package io.raftlog.benchmarks.contender;

import io.raftlog.ClusterBackup;
import io.raftlog.LogOptions;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadResult;
import io.raftlog.benchmarks.load.Source;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.Waiting;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * One member with a log in which each record has its own entry, as a moderate append rate leaves
 * it. Waiting for a sync of each record would take minutes, so the log is written in memory and
 * then restored to the disk. Used by one thread.
 */
final class SingleRecordLog implements AutoCloseable {
  private static final String LOG = "singles";
  private static final int RECORDS_PER_READ = 100;

  private final RaftLogNode member;
  private final int records;

  SingleRecordLog(Path directory, int records, Payloads payloads)
      throws IOException, InterruptedException {
    Path backup = Files.createDirectories(directory).resolve("backup.zip");
    writeBackup(backup, records, payloads);
    Seat seat = new Seat(0, FreePorts.find(1), directory, false);
    ClusterBackup.restore(RocksDbStorage.at(seat.directory()), RaftLogNodes.CLUSTER, "n0", backup);
    Files.delete(backup);
    this.records = records;
    this.member =
        RaftLogNodes.start(seat, List.of(LOG), LogOptions.DEFAULT, UnaryOperator.identity());
    Waiting.until("the member to be ready", Contender.LEADER_LIMIT, member::isReady);
  }

  private static void writeBackup(Path backup, int records, Payloads payloads)
      throws IOException, InterruptedException {
    try (RaftLogNode writer =
        RaftLogNode.builder("writer")
            .cluster("writer")
            .member("writer", "in-memory")
            .transport(new MemoryNetwork().transport())
            .storage(new MemoryStorage())
            .log(LOG)
            .start()) {
      Producer producer = writer.log(LOG).producer("load").join();
      Source source =
          new Source(
              payloads, (key, payload) -> producer.append(Message.of(payload).withKey(key)), 1);
      source.send(records);
      source.flush();
      ClusterBackup.export(writer, backup);
    }
  }

  /** Reads all records on the caller's thread, one page after another. */
  void readAll(Consumer<ByteBuffer> handler) {
    RaftLog log = member.log(LOG);
    for (long offset = 0; offset < records; ) {
      ReadResult page = log.read(offset, RECORDS_PER_READ).join();
      page.records().forEach(record -> handler.accept(record.payload()));
      offset = page.nextOffset();
    }
  }

  @Override
  public void close() {
    member.close();
  }
}
