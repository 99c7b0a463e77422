package io.raftlog.trials.clients;

import static io.raftlog.trials.clients.ClientsProcess.number;

import io.raftlog.RaftLogClient;
import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.Console;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.audit.Findings;
import io.raftlog.harness.audit.Ledger;
import io.raftlog.harness.audit.LogAudit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * An end-to-end test with three members and four clients, each in its own process. The clients
 * publish records, and consume them as one consumer group. Owned by the main thread.
 *
 * <ol>
 *   <li>A member that serves clients is killed and restarted, twice. Then a member is paused.
 *   <li>A client is killed and restarted. Another client is paused.
 *   <li>Each member's log must contain every record once and in order, at its acknowledged offset.
 *   <li>Every record must have been handled, and records with the same key must have been handled
 *       in order.
 * </ol>
 */
public final class ClientsTrial {
  private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
  private static final List<String> CLIENTS = List.of("c1", "c2", "c3", "c4");

  /**
   * The number of newly acknowledged appends that counts as proof that a client is making progress.
   */
  private static final int APPENDS_PER_STEP = 50;

  private static final int READ_BATCH = 1_000;

  private final Console console;
  private final ProcessCluster cluster;
  private final Map<String, String> endpoints = FreePorts.addressesFor(MEMBERS);
  private final Journal acknowledged;
  private final Journal handled;

  private ClientsTrial(
      Console console, ProcessCluster cluster, Journal acknowledged, Journal handled) {
    this.console = console;
    this.cluster = cluster;
    this.acknowledged = acknowledged;
    this.handled = handled;
  }

  /** Runs the test. The system property {@code data} is the parent of its temporary directory. */
  public static void main(String[] arguments) {
    Console console = Console.standard();
    ProcessCluster cluster =
        new ProcessCluster("clients", ClientsProcess.class, MEMBERS.size(), console);
    boolean verified =
        cluster.verify(
            () -> {
              try (Journal acknowledged = Journal.ofAcknowledged(cluster.directory());
                  Journal handled = Journal.ofHandled(cluster.directory())) {
                new ClientsTrial(console, cluster, acknowledged, handled).steps();
              }
            });
    System.exit(verified ? 0 : 1);
  }

  private void steps() throws IOException, InterruptedException {
    console.say(
        "starting %d members and %d clients, each in a process of its own",
        MEMBERS.size(), CLIENTS.size());
    startMembers(MEMBERS);
    CLIENTS.forEach(id -> cluster.start(id, endpoints));
    awaitShares(CLIENTS);
    console.say(
        "each client publishes a record every %d ms, and handles a share of %d slices",
        ClientsProcess.PACE_MILLIS, ClientsProcess.SLICES);
    killMember(servingMember(true));
    killMember(servingMember(false));
    pauseMember(servingMember(true));
    killClient("c1");
    pauseClient("c2");
    checkHandling(checkLogs());
  }

  private void startMembers(List<String> ids) throws InterruptedException {
    ids.forEach(id -> cluster.start(id).command(endpoint(id)));
    cluster.await(
        ids + " to be ready",
        () -> ids.stream().allMatch(id -> cluster.node(id).told("ready") == 1));
  }

  private String endpoint(String member) {
    return Objects.requireNonNull(endpoints.get(member));
  }

  /**
   * Picks a member that serves clients. Prefers the leader if {@code leading} is true, and a
   * follower otherwise.
   */
  private ChildProcess servingMember(boolean leading) throws InterruptedException {
    awaitAppends(CLIENTS);
    ChildProcess leader = cluster.leader();
    return MEMBERS.stream()
        .map(cluster::node)
        .max(
            Comparator.comparing((ChildProcess member) -> !clientsOf(member).isEmpty())
                .thenComparing(member -> member.equals(leader) == leading))
        .orElseThrow();
  }

  private List<String> clientsOf(ChildProcess member) {
    return CLIENTS.stream()
        .filter(id -> cluster.node(id).told("member") == number(member.nodeId()))
        .toList();
  }

  private void killMember(ChildProcess member) throws IOException, InterruptedException {
    loseMember("kill -9", member, () -> cluster.kill(member));
    startMembers(List.of(member.nodeId()));
  }

  private void pauseMember(ChildProcess member) throws IOException, InterruptedException {
    loseMember("pause", member, member::pause);
    member.resume();
  }

  private void loseMember(String fault, ChildProcess member, ProcessCluster.Steps strike)
      throws IOException, InterruptedException {
    String role = member.equals(cluster.leader()) ? "leader" : "follower";
    List<String> served = clientsOf(member);
    long fromMillis = System.currentTimeMillis();
    strike.run();
    cluster.await(served + " to move", () -> clientsOf(member).isEmpty());
    awaitAppends(CLIENTS);
    console.say(
        "%s of the %s %s, which served %s: appends went on after %s",
        fault,
        role,
        member.nodeId(),
        String.join(", ", served),
        served.stream()
            .map(id -> longestPauseMillis(id, fromMillis) + " ms")
            .collect(Collectors.joining(", ")));
  }

  /**
   * Returns the longest interval since {@code fromMillis} in which the client received no
   * acknowledgement.
   */
  private long longestPauseMillis(String client, long fromMillis) {
    long last = fromMillis;
    long longest = 0;
    for (Journal.Entry entry : acknowledged.entries()) {
      if (entry.client() == number(client) && entry.millis() > last) {
        longest = Math.max(longest, entry.millis() - last);
        last = entry.millis();
      }
    }
    return longest;
  }

  private void killClient(String id) throws IOException, InterruptedException {
    loseClient("kill -9", id, () -> cluster.kill(cluster.node(id)));
    cluster.start(id, endpoints);
    awaitShares(List.of(id));
    console.say("%s is started again, resumes its producer, and has slices again", id);
  }

  private void pauseClient(String id) throws IOException, InterruptedException {
    loseClient("pause", id, cluster.node(id)::pause);
    cluster.node(id).resume();
    awaitShares(List.of(id));
    console.say("%s runs on, and has slices again", id);
  }

  private void loseClient(String fault, String id, ProcessCluster.Steps strike)
      throws IOException, InterruptedException {
    awaitShares(List.of(id));
    double fromSeconds = console.seconds();
    strike.run();
    awaitAppends(CLIENTS.stream().filter(other -> !other.equals(id)).toList());
    awaitHandled(
        acknowledged.entries().stream().mapToLong(Journal.Entry::offset).max().orElseThrow() + 1);
    console.say(
        "%s of the client %s: the others had taken over its slices after %.1f s",
        fault, id, console.seconds() - fromSeconds);
  }

  /**
   * Waits until each of these clients is publishing and has handled a newly published record, which
   * shows that it owns a slice.
   */
  private void awaitShares(List<String> clients) throws InterruptedException {
    awaitAppends(clients);
    long end = acknowledged.entries().stream().mapToLong(Journal.Entry::offset).max().orElseThrow();
    for (String id : clients) {
      cluster.await(
          id + " to handle records",
          () ->
              handled.entries().stream()
                  .anyMatch(call -> call.offset() > end && call.client() == number(id)));
    }
  }

  private void awaitAppends(List<String> clients) throws InterruptedException {
    int known = acknowledged.entries().size();
    for (String id : clients) {
      cluster.await(
          "appends of " + id,
          () ->
              acknowledged.entries().stream()
                      .skip(known)
                      .filter(entry -> entry.client() == number(id))
                      .count()
                  >= APPENDS_PER_STEP);
    }
  }

  private void awaitHandled(long endOffset) throws InterruptedException {
    BitSet offsets = new BitSet();
    cluster.await(
        "the records before offset " + endOffset + " to be handled",
        () -> {
          handled.entries().forEach(call -> offsets.set(Math.toIntExact(call.offset())));
          return offsets.nextClearBit(0) >= endOffset;
        });
  }

  /** Ends the publishing, and reads the log through each member. Returns the number of records. */
  private long checkLogs() throws InterruptedException {
    List<Ledger> ledgers = new ArrayList<>();
    CLIENTS.forEach(id -> cluster.node(id).command("stop"));
    for (String id : CLIENTS) {
      cluster.await(id + " to flush", () -> cluster.node(id).told("published") >= 0);
      ledgers.add(ledger(id, cluster.node(id).told("published")));
    }
    List<Findings> logs = new ArrayList<>();
    for (String member : MEMBERS) {
      try (RaftLogClient auditor = ClientsProcess.connect("auditor", List.of(endpoint(member)))) {
        logs.add(
            new LogAudit(ledgers)
                .read(member, auditor.log(ClientsProcess.LOG), READ_BATCH, count -> {}));
      }
    }
    Findings findings = logs.stream().reduce(Findings::or).orElseThrow();
    console.say("the log of each member: %s", findings.describe());
    TrialException.unless(findings.isClean(), "the logs differ from what was published");
    return findings.records();
  }

  /**
   * Collects a client's acknowledged offsets. Fails if a sequence number was acknowledged twice,
   * because a restarted client republishes a record only if the log has lost it.
   */
  private Ledger ledger(String client, long published) {
    Ledger ledger = new Ledger(client, new Orders(number(client), published));
    BitSet sequences = new BitSet();
    for (Journal.Entry entry : acknowledged.entries()) {
      if (entry.client() == number(client)) {
        int sequence = Math.toIntExact(entry.sequence());
        TrialException.unless(
            sequence < published && !sequences.get(sequence),
            "an acknowledged record was lost: " + entry);
        sequences.set(sequence);
        if (entry.offset() >= 0) {
          ledger.acknowledged(sequence, entry.offset());
        }
      }
    }
    return ledger;
  }

  private void checkHandling(long records) throws InterruptedException {
    awaitHandled(records);
    Handling handling = Handling.of(handled.entries());
    TrialException.unless(
        handling.reordered() == 0,
        handling.reordered() + " records were handled out of the order of their key");
    console.say(
        "each record was handled, in the order of its key: %s; %,d came again after a takeover",
        handling.byClient().entrySet().stream()
            .map(share -> share.getValue() + " by c" + share.getKey())
            .collect(Collectors.joining(", ")),
        handling.again());
  }
}
