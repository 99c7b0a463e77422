package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.AppendResponse;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.PreVoteRequest;
import io.raftlog.internal.format.message.PreVoteResponse;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.format.message.VoteRequest;
import io.raftlog.internal.format.message.VoteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Runs only n1's core. The test scripts the other nodes and inspects every message from n1. */
final class LoneCore {
  private final CoreCluster cluster;
  private final Server server;
  private final List<Envelope> inbox = new ArrayList<>();

  private LoneCore(CoreCluster cluster) {
    this.cluster = cluster;
    this.server = cluster.server("n1");
    cluster.holdTimers();
    cluster.network().hold(e -> true);
    cluster.checks().othersArePlayed();
    server.start();
  }

  /** Starts n1 as a voter of a bootstrapped cluster, with entries of the given terms. */
  static LoneCore voter(int nodes, long term, String terms) {
    CoreCluster cluster = CoreCluster.of(nodes);
    cluster.preset("n1", term, terms);
    return new LoneCore(cluster);
  }

  /** Starts n1 with an empty disk. */
  static LoneCore unbootstrapped(int nodes) {
    return new LoneCore(CoreCluster.of(nodes));
  }

  /** Starts n1 as a newly elected leader whose no-op entry is durable only on its own disk. */
  static LoneCore leader(int nodes, long term, String terms) {
    LoneCore lone = voter(nodes, term - 1, terms);
    lone.becomeCandidate();
    for (int i = 2; i <= nodes; i++) {
      lone.receive("n" + i, new VoteResponse(term, true));
    }
    lone.advance(1);
    return lone;
  }

  /** Calls an election, and has all voters grant the pre-vote. */
  void becomeCandidate() {
    server.expireTimer();
    long term = only(PreVoteRequest.class).term();
    for (NodeId id : cluster.ids()) {
      if (!id.equals(server.id())) {
        receive(id.value(), new PreVoteResponse(term - 1, term, true));
      }
    }
    advance(1);
    sent(VoteRequest.class);
  }

  // ---- inputs to n1

  /** Delivers a message from a bootstrapped peer that knows n1's current incarnation. */
  void receive(String from, RaftMessage message) {
    receive(envelope(from, CoreCluster.FORMATION, 1, 1, message));
  }

  /** Delivers a message from a peer that has not been bootstrapped. */
  void receiveUnbootstrapped(String from, RaftMessage message) {
    receive(envelope(from, Envelope.UNBOOTSTRAPPED, 1, 1, message));
  }

  void receive(Envelope envelope) {
    cluster.deliver(envelope);
  }

  /** Wraps a message to n1, with the given incarnation numbers of its sender and of n1. */
  static Envelope envelope(
      String from, UUID formation, int incarnation, int toIncarnation, RaftMessage message) {
    return new Envelope(
        new NodeId(from),
        new NodeId("n1"),
        formation,
        CoreCluster.incarnation(from, incarnation),
        CoreCluster.incarnation("n1", toIncarnation),
        message);
  }

  /** Creates an append request with entries of the given terms after {@code prevIndex}. */
  AppendRequest append(
      long term, long requestId, long prevIndex, long prevTerm, long commit, String terms) {
    return new AppendRequest(
        term,
        requestId,
        prevIndex,
        prevTerm,
        commit,
        false,
        0,
        false,
        cluster.extents(prevIndex + 1, terms));
  }

  static AppendResponse acknowledgement(long term, long requestId, long matchIndex) {
    return new AppendResponse(term, requestId, true, matchIndex, 0, 0, 0, 0, false, false);
  }

  void advance(long millis) {
    cluster.run(millis);
  }

  // ---- outputs of n1

  /** Removes and returns all messages that n1 has sent. */
  List<Envelope> sent() {
    List<Envelope> all = new ArrayList<>(inbox);
    inbox.clear();
    all.addAll(cluster.network().takeHeld());
    return all;
  }

  /** Removes and returns n1's sent messages of one type, and keeps the other messages. */
  <M extends RaftMessage> List<M> sent(Class<M> kind) {
    return sentTo(null, kind);
  }

  <M extends RaftMessage> List<M> sentTo(
      @org.jspecify.annotations.Nullable String to, Class<M> kind) {
    List<M> found = new ArrayList<>();
    List<Envelope> rest = new ArrayList<>();
    for (Envelope envelope : sent()) {
      boolean isTo = to == null || envelope.to().value().equals(to);
      if (isTo && kind.isInstance(envelope.message())) {
        found.add(kind.cast(envelope.message()));
      } else {
        rest.add(envelope);
      }
    }
    inbox.addAll(rest);
    return found;
  }

  /** Removes n1's sent messages of one type and returns the newest. Fails if there is none. */
  <M extends RaftMessage> M only(Class<M> kind) {
    List<M> all = sent(kind);
    if (all.isEmpty()) {
      throw new AssertionError("no " + kind.getSimpleName() + " was sent");
    }
    return all.get(all.size() - 1);
  }

  Server server() {
    return server;
  }

  RaftCore core() {
    return server.core();
  }

  Disk disk() {
    return server.disk();
  }

  CoreCluster cluster() {
    return cluster;
  }

  Role.Kind role() {
    return core().role().kind();
  }
}
