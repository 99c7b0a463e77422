package io.raftlog.rocksdb;

import io.raftlog.AppendResult;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadResult;
import io.raftlog.memory.MemoryNetwork;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A child process that appends more data than fits in its heap to many logs, and reads it back. */
final class ManyLogs {
  private static final int LOGS = 12;
  private static final int ROUNDS = 150;
  private static final int PAYLOAD_BYTES = 100 << 10;

  /** The total payload size across all logs, about 15 MiB per log. */
  static final long BYTES = (long) LOGS * ROUNDS * PAYLOAD_BYTES;

  private ManyLogs() {}

  /** Uses the argument as the data directory, and prints the number of bytes appended and read. */
  public static void main(String[] args) {
    RaftLogNode.Builder builder =
        RaftLogNode.builder("n1")
            .cluster("kinds")
            .member("n1", "in-memory")
            .transport(new MemoryNetwork().transport())
            .storage(RocksDbStorage.at(Path.of(args[0])));
    for (int log = 0; log < LOGS; log++) {
      builder.log("kind-" + log);
    }
    try (RaftLogNode node = builder.start()) {
      for (int round = 0; round < ROUNDS; round++) {
        List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
        for (int log = 0; log < LOGS; log++) {
          appends.add(node.log("kind-" + log).append("p", round, new byte[PAYLOAD_BYTES]));
        }
        appends.forEach(CompletableFuture::join);
      }
      System.out.println("appended " + BYTES);
      long read = 0;
      for (int log = 0; log < LOGS; log++) {
        read += readAll(node.log("kind-" + log));
      }
      System.out.println("read " + read);
    }
  }

  private static long readAll(RaftLog log) {
    long bytes = 0;
    ReadResult result = log.read(0).join();
    while (!result.records().isEmpty()) {
      for (LogRecord record : result.records()) {
        bytes += record.payload().remaining();
      }
      result = log.read(result.nextOffset()).join();
    }
    return bytes;
  }
}
