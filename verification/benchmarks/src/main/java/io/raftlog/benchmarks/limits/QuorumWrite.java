package io.raftlog.benchmarks.limits;

import io.raftlog.benchmarks.contender.Payloads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the minimum cost of a replicated write. One thread sends the bytes to two other threads,
 * which sync them and respond. The sender syncs them too, and waits for the first response. There
 * is no log, no election and no queue, and only one thread for each replica.
 */
final class QuorumWrite implements Stopwatch.Operation {
  private final Stopwatch.Operation disk;
  private final List<Follower> followers;
  private final Selector answers;
  private final ByteBuffer message;
  private long sent;

  /** A connection to another replica, and the number of writes that it has acknowledged. */
  private static final class Follower {
    private final Echo echo;
    private long answered;

    private Follower(Echo echo) {
      this.echo = echo;
    }
  }

  private QuorumWrite(
      Stopwatch.Operation disk, List<Follower> followers, Selector answers, ByteBuffer message) {
    this.disk = disk;
    this.followers = followers;
    this.answers = answers;
    this.message = message;
  }

  /**
   * Connects the replicas.
   *
   * @param batchBytes the size of each write
   * @param disks the operations that sync a batch of that size; the calling thread runs the first
   *     one
   */
  static QuorumWrite connect(int batchBytes, List<Stopwatch.Operation> disks) throws IOException {
    Selector answers = Selector.open();
    List<Follower> followers = new ArrayList<>();
    for (Stopwatch.Operation disk : disks.subList(1, disks.size())) {
      Follower follower = new Follower(Echo.connect(batchBytes, disk));
      follower.echo.client().configureBlocking(false);
      follower.echo.client().register(answers, SelectionKey.OP_READ, follower);
      followers.add(follower);
    }
    ByteBuffer message = ByteBuffer.allocateDirect(batchBytes);
    message.put(new Payloads(batchBytes).create(0)).flip();
    return new QuorumWrite(disks.get(0), followers, answers, message);
  }

  @Override
  public void run() throws Exception {
    sent++;
    for (Follower follower : followers) {
      follower.echo.send(message);
    }
    disk.run();
    while (followers.stream().noneMatch(follower -> follower.answered == sent)) {
      answers.select();
      for (SelectionKey key : answers.selectedKeys()) {
        Follower follower = (Follower) key.attachment();
        if (follower.echo.receive()) {
          follower.answered++;
        }
      }
      answers.selectedKeys().clear();
    }
  }

  @Override
  public void close() throws IOException {
    answers.close();
    for (Follower follower : followers) {
      follower.echo.close();
    }
    disk.close();
  }
}
