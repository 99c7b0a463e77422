package io.raftlog.jepsen.cluster;

import io.raftlog.jepsen.client.Answer;
import io.raftlog.jepsen.client.Servers;
import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.node.NodeMain;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.testcontainers.containers.Network;

/**
 * The nodes of a run, and the operations that inject faults into them. Owned by the nemesis'
 * thread, except for the methods of {@link Servers}, which clients call.
 *
 * <p>The topology listener is notified before a fault is injected, and after it is healed. The
 * checkers therefore never expect progress when the cluster cannot make any.
 */
public final class Cluster implements Servers, Closeable {
  private static final long START_SECONDS = 120;
  private static final long POLL_MILLIS = 100;

  private final Capabilities capabilities;
  private final Network network;
  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final Map<String, String> addresses = new TreeMap<>();
  private final List<String> clients = new ArrayList<>();
  private final Set<String> running = new ConcurrentSkipListSet<>();
  private final Set<String> up = new TreeSet<>();
  private final Set<String> paused = new TreeSet<>();
  private final Set<String> full = new TreeSet<>();

  /**
   * Nodes whose disks were wiped, and that have not yet been seen to vote again. They do not count
   * toward a majority.
   */
  private final Set<String> learners = new TreeSet<>();

  private final Set<Topology.Direction> cut = new TreeSet<>();
  private final Map<String, LinkShape> shapes = new TreeMap<>();

  /** Descriptions of the unexpected stops detected since the last call to {@link #takeStops}. */
  private final Set<String> stops = new TreeSet<>();

  private final Consumer<Topology> listener;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** See {@link Topology#voterSets}. */
  private List<Set<String>> voterSets = List.of();

  private Cluster(Capabilities capabilities, Network network, Consumer<Topology> listener) {
    this.capabilities = capabilities;
    this.network = network;
    this.listener = listener;
  }

  /**
   * Starts a cluster and waits until it has a leader.
   *
   * @param size number of nodes
   * @param clients number of additional containers, each with a {@code RaftLogClient}
   * @param cpus the CPU limit of each member, which then runs as in production, with TLS and
   *     default settings; 0 for members that are prepared for faults
   * @param base the base image; see {@link Image#make}
   * @param subnet the first three octets of the IP addresses in the private network
   * @param mutated directories of classes that replace the original ones; may be empty
   * @param disk the directory for the files that contain the nodes' file systems
   * @param folder the folder of the run, which receives the nodes' logs
   * @param listener receives the state of the nodes and links at each change
   * @return the cluster
   */
  public static Cluster start(
      int size,
      int clients,
      double cpus,
      String base,
      String subnet,
      List<Path> mutated,
      Path disk,
      Path folder,
      Consumer<Topology> listener)
      throws IOException, InterruptedException {
    Path work = java.nio.file.Files.createDirectories(folder.resolve("work"));
    String image = Image.make(base, work);
    Capabilities capabilities = Capabilities.probe(image, work);
    Network network =
        Network.builder()
            .createNetworkCmdModifier(
                command ->
                    command.withIpam(
                        new com.github.dockerjava.api.model.Network.Ipam()
                            .withConfig(
                                new com.github.dockerjava.api.model.Network.Ipam.Config()
                                    .withSubnet(subnet + ".0/24"))))
            .build();
    Cluster cluster = new Cluster(capabilities, network, listener);
    try {
      cluster.create(
          size,
          clients,
          subnet,
          mutated,
          disk,
          new ClusterSetting(image, network.getId(), folder, cpus));
      cluster.awaitLeader(START_SECONDS);
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  private void create(
      int size,
      int clientCount,
      String subnet,
      List<Path> mutated,
      Path disk,
      ClusterSetting setting)
      throws IOException, InterruptedException {
    for (int i = 1; i <= size; i++) {
      addresses.put("n" + i, subnet + "." + (10 + i));
    }
    voterSets = List.of(Set.copyOf(addresses.keySet()));
    String classPath = ClassPath.stage(mutated, setting.directory("classes"), "/app");
    if (setting.cpus() > 0) {
      createCertificate(setting.directory("classes"));
    }
    for (Map.Entry<String, String> member : addresses.entrySet()) {
      String name = member.getKey();
      Volume volume = volume(name, disk, setting, capabilities.volumes().isEmpty());
      String script =
          setting.cpus() > 0
              ? NodeScript.ofProduction(name, classPath, addresses)
              : NodeScript.of(
                  name,
                  classPath,
                  addresses,
                  !capabilities.netem().isEmpty(),
                  capabilities.clock().isEmpty());
      nodes.put(name, new Node(setting, capabilities, name, member.getValue(), volume, script));
    }
    List<String> hosts = List.copyOf(addresses.values());
    for (int i = 1; i <= clientCount; i++) {
      String name = Event.CLIENT + i;
      String address = subnet + "." + (100 + i);
      clients.add(name);
      addresses.put(name, address);
      String script = NodeScript.ofClient(name, classPath, hosts);
      nodes.put(
          name,
          new Node(
              setting, capabilities, name, address, volume(name, disk, setting, false), script));
    }
    for (Node node : nodes.values()) {
      node.create();
      running.add(node.name());
    }
    for (Node node : nodes.values()) {
      if (!node.awaitAnswer(START_SECONDS)) {
        throw new IllegalStateException(node.name() + " did not start; see its log");
      }
      up.add(node.name());
    }
    notifyListener();
  }

  /** Creates one self-signed certificate for all members. */
  private void createCertificate(Path directory) {
    Shell.must(
        "openssl",
        "req",
        "-x509",
        "-newkey",
        "rsa:2048",
        "-nodes",
        "-days",
        "90",
        "-subj",
        "/CN=member",
        "-addext",
        "subjectAltName=IP:" + String.join(",IP:", addresses.values()),
        "-keyout",
        directory.resolve(NodeMain.KEY_FILE).toString(),
        "-out",
        directory.resolve(NodeMain.CERTIFICATE_FILE).toString());
  }

  private static Volume volume(
      String name, Path disk, ClusterSetting setting, boolean ownFileSystem) throws IOException {
    return Volume.create(
        disk.resolve(setting.folder().getFileName() + "-" + name + ".ext4"),
        setting.directory("work").resolve("data-" + name),
        ownFileSystem);
  }

  /** The capabilities of this machine. */
  public Capabilities capabilities() {
    return capabilities;
  }

  /** The names of the members, and of a node that is being added. */
  public List<String> nodes() {
    return voterSets.stream().flatMap(Set::stream).distinct().sorted().toList();
  }

  /** The names of all nodes, including removed ones, but no clients. */
  public List<String> containers() {
    return withoutClients(nodes.keySet());
  }

  private List<String> withoutClients(Collection<String> names) {
    return names.stream().filter(name -> !clients.contains(name)).toList();
  }

  /** The names of the containers with a {@code RaftLogClient}. */
  public List<String> clients() {
    return List.copyOf(clients);
  }

  /**
   * Returns a view of only the running members, for operations that {@code RaftLogClient} does not
   * offer.
   */
  public Servers members() {
    return new Servers() {
      @Override
      public List<String> running() {
        return withoutClients(running);
      }

      @Override
      public InetSocketAddress control(String node) {
        return Cluster.this.control(node);
      }
    };
  }

  /** The member that serves a client; empty if none does. */
  public Optional<String> memberOf(String client) throws InterruptedException {
    return node(client)
        .ask("status")
        .map(status -> status.fields().get(1))
        .filter(nodes()::contains);
  }

  /** Waits until the clients are ready. Returns the clients for which the wait timed out. */
  public List<String> awaitClients() throws InterruptedException {
    List<String> unserved = new ArrayList<>();
    for (String name : clients) {
      if (!awaitAnswer(List.of(name), "status", status -> status.fields().get(2).equals("true"))) {
        unserved.add(name);
      }
    }
    return unserved;
  }

  @Override
  public List<String> running() {
    return List.copyOf(running);
  }

  @Override
  public InetSocketAddress control(String node) {
    return node(node).control();
  }

  private Node node(String name) {
    Node node = nodes.get(name);
    if (node == null) {
      throw new IllegalArgumentException("no node " + name);
    }
    return node;
  }

  /** The current state of the nodes and links. */
  public Topology topology() {
    Set<String> voters = new TreeSet<>(withoutClients(up));
    voters.removeAll(learners);
    return new Topology(nodes(), voters, cut, voterSets);
  }

  private void notifyListener() {
    listener.accept(topology());
  }

  /**
   * Returns the node that reports itself as leader with the highest term, or empty if no node does.
   */
  public Optional<String> leader() throws InterruptedException {
    long highest = -1;
    Optional<String> leader = Optional.empty();
    for (String name : up) {
      Optional<Answer> answer = node(name).ask("status");
      if (answer.isPresent() && answer.get().fields().get(0).equals("LEADER")) {
        long term = answer.get().number(1);
        if (term > highest) {
          highest = term;
          leader = Optional.of(name);
        }
      }
    }
    return leader;
  }

  /** Waits until there is a leader. */
  public void awaitLeader(long seconds) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (leader().isEmpty()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("no leader after " + seconds + " s");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  /** Sends a request to the nodes in turn until it succeeds. Returns false on timeout. */
  public boolean askAny(String request) throws InterruptedException {
    return awaitAnswer(nodes(), request, any -> true);
  }

  /** Sends a request to a node, and does not wait for the response. */
  public void send(String name, String request) throws InterruptedException {
    node(name).answerTo(request, 1);
  }

  private boolean awaitAnswer(List<String> names, String request, Predicate<Answer> wanted)
      throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    for (int i = 0; System.nanoTime() - deadline < 0; i++) {
      if (node(names.get(i % names.size())).ask(request).filter(wanted).isPresent()) {
        return true;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    return false;
  }

  /** Kills the running processes among these nodes at the same time, with SIGKILL. */
  public void kill(Collection<String> given) {
    List<String> names = given.stream().filter(running::contains).toList();
    down(names);
    names.parallelStream().forEach(name -> node(name).kill());
    running.removeAll(names);
    notifyListener();
  }

  /** Shuts a node down gracefully, as an operator would. */
  public void stop(String name) {
    down(List.of(name));
    node(name).stop();
    running.remove(name);
    notifyListener();
  }

  /**
   * Simulates a simultaneous power failure on the given nodes, if they are running. Unsynced writes
   * are lost. The disks fail before the processes are killed; otherwise the kernel would complete a
   * sync that a killed process had begun.
   */
  public void cutPower(Collection<String> given) {
    List<String> names = given.stream().filter(running::contains).toList();
    down(names);
    names.parallelStream().forEach(name -> node(name).volume().cutPower());
    names.parallelStream().forEach(name -> node(name).kill());
    running.removeAll(names);
    names.forEach(name -> node(name).volume().restorePower());
    notifyListener();
  }

  private void down(Collection<String> names) {
    askForStops(names);
    up.removeAll(names);
    paused.removeAll(names);
    notifyListener();
  }

  /**
   * Starts the given nodes, unless they are already running. Skips nodes with a full disk: they
   * would refuse to start, and are started when the disk has free space again.
   *
   * @return the nodes that did not respond in time
   */
  public List<String> start(Collection<String> given) throws InterruptedException {
    List<String> names =
        given.stream().filter(name -> !running.contains(name) && !full.contains(name)).toList();
    List<String> failed = new ArrayList<>();
    names.parallelStream().forEach(name -> node(name).start());
    running.addAll(names);
    for (String name : names) {
      if (node(name).awaitAnswer(START_SECONDS)) {
        up.add(name);
      } else {
        failed.add(name);
        running.removeIf(one -> one.equals(name) && !node(name).isAlive());
      }
    }
    applyLinks();
    notifyListener();
    return failed;
  }

  /** Pauses the given nodes, if they are up. */
  public void pause(Collection<String> given) {
    List<String> names = given.stream().filter(up::contains).toList();
    askForStops(names);
    up.removeAll(names);
    paused.addAll(names);
    notifyListener();
    names.parallelStream().forEach(name -> node(name).pause());
  }

  /** Resumes the given nodes, if they are paused. */
  public void resume(Collection<String> given) {
    List<String> names = given.stream().filter(paused::contains).toList();
    names.parallelStream().forEach(name -> node(name).resume());
    paused.removeAll(names);
    applyLinks();
    up.addAll(names);
    notifyListener();
  }

  /** Cuts the links between members in exactly these directions, and heals the others. */
  public void cut(Set<Topology.Direction> directions) {
    cut(directions, false);
  }

  /** Cuts the links of clients in exactly these directions, and heals the others. */
  public void cutClients(Set<Topology.Direction> directions) {
    cut(directions, true);
  }

  private void cut(Set<Topology.Direction> directions, boolean ofClients) {
    boolean worse = !cut.containsAll(directions);
    cut.removeIf(one -> ofClients == (clients.contains(one.from()) || clients.contains(one.to())));
    cut.addAll(directions);
    if (worse) {
      notifyListener();
    }
    applyLinks();
    if (!worse) {
      notifyListener();
    }
  }

  /**
   * Sets the delay and the faults of each node's outgoing traffic. The traffic of nodes that are
   * not in the map returns to normal.
   */
  public void shape(Map<String, LinkShape> byNode) {
    shapes.clear();
    shapes.putAll(byNode);
    applyLinks();
  }

  private void applyLinks() {
    running.parallelStream().forEach(this::applyLinks);
  }

  /**
   * Applies the rules of a node's links. A paused node gets its rules when it resumes; until then
   * the rules at the other end of each link take effect.
   */
  private void applyLinks(String name) {
    Node node = node(name);
    if (!paused.contains(name)) {
      node.links().apply(addresses, cut, shapes.getOrDefault(name, LinkShape.NONE));
    }
  }

  /** Fills a node's disk completely. */
  public void fillDisk(String name) {
    askForStops(List.of(name));
    up.remove(name);
    full.add(name);
    notifyListener();
    node(name).volume().fill();
  }

  /** Frees the space on a node's disk. The node's process must be restarted after that. */
  public void freeDisk(String name) {
    try {
      node(name).volume().free();
      full.remove(name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Kills a node and wipes its disk. Does nothing and returns false if the remaining voters would
   * not be a majority.
   */
  public boolean tryWipe(String name) {
    if (voterSets.stream().anyMatch(set -> set.size() - learners.size() - 1 <= set.size() / 2)) {
      return false;
    }
    learners.add(name);
    kill(List.of(name));
    node(name).volume().wipe();
    return true;
  }

  /**
   * Waits until the nodes with wiped disks can vote again. Returns the nodes for which the wait
   * timed out.
   */
  public List<String> awaitReadmission() throws InterruptedException {
    for (String name : List.copyOf(learners)) {
      if (awaitAnswer(List.of(name), "status", status -> status.fields().get(3).equals("true"))) {
        learners.remove(name);
        notifyListener();
      }
    }
    return List.copyOf(learners);
  }

  /**
   * Prepares a membership change to the voters in {@code next}, by starting the joining nodes with
   * empty disks. Returns the nodes that failed to start.
   */
  public List<String> beginChange(Set<String> next) throws InterruptedException {
    List<String> joining = next.stream().filter(name -> !nodes().contains(name)).toList();
    joining.forEach(name -> node(name).volume().wipe());
    voterSets = List.of(voterSets.get(0), Set.copyOf(next));
    return start(joining);
  }

  /**
   * Finishes a membership change by killing the removed nodes once they know of their removal.
   * Returns the nodes that did not learn of it in time. A node whose disk was wiped during the
   * change is exempt.
   */
  public List<String> endChange() throws InterruptedException {
    List<String> removed = new ArrayList<>(nodes());
    voterSets = List.of(voterSets.get(1));
    removed.removeAll(nodes());
    List<String> unaware = new ArrayList<>();
    Predicate<Answer> knows = status -> status.fields().get(0).equals(NodeMain.REMOVED);
    for (String name : removed) {
      if (!learners.remove(name) && !awaitAnswer(List.of(name), "status", knows)) {
        unaware.add(name);
      }
    }
    kill(removed);
    return unaware;
  }

  /** Sets the difference of a node's wall clock from the true time. */
  public void shiftClock(String name, int seconds) {
    try {
      node(name).shiftClock(seconds);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the nodes whose process has exited unexpectedly. */
  public List<String> dead() {
    return running.stream().filter(name -> !node(name).isAlive()).toList();
  }

  /**
   * Returns and clears the descriptions of nodes that stopped unexpectedly while their process kept
   * running.
   */
  public List<String> takeStops() {
    askForStops(nodes());
    askForStops(clients);
    List<String> taken = List.copyOf(stops);
    stops.clear();
    return taken;
  }

  /**
   * Queries the health of the given nodes, and records any unexpected stop. This also runs before
   * each fault that would hide a stop. It skips nodes that are allowed to stop, because their disk
   * is full or they are being removed.
   */
  private void askForStops(Collection<String> names) {
    Set<String> staying = voterSets.get(voterSets.size() - 1);
    try {
      for (String name : names) {
        if (up.contains(name)
            && !full.contains(name)
            && (staying.contains(name) || clients.contains(name))) {
          node(name)
              .ask("health")
              .map(Answer::fields)
              .filter(words -> !words.isEmpty())
              .ifPresent(words -> stops.add(name + " has stopped: " + String.join(" ", words)));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Marks a node as down, after its process has ended by itself. */
  public void noticeDeath(String name) {
    down(List.of(name));
    running.remove(name);
    notifyListener();
  }

  /** Removes all containers and the network. May be called repeatedly, and by any thread. */
  @Override
  public void close() throws IOException {
    if (closed.getAndSet(true)) {
      return;
    }
    for (Node node : nodes.values()) {
      node.remove();
    }
    network.close();
  }
}
