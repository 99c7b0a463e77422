package io.raftlog.internal.cluster;

import io.raftlog.Members;
import io.raftlog.NodeClosedException;
import io.raftlog.NodeId;
import io.raftlog.internal.catalog.Catalog;
import io.raftlog.internal.catalog.MemberRole;
import io.raftlog.internal.catalog.Roster;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.TransportContext;
import io.raftlog.spi.TransportListener;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one node in step with its cluster's logs and members. It has two threads, both started on
 * first use: the agent's never blocks, and the reconciler's waits for the storage. Any thread.
 */
public final class ClusterAgent {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterAgent.class);

  /** The pause between rounds while a new log elects its leader, or a call waits. */
  private static final long CALL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** The pause during a change of members, which may take hours. */
  private static final long CHANGE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  private final ClusterContext node;
  private final AgentThread agentThread;
  private final AgentThread reconcilerThread;
  private final FirstElections elections;
  private final Reconciler reconciler;
  private final CatalogLog catalog;
  private final NoteInbox inbox;
  private final AddressBook addresses;
  private final Gossip gossip;
  private final KnownCluster known;
  private final ChangeDriver driver;
  private final Waits waits;
  private final CatalogClient client;
  private final StatusPolls polls;
  private final LogCalls logCalls;
  private final Members members;
  private volatile LocalState wanted;

  /**
   * When this node last ran as a member. After its removal it stays connected for one more note.
   */
  private long memberNanos = System.nanoTime() - Gossip.INTERVAL_NANOS;

  /**
   * Opens the node's logs. Blocks.
   *
   * @param frames gets all that the transport delivers, but notes
   * @throws io.raftlog.NodeStartException when the stored data cannot be read or trusted
   */
  public ClusterAgent(ClusterContext node, NodeStorage storage, TransportListener frames) {
    this.node = node;
    agentThread = new AgentThread("raftlog-" + node.id() + "-cluster", this::work);
    reconcilerThread = new AgentThread("raftlog-" + node.id() + "-reconciler", this::reconcile);
    elections = new FirstElections(node, agentThread::wakeUp);
    reconciler = new Reconciler(node, storage, elections);
    wanted = reconciler.applied();
    catalog = new CatalogLog(node, elections, agentThread::wakeUp);
    catalog.openIfDue(wanted);
    inbox = new NoteInbox(node.id(), frames, agentThread::wakeUp);
    addresses = new AddressBook(node, wanted);
    gossip = new Gossip(node, addresses);
    known = new KnownCluster(node, gossip, wanted);
    driver = new ChangeDriver(node, catalog, gossip);
    waits = new Waits(node.callbacks(), agentThread::wakeUp);
    client = new CatalogClient(node, catalog, reconciler, waits);
    polls = new StatusPolls(node, gossip, addresses, catalog, driver, () -> wanted, waits);
    logCalls = new LogCalls(node, catalog, client, waits, gossip, reconciler);
    members = new MemberCalls(node, client, addresses, known, polls);
  }

  /** Starts the transport with the members that this node knows. Blocks. */
  public void connect(String clusterId) {
    node.transport()
        .start(
            new TransportContext(
                clusterId, node.id(), node.self().incarnation(), addresses.members()),
            inbox);
  }

  /** To be called when the transport and the loop run. */
  public void start() {
    if (known.isRemoved()) {
      node.logs().close();
    } else if (node.logs().replica(Catalog.LOG_ID).isPresent()) {
      catalog.startMachine();
    }
    reconcilerThread.enable();
    agentThread.enable();
    if (node.isAloneOnANetwork()) {
      agentThread.wakeUp(); // to end the listening
    }
  }

  private long work() {
    long now = System.nanoTime();
    for (NoteInbox.Arrival arrival = inbox.poll(); arrival != null; arrival = inbox.poll()) {
      NodeId from = arrival.from();
      if (gossip.provesSecondCluster(arrival, known.roster())) {
        known.leaveSecondCluster(from, Objects.requireNonNull(arrival.note()).roster());
      }
      gossip.receive(arrival, known.roster(), now).ifPresent(note -> receive(from, note, now));
    }
    catalog.state().ifPresent(state -> known.learn(state, now));
    LocalState next = known.wanted(now);
    if (!next.equals(wanted) || catalog.isDue(next)) {
      wanted = next;
      reconcilerThread.wakeUp();
    }
    LocalState local = reconciler.applied();
    if (!local.isRemoved()) {
      memberNanos = now;
      addresses.follow(next);
      driver.work(local, now);
    } else if (now - memberNanos >= Gossip.INTERVAL_NANOS) {
      addresses.leave();
    }
    boolean hasCalls = waits.work();
    Optional<List<NodeId>> founding = client.takeWanted();
    founding.ifPresent(catalog::proposeFounding);
    Note.Kind kind = founding.isPresent() ? Note.Kind.WANTS_CATALOG : noteKind(local);
    gossip.work(kind, founding.orElse(List.of()), next.roster(), now);
    if (elections.work(now)) {
      return CALL_NANOS;
    }
    if (next.roster().phase() != Roster.Phase.SETTLED
        || !next.departing().isEmpty()
        || known.listeningNanos(now) > 0
        || (catalog.isOpen() && !next.roster().isAgreed())) {
      return CHANGE_NANOS;
    }
    return hasCalls ? CALL_NANOS : gossip.pauseNanos(now);
  }

  private void receive(NodeId from, Note note, long nowNanos) {
    known.learn(note.roster(), nowNanos);
    switch (note.kind()) {
      case WANTS_CATALOG -> catalog.proposeFounding(note.leaving());
      case POLL -> polls.onPoll(from, note);
      case ANSWER -> polls.onAnswer(from, note);
      case PLAIN, CAUGHT_UP, DEPARTED -> {}
    }
  }

  private Note.Kind noteKind(LocalState local) {
    if (local.isRemoved()) {
      return Note.Kind.DEPARTED;
    }
    return driver.isReadyToJoin(local) ? Note.Kind.CAUGHT_UP : Note.Kind.PLAIN;
  }

  private long reconcile() {
    if (client.hasFailed()) {
      return AgentThread.UNTIL_WOKEN;
    }
    try {
      reconciler.apply(wanted);
      if (catalog.openIfDue(reconciler.applied())) {
        catalog.startMachine();
      }
    } catch (NodeClosedException e) {
      return AgentThread.UNTIL_WOKEN;
    } catch (Throwable e) {
      client.fail(e);
      LOG.error(
          "node={} cannot follow the cluster's logs and members; correct the cause, and restart it",
          node.id(),
          e);
    }
    agentThread.wakeUp();
    return AgentThread.UNTIL_WOKEN;
  }

  public LogCalls logs() {
    return logCalls;
  }

  public Members members() {
    return members;
  }

  /** Whether this node still follows the catalog. */
  public boolean isAlive() {
    return !client.hasFailed() && !known.isRemoved();
  }

  /** Whether this node has the logs that were created before its start. */
  public boolean hasAllLogs() {
    return catalog.hasCaughtUp(reconciler.applied());
  }

  /** Whether this node is a member that is not meant to vote. */
  public boolean isLearner() {
    return wanted
        .roster()
        .seat(node.id())
        .filter(
            seat ->
                seat.role() == MemberRole.LEARNER
                    || (seat.role() == MemberRole.VOTER && seat.target() == MemberRole.LEARNER))
        .isPresent();
  }

  /** Ends both threads, and fails the calls that wait. May be called again after an interrupt. */
  public void close() throws InterruptedException {
    agentThread.stop();
    waits.close(node.closed());
    reconcilerThread.stop();
  }
}
