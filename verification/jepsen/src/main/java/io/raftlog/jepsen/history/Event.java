package io.raftlog.jepsen.history;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlog.simulation.checkers.RecordKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of a history.
 *
 * @param micros time since the start of the run
 * @param process the client's name, or {@code nemesis}
 * @param type the kind of event
 * @param f the operation's name
 * @param op the number of the operation, the same for its call and its completion; 0 for other
 *     events
 * @param details all other fields, by name
 */
public record Event(long micros, String process, Type type, String f, long op, JsonObject details) {
  /** Jepsen's kinds of events. */
  public enum Type {
    /** A call. */
    INVOKE,
    /** The operation succeeded. */
    OK,
    /** The operation definitely had no effect. */
    FAIL,
    /** The operation may have had an effect. Also used for events that are not a client's. */
    INFO
  }

  /** Appends records. */
  public static final String APPEND = "append";

  /** Registers a producer, and fences the previous producer with the same id. */
  public static final String REGISTER = "register";

  /** Prefix of the names of the containers with a {@code RaftLogClient}, and of their sessions. */
  public static final String CLIENT = "client";

  /** Reads some records. */
  public static final String READ = "read";

  /** Becomes the owner of a durable subscription. */
  public static final String CLAIM = "claim";

  /** Fetches the records that a durable subscription has delivered. */
  public static final String DELIVER = "deliver";

  /** Fetches the records that one instance of the consumer group is handling. */
  public static final String CONSUME = "consume";

  /** Commits an offset of a durable subscription. */
  public static final String COMMIT = "commit";

  /** Creates a log, or returns the existing log of that name. */
  public static final String CREATE = "create";

  /** Deletes a created log. */
  public static final String DELETE = "delete";

  /** Submits a command with a request id to the state machine. */
  public static final String SUBMIT = "submit";

  /** Reads the state of the state machine. */
  public static final String QUERY = "query";

  /** The argument of a query that must see all acknowledged commands. */
  public static final String LINEARIZABLE = "linearizable";

  /** Lists the runtime-created logs that one node stores at the end of the run. */
  public static final String LOGS = "logs";

  /** Reports the number of snapshots that one node's state machine loaded in the whole run. */
  public static final String LOADS = "loads";

  /**
   * A node or its state machine has stopped unexpectedly, although its process is still running.
   */
  public static final String STOPPED = "stopped";

  /** The nemesis begins to inject a fault. */
  public static final String STRIKE = "strike";

  /** The nemesis has healed a fault. */
  public static final String HEAL = "heal";

  /**
   * The nemesis has injected a fault. The event carries the details, such as the affected nodes.
   */
  public static final String STRUCK = "struck";

  /** The state of the cluster has changed: nodes that are up, and links that are cut. */
  public static final String STATE = "state";

  /** The clients start, or have ended. */
  public static final String WORKLOAD = "workload";

  /** The producers have finished, and the run waits only for the consumers. */
  public static final String PRODUCED = "produced";

  /** A node's process has ended by itself. */
  public static final String DIED = "died";

  /** A node failed to start. */
  public static final String NOT_STARTED = "not-started";

  /** A client had operations without an outcome long after all faults were healed. */
  public static final String UNRESOLVED = "unresolved";

  /** A node could not be read completely at the end. */
  public static final String NOT_READ = "not-read";

  /** A node whose disk was wiped still could not vote long after the faults were healed. */
  public static final String NOT_READMITTED = "not-readmitted";

  /** A {@code RaftLogClient} was not ready long after the faults were healed. */
  public static final String NOT_SERVED = "not-served";

  /** A membership change was requested. */
  public static final String CHANGE = "change";

  /** A membership change has completed. */
  public static final String CHANGED = "changed";

  /** A membership change timed out, or a removed node did not learn of its removal. */
  public static final String NOT_CHANGED = "not-changed";

  /** Size-based retention is enabled for the log. */
  public static final String RETENTION = "retention";

  /** Reports the number of snapshots that one node installed in the whole run. */
  public static final String SNAPSHOTS = "snapshots";

  /** The error of a read before the start offset. */
  public static final String TRIMMED = "OffsetTrimmedException";

  /**
   * Prefix of the names of the processes that read a whole node at the end. The node's name
   * follows.
   */
  public static final String FINAL = "final-";

  private static final Pattern KEY = Pattern.compile("(.+)/(-?\\d+)v(-?\\d+)");

  /** Parses a line. */
  static Event parse(String line) {
    JsonObject object = JsonParser.parseString(line).getAsJsonObject();
    long op = object.has("op") ? object.get("op").getAsLong() : 0;
    return new Event(
        object.get("t").getAsLong(),
        object.get("process").getAsString(),
        Type.valueOf(object.get("type").getAsString().toUpperCase(Locale.ROOT)),
        object.get("f").getAsString(),
        op,
        object);
  }

  /** Returns the event as a line of the history. */
  String toLine() {
    JsonObject object = new JsonObject();
    object.addProperty("t", micros);
    object.addProperty("process", process);
    object.addProperty("type", type.name().toLowerCase(Locale.ROOT));
    object.addProperty("f", f);
    if (op != 0) {
      object.addProperty("op", op);
    }
    details.entrySet().forEach(entry -> object.add(entry.getKey(), entry.getValue()));
    return object.toString();
  }

  /** Returns a detail, which must exist, as a number. */
  public long number(String name) {
    return details.get(name).getAsLong();
  }

  /** Returns a detail as a number, or a default if it does not exist. */
  public long number(String name, long otherwise) {
    JsonElement element = details.get(name);
    return element == null ? otherwise : element.getAsLong();
  }

  /** Returns a detail as text, or an empty string if it does not exist. */
  public String text(String name) {
    JsonElement element = details.get(name);
    return element == null ? "" : element.getAsString();
  }

  /** Returns a detail that is a list, or an empty list if it does not exist. */
  public List<String> texts(String name) {
    List<String> texts = new ArrayList<>();
    JsonElement element = details.get(name);
    if (element != null) {
      element.getAsJsonArray().forEach(one -> texts.add(one.getAsString()));
    }
    return texts;
  }

  /** Parses a record's key, as {@link RecordKey#toString} writes it. */
  static RecordKey key(String text) {
    Matcher matcher = KEY.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException("not a record's key: " + text);
    }
    return new RecordKey(
        matcher.group(1), Long.parseLong(matcher.group(2)), Integer.parseInt(matcher.group(3)));
  }
}
