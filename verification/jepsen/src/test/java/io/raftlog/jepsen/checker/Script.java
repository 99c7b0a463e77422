package io.raftlog.jepsen.checker;

import io.raftlog.jepsen.history.HistoryReader;
import io.raftlog.jepsen.history.RecordedRun;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds a history for checker tests, line by line. Lines are one second apart, unless {@link
 * #after} adds a delay.
 */
final class Script {
  private final List<String> lines = new ArrayList<>();
  private long micros;
  private long lastOp;
  private String log = "";

  Script() {
    nemesis("state", "'up':['n1','n2','n3'],'cut':[],'majority':true");
    nemesis("workload", "'fault':'','value':'begins'");
  }

  Script after(long seconds) {
    micros += seconds * 1_000_000;
    return this;
  }

  /**
   * Assigns the following lines to a runtime-created log, or to the main log if the id is empty.
   */
  Script inLog(String id) {
    log = id;
    return this;
  }

  private void line(String process, String type, String f, String details) {
    micros += 1_000_000;
    lines.add(
        "{'t':%d,'process':'%s','type':'%s','f':'%s','log':'%s',%s}"
            .formatted(micros, process, type, f, log, details)
            .replace('\'', '"'));
  }

  Script nemesis(String f, String details) {
    line("nemesis", "info", f, details);
    return this;
  }

  /** Adds the start of an append on n1. Returns the number of the operation. */
  long append(String key, int count, long proven) {
    line(
        key.substring(0, key.indexOf('/')),
        "invoke",
        "append",
        "'op':%d,'session':'n1/a','key':'%s','count':%d,'proven':%d"
            .formatted(++lastOp, key, count, proven));
    return lastOp;
  }

  Script appended(long op, long offset) {
    line("p", "ok", "append", "'op':%d,'offset':%d,'outcome':'APPENDED'".formatted(op, offset));
    return this;
  }

  Script failed(long op, String type, String error, long detail) {
    line("p", type, "append", "'op':%d,'error':'%s','detail':%d".formatted(op, error, detail));
    return this;
  }

  /** Adds an acknowledged append of one record. */
  Script append(String key, long offset) {
    return appended(append(key, 1, 0), offset);
  }

  long read(String session, boolean linearizable, long offset) {
    return read("r", session, linearizable, offset);
  }

  private long read(String process, String session, boolean linearizable, long offset) {
    line(
        process,
        "invoke",
        "read",
        "'op':%d,'session':'%s','linearizable':%b,'offset':%d"
            .formatted(++lastOp, session, linearizable, offset));
    return lastOp;
  }

  Script readOk(long op, long end, String... keys) {
    return readOk("r", op, "'end':%d,'values':%s".formatted(end, array(keys)));
  }

  Script readOk(String process, long op, String details) {
    line(process, "ok", "read", "'op':%d,%s".formatted(op, details));
    return this;
  }

  /**
   * Adds a successful claim of subscription "s" that resumes at {@code position}. Returns the
   * number of the operation.
   */
  long claim(String process, long position) {
    line(
        process,
        "invoke",
        "claim",
        "'op':%d,'session':'n1/a','subscription':'s'".formatted(++lastOp));
    line(process, "ok", "claim", "'op':%d,'offset':%d".formatted(lastOp, position));
    return lastOp;
  }

  Script deliver(long claim, long offset, String details) {
    line(
        "s",
        "invoke",
        "deliver",
        "'op':%d,'claim':%d,'offset':%d".formatted(++lastOp, claim, offset));
    line("s", "ok", "deliver", "'op':%d,'end':9,%s".formatted(lastOp, details));
    return this;
  }

  Script delivered(long claim, long offset, String... keys) {
    return deliver(claim, offset, "'values':" + array(keys));
  }

  Script commit(long claim, long offset) {
    return commit(claim, offset, "ok", "");
  }

  Script commit(long claim, long offset, String type, String error) {
    line(
        "s",
        "invoke",
        "commit",
        "'op':%d,'claim':%d,'offset':%d".formatted(++lastOp, claim, offset));
    line("s", type, "commit", "'op':%d,'error':'%s'".formatted(lastOp, error));
    return this;
  }

  /** Adds the start of a call with a single argument. Returns the number of the operation. */
  long call(String process, String f, String session, String argument) {
    line(
        process,
        "invoke",
        f,
        "'op':%d,'session':'%s','argument':'%s'".formatted(++lastOp, session, argument));
    return lastOp;
  }

  Script answered(long op, String f, String result, long offset) {
    line("c", "ok", f, "'op':%d,'result':'%s','offset':%d".formatted(op, result, offset));
    return this;
  }

  /** The consumer group handles one record. */
  Script consumed(long offset, String key) {
    long op = call("group", "consume", "n1/a", "group");
    line(
        "group",
        "ok",
        "consume",
        "'op':%d,'offsets':['%d'],'values':['%s']".formatted(op, offset, key));
    return this;
  }

  static String array(String... keys) {
    return keys.length == 0 ? "[]" : "['" + String.join("','", keys) + "']";
  }

  /** Adds final reads in which all three nodes return the given records. */
  Script finalLog(String... keys) {
    for (int i = 1; i <= 3; i++) {
      finalLogOf("n" + i, keys);
    }
    return this;
  }

  Script finalLogOf(String node, String... keys) {
    long op = read("final-" + node, node + "/z", true, 0);
    return readOk("final-" + node, op, "'end':%d,'values':%s".formatted(keys.length, array(keys)));
  }

  /** Adds a local read that fails because the log was trimmed up to {@code start}. */
  Script trimmed(String session, long offset, long start) {
    long op = read(session, false, offset);
    line(
        "r",
        "fail",
        "read",
        "'op':%d,'error':'OffsetTrimmedException','detail':%d".formatted(op, start));
    return this;
  }

  /**
   * Adds a final read in which the node returns only the given records, beginning at offset {@code
   * start}.
   */
  Script retainedBy(String node, long start, String... keys) {
    long op = trimmed(node + "/z", 0, start).read("final-" + node, node + "/z", true, start);
    return readOk(
        "final-" + node, op, "'end':%d,'values':%s".formatted(start + keys.length, array(keys)));
  }

  RecordedRun run() {
    return HistoryReader.parse(lines);
  }

  Verdict verdict() {
    return Verdict.on(run());
  }
}
