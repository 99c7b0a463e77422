package io.raftlog.benchmarks.failover;

import com.google.gson.JsonParser;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Controls a child process that runs {@link ReplicaMain}. Used by one thread; another thread reads
 * the process' output.
 */
final class ReplicaProcess {
  /** The time limit for a start or a response. It is longer than any contender needs. */
  private static final long ANSWER_SECONDS = 120;

  private final int replica;
  private final Process process;
  private final AppendLoop.Listener listener;
  private final BlockingQueue<List<String>> answers = new LinkedBlockingQueue<>();

  ReplicaProcess(int replica, Process process, AppendLoop.Listener listener) {
    this.replica = replica;
    this.process = process;
    this.listener = listener;
    Thread reader = new Thread(this::readOutput, "replica-" + replica);
    reader.setDaemon(true);
    reader.start();
  }

  /** The replica's number, from 0. */
  int replica() {
    return replica;
  }

  /**
   * Waits until the replica is running, and returns the settings that decide when a leader is
   * considered dead. Blocks.
   */
  Map<String, String> awaitReady() throws IOException, InterruptedException {
    Map<String, String> timing = new TreeMap<>();
    JsonParser.parseString(answer(ReplicaMain.READY).get(1))
        .getAsJsonObject()
        .entrySet()
        .forEach(setting -> timing.put(setting.getKey(), setting.getValue().getAsString()));
    return timing;
  }

  /** Asks the replica for its state. Blocks. */
  State state() throws IOException, InterruptedException {
    tell(ReplicaMain.STATE);
    List<String> answer = answer(ReplicaMain.STATE);
    return new State(Boolean.parseBoolean(answer.get(1)), Long.parseLong(answer.get(2)));
  }

  /** Tells the process to start appending. Does not wait for a response. */
  void startLoad() throws IOException {
    tell(ReplicaMain.START);
  }

  /** Tells the process to stop appending. Does not wait for a response. */
  void stopLoad() throws IOException {
    tell(ReplicaMain.STOP);
  }

  /** Compares the acknowledged records with those of the replica. Blocks. */
  Audit audit(List<String> acknowledged) throws IOException, InterruptedException {
    tell(ReplicaMain.AUDIT + " " + String.join(" ", acknowledged));
    List<String> answer = answer(ReplicaMain.AUDIT);
    return new Audit(
        Long.parseLong(answer.get(1)),
        Long.parseLong(answer.get(2)),
        Long.parseLong(answer.get(3)));
  }

  /** Kills the process with SIGKILL. Does not wait until it has ended. */
  void kill() {
    process.destroyForcibly();
  }

  /** Waits until the process has ended. */
  void awaitEnd() throws InterruptedException {
    process.waitFor();
  }

  private void tell(String text) throws IOException {
    OutputStream out = process.getOutputStream();
    out.write((text + "\n").getBytes(StandardCharsets.UTF_8));
    out.flush();
  }

  private List<String> answer(String word) throws IOException, InterruptedException {
    List<String> answer = answers.poll(ANSWER_SECONDS, TimeUnit.SECONDS);
    if (answer == null || !answer.get(0).equals(word)) {
      throw new IOException("replica " + replica + " should say " + word + ", says " + answer);
    }
    return answer;
  }

  private void readOutput() {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(ReplicaMain.MARK)) {
          handleLine(words(line.substring(ReplicaMain.MARK.length())));
        }
      }
      answers.add(List.of("nothing: it has ended"));
    } catch (IOException e) {
      answers.add(List.of("nothing: " + e));
    }
  }

  private static List<String> words(String text) {
    // The rest of a "ready" line is JSON, which may contain spaces.
    return List.of(text.split(" ", text.startsWith(ReplicaMain.READY) ? 2 : -1));
  }

  private void handleLine(List<String> words) {
    if (!words.get(0).equals(ReplicaMain.ACKNOWLEDGED)) {
      answers.add(words);
    } else if (words.size() == 4) {
      listener.acknowledged(
          Long.parseLong(words.get(1)), Long.parseLong(words.get(2)), Long.parseLong(words.get(3)));
    }
  }

  /**
   * The state of a replica.
   *
   * @param leads whether the replica is the leader, as far as it knows
   * @param records the number of its records
   */
  record State(boolean leads, long records) {}

  /**
   * The errors in a replica's records at the end.
   *
   * @param lost acknowledged records that the replica lacks
   * @param duplicates records that the replica has more than once
   * @param foreign records that the load had not appended
   */
  record Audit(long lost, long duplicates, long foreign) {
    Audit worseOf(Audit other) {
      return new Audit(
          Math.max(lost, other.lost),
          Math.max(duplicates, other.duplicates),
          Math.max(foreign, other.foreign));
    }
  }
}
