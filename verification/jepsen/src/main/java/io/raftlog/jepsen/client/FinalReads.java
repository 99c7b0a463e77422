package io.raftlog.jepsen.client;

import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.HistoryWriter;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Reads the logs and the state machine of a node at the end of a run. */
public final class FinalReads {
  private static final int MAX_RECORDS = 500;
  private static final long TIMEOUT_MILLIS = 10_000;
  private static final long PAUSE_MILLIS = 200;

  private final HistoryWriter history;
  private final Servers servers;

  /** Creates a reader. */
  public FinalReads(HistoryWriter history, Servers servers) {
    this.history = history;
    this.servers = servers;
  }

  /**
   * Reads a node's log from the first retained record to the end. The first read is linearizable,
   * so that it returns the current end of the log. The others are local.
   *
   * @return whether the end was reached in time
   */
  public boolean read(String node, long seconds) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    long offset = 0;
    long end = -1;
    while (System.nanoTime() - deadline < 0) {
      try (NodeConnection connection = servers.open(node)) {
        while (System.nanoTime() - deadline < 0) {
          Answer answer = readOnce(connection, node, end < 0, offset);
          if (end < 0 && answer.isTrimmed() && answer.number(1) > offset) {
            offset = answer.number(1);
            continue;
          }
          if (!answer.ok()) {
            break;
          }
          offset += records(answer);
          end = Math.max(end, answer.number(0));
          if (offset >= end) {
            return true;
          }
        }
      } catch (IOException notThere) {
        // Try again until the time is up.
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    return false;
  }

  /**
   * Waits until all of a node's runtime-created logs have a leader, or until the timeout, and
   * writes their ids to the history. Then reads each log that has a leader.
   *
   * @return whether all reads completed in time
   */
  public boolean readCreatedLogs(String node, long seconds) throws InterruptedException {
    // Use the deletion of a nonexistent log as a barrier: it completes only after the node has
    // applied all earlier creations and deletions.
    if (!await(node, "delete none", Answer::ok, seconds).ok()) {
      return false;
    }
    Answer logs = await(node, "logs", answer -> answer.ok() && ids(answer, 1).isEmpty(), seconds);
    if (!logs.ok()) {
      return false;
    }
    history.logs(node, ids(logs, 0), ids(logs, 1));
    for (String id : ids(logs, 0)) {
      if (!new FinalReads(history.ofLog(id), new CreatedLog(servers, id)).read(node, seconds)) {
        return false;
      }
    }
    return true;
  }

  private static List<String> ids(Answer logs, int field) {
    return Arrays.stream(logs.fields().get(field).split(",", -1))
        .filter(id -> !id.isEmpty())
        .toList();
  }

  /**
   * Queries a node's state machine linearizably, and writes the result to the history.
   *
   * @return whether the node responded in time
   */
  public boolean readMachine(String node, long seconds) throws InterruptedException {
    String process = Event.FINAL + node;
    long op = history.call(process, Event.QUERY, node, Event.LINEARIZABLE);
    Answer answer = await(node, Event.QUERY + " " + Event.LINEARIZABLE, Answer::ok, seconds);
    MachineClient.record(history, process, op, Event.QUERY, answer);
    return answer.ok();
  }

  /**
   * Retries a request until the response matches {@code wanted} or the timeout expires. Returns the
   * last response.
   */
  private Answer await(String node, String request, Predicate<Answer> wanted, long seconds)
      throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (true) {
      Answer answer;
      try (NodeConnection connection = servers.open(node)) {
        answer = connection.ask(request, 2 * TIMEOUT_MILLIS);
      } catch (IOException notThere) {
        answer = Answer.NONE;
      }
      if (wanted.test(answer) || System.nanoTime() - deadline > 0) {
        return answer;
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
  }

  private Answer readOnce(NodeConnection connection, String node, boolean linearizable, long offset)
      throws InterruptedException {
    String process = Event.FINAL + node;
    long op = history.read(process, connection.session(), linearizable, offset);
    Answer answer =
        connection.ask(
            Requests.read(linearizable, offset, MAX_RECORDS, TIMEOUT_MILLIS, 0),
            2 * TIMEOUT_MILLIS);
    ReaderClient.record(history, process, op, offset, answer);
    return answer;
  }

  static int records(Answer answer) {
    String records = answer.fields().get(1);
    return records.isEmpty() ? 0 : records.split(",", -1).length;
  }
}
