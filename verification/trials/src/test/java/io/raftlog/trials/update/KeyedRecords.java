package io.raftlog.trials.update;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Appends a plain record with the key {@value #KEY}, and returns the payloads of all records with a
 * key. It scans the log, so it also works in an earlier build's class loader.
 */
public final class KeyedRecords implements Function<String, List<String>> {
  static final String KEY = "account";

  private final RaftLog log;

  public KeyedRecords(LoadedNode node) {
    log = node.log();
  }

  @Override
  public List<String> apply(String payload) {
    log.append(payload, 0, Message.of(payload.getBytes(UTF_8)).withKey(KEY.getBytes(UTF_8))).join();
    ReadOptions options = ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE);
    List<String> payloads = new ArrayList<>();
    long end = log.endOffset(Consistency.LINEARIZABLE).join();
    for (long offset = 0; offset < end; ) {
      ReadResult read = log.read(offset, options).join();
      for (LogRecord record : read.records()) {
        if (record.key() != null) {
          payloads.add(UTF_8.decode(record.payload()).toString());
        }
      }
      offset = read.nextOffset();
    }
    return payloads;
  }
}
