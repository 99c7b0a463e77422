package io.raftlog.jepsen.history;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.raftlog.simulation.checkers.RecordKey;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;

/** Writes the history of a run while it happens. Thread-safe. */
public final class HistoryWriter implements Closeable {
  private final ReentrantLock lock;
  private final Writer out;
  private final Map<String, LongAdder> counters = new ConcurrentHashMap<>();
  private final long startNanos;
  private final AtomicLong acknowledgedEnd = new AtomicLong();
  private final AtomicLong lastOp;

  /**
   * The id of the runtime-created log whose operations this writer records, or empty for the main
   * log.
   */
  private final String log;

  /**
   * Starts a history.
   *
   * @param file the file to write; an existing file is overwritten
   * @throws IOException if the file cannot be created
   */
  public HistoryWriter(Path file) throws IOException {
    out = Files.newBufferedWriter(file);
    lock = new ReentrantLock();
    startNanos = System.nanoTime();
    lastOp = new AtomicLong();
    log = "";
  }

  private HistoryWriter(HistoryWriter whole, String log) {
    this.out = whole.out;
    this.lock = whole.lock;
    this.startNanos = whole.startNanos;
    this.lastOp = whole.lastOp;
    this.log = log;
  }

  /**
   * Returns a writer that tags its events with the id of a runtime-created log. It keeps its own
   * counts, but shares this writer's file, so do not close it.
   */
  public HistoryWriter ofLog(String id) {
    return new HistoryWriter(this, id);
  }

  /** Microseconds since the start of the run. */
  public long micros() {
    return TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNanos);
  }

  /**
   * Returns how many events of the given type have been written for the operation named {@code f}.
   */
  public long count(String f, Event.Type type) {
    LongAdder counter = counters.get(f + type);
    return counter == null ? 0 : counter.sum();
  }

  /** The offset after the last record of all acknowledged appends. */
  public long acknowledgedEnd() {
    return acknowledgedEnd.get();
  }

  /**
   * Records that a client calls append.
   *
   * @param process the client's name
   * @param session identifies the node process that receives the call
   * @param first the key of the first record
   * @param count the number of records; their sequences are consecutive
   * @param proven the first sequence number that is not yet known to be in the log
   * @return the number of the operation
   */
  public long append(String process, String session, RecordKey first, int count, long proven) {
    JsonObject details = new JsonObject();
    details.addProperty("session", session);
    details.addProperty("key", first.toString());
    details.addProperty("count", count);
    details.addProperty("proven", proven);
    return invoke(process, Event.APPEND, details);
  }

  /**
   * Records that an append was acknowledged. The offset is that of its first record, or -1 for a
   * duplicate whose offset is no longer known.
   */
  public void appended(String process, long op, long offset, int count, String outcome) {
    JsonObject details = new JsonObject();
    details.addProperty("offset", offset);
    details.addProperty("outcome", outcome);
    if (offset >= 0) {
      acknowledgedEnd.accumulateAndGet(offset + count, Math::max);
    }
    write(process, Event.Type.OK, Event.APPEND, op, details);
  }

  /**
   * Records that an operation did not succeed.
   *
   * @param f the operation's name
   * @param definitely whether the operation certainly had no effect
   * @param error the name of the exception's class
   * @param detail a number from the exception: the expected sequence after a gap, the end offset
   *     for a read beyond it, the start offset for a read before it, or else -1
   */
  public void failed(
      String process, long op, String f, boolean definitely, String error, long detail) {
    JsonObject details = new JsonObject();
    details.addProperty("error", error);
    details.addProperty("detail", detail);
    write(process, definitely ? Event.Type.FAIL : Event.Type.INFO, f, op, details);
  }

  /** Records that a client calls read. */
  public long read(String process, String session, boolean linearizable, long offset) {
    JsonObject details = new JsonObject();
    details.addProperty("session", session);
    details.addProperty("linearizable", linearizable);
    details.addProperty("offset", offset);
    return invoke(process, Event.READ, details);
  }

  /**
   * Records that a read has returned, or that a client has fetched records from a subscription.
   *
   * @param f {@link Event#READ} or {@link Event#DELIVER}
   * @param offset the requested offset
   * @param records the returned records
   * @param end the log's end offset, from the response
   */
  public void wasRead(
      String process, long op, String f, long offset, List<OffsetKey> records, long end) {
    JsonObject details = new JsonObject();
    details.addProperty("end", end);
    JsonArray values = new JsonArray();
    records.forEach(record -> values.add(record.key().toString()));
    details.add("values", values);
    for (int i = 0; i < records.size(); i++) {
      if (records.get(i).offset() != offset + i) {
        JsonArray odd = new JsonArray();
        records.forEach(record -> odd.add(record.offset()));
        details.add("offsets", odd);
        break;
      }
    }
    write(process, Event.Type.OK, f, op, details);
  }

  /** Records that a client claims a durable subscription, which starts at the first record. */
  public long claim(String process, String session, String subscription) {
    JsonObject details = new JsonObject();
    details.addProperty("session", session);
    details.addProperty("subscription", subscription);
    return invoke(process, Event.CLAIM, details);
  }

  /** Records that a claim has succeeded, and the offset at which the subscription resumes. */
  public void claimed(String process, long op, long position) {
    JsonObject details = new JsonObject();
    details.addProperty("offset", position);
    write(process, Event.Type.OK, Event.CLAIM, op, details);
  }

  /**
   * Records that a client asks for the delivered records of a subscription that it has claimed.
   *
   * @param claim the number of the claim's operation
   * @param offset the offset of the next record
   */
  public long deliver(String process, long claim, long offset) {
    return ofClaim(process, Event.DELIVER, claim, offset);
  }

  /** Records that a client commits an offset of a subscription that it has claimed. */
  public long commit(String process, long claim, long offset) {
    return ofClaim(process, Event.COMMIT, claim, offset);
  }

  private long ofClaim(String process, String f, long claim, long offset) {
    JsonObject details = new JsonObject();
    details.addProperty("claim", claim);
    details.addProperty("offset", offset);
    return invoke(process, f, details);
  }

  /** Records that a commit was acknowledged. */
  public void committed(String process, long op) {
    write(process, Event.Type.OK, Event.COMMIT, op, new JsonObject());
  }

  /** Records what an instance of the consumer group is handling. */
  public void consumed(String process, long op, List<OffsetKey> records) {
    JsonObject details = new JsonObject();
    details.add(
        "offsets", array(records.stream().map(record -> Long.toString(record.offset())).toList()));
    details.add("values", array(records.stream().map(record -> record.key().toString()).toList()));
    write(process, Event.Type.OK, Event.CONSUME, op, details);
  }

  /**
   * Records the start of a call with a single argument, such as creating a log, registering a
   * producer or submitting a command. Returns the number of the operation.
   */
  public long call(String process, String f, String session, String argument) {
    JsonObject details = new JsonObject();
    details.addProperty("session", session);
    details.addProperty("argument", argument);
    return invoke(process, f, details);
  }

  /**
   * Records the success of an operation that was started with {@link #call}.
   *
   * @param offset the offset of a command, the offset of the newest snapshot for a query, or else
   *     -1
   */
  public void answered(String process, long op, String f, String result, long offset) {
    JsonObject details = new JsonObject();
    details.addProperty("result", result);
    details.addProperty("offset", offset);
    write(process, Event.Type.OK, f, op, details);
  }

  /**
   * Records the ids of a node's runtime-created logs at the end of the run, split by whether they
   * have a leader.
   */
  public void logs(String node, List<String> led, List<String> leaderless) {
    JsonObject details = new JsonObject();
    details.addProperty("node", node);
    details.add("led", array(led));
    details.add("leaderless", array(leaderless));
    write("nemesis", Event.Type.INFO, Event.LOGS, 0, details);
  }

  private static JsonArray array(List<String> texts) {
    JsonArray array = new JsonArray();
    texts.forEach(array::add);
    return array;
  }

  /** Records an event of the nemesis. */
  public void nemesis(String f, String fault, String value) {
    JsonObject details = new JsonObject();
    details.addProperty("fault", fault);
    details.addProperty("value", value);
    write("nemesis", Event.Type.INFO, f, 0, details);
  }

  /**
   * Records a change of the cluster's state.
   *
   * @param up the nodes that run and are not impaired
   * @param cut the directions that are cut
   * @param majority whether the members of some majority can all reach each other
   */
  public void state(List<String> up, List<String> cut, boolean majority) {
    JsonObject details = new JsonObject();
    details.add("up", array(up));
    details.add("cut", array(cut));
    details.addProperty("majority", majority);
    write("nemesis", Event.Type.INFO, Event.STATE, 0, details);
  }

  private long invoke(String process, String f, JsonObject details) {
    lock.lock();
    try {
      long op = lastOp.incrementAndGet();
      write(process, Event.Type.INVOKE, f, op, details);
      return op;
    } finally {
      lock.unlock();
    }
  }

  private void write(String process, Event.Type type, String f, long op, JsonObject details) {
    if (!log.isEmpty()) {
      details.addProperty("log", log);
    }
    lock.lock();
    try {
      out.write(new Event(micros(), process, type, f, op, details).toLine());
      out.write('\n');
      counters.computeIfAbsent(f + type, any -> new LongAdder()).increment();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() throws IOException {
    lock.lock();
    try {
      out.close();
    } finally {
      lock.unlock();
    }
  }
}
