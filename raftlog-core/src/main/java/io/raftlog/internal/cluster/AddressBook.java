package io.raftlog.internal.cluster;

import io.raftlog.NodeId;
import io.raftlog.internal.cluster.catalog.Roster;
import io.raftlog.internal.cluster.catalog.RosterMember;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Chooses the nodes that the transport connects to, and their addresses, from the cluster's agreed
 * member list ({@link Roster}) and this node's configuration. Used only by the cluster thread.
 */
final class AddressBook {
  private final ClusterContext node;
  private Map<NodeId, String> members;

  AddressBook(ClusterContext node, DesiredState first) {
    this.node = node;
    this.members = first.isRemoved() ? alone() : of(first);
  }

  Map<NodeId, String> members() {
    return members;
  }

  /**
   * Whether the transport will be able to reach a node once it is a member. That is so if the
   * transport supports changing its members, or if it already has the node's address.
   */
  boolean canReach(NodeId id) {
    return node.transport().setMembers(members) || members.containsKey(id);
  }

  void follow(DesiredState state) {
    set(of(state));
  }

  void leave() {
    set(alone());
  }

  private void set(Map<NodeId, String> next) {
    if (!next.equals(members) && node.transport().setMembers(next)) {
      members = next;
    }
  }

  private Map<NodeId, String> alone() {
    return Map.of(node.id(), Objects.requireNonNull(node.configured().get(node.id())));
  }

  /**
   * Returns the addresses of all nodes that the transport should connect to in this state: the
   * members, and removed nodes that are still closing their logs. Configured nodes that were never
   * in the roster are included too, because this node's roster may be outdated.
   */
  private Map<NodeId, String> of(DesiredState state) {
    Roster roster = state.roster();
    Map<NodeId, String> next = new TreeMap<>(alone());
    BiConsumer<NodeId, String> add =
        (id, address) -> {
          if (!next.containsValue(address)) {
            next.putIfAbsent(id, address);
          }
        };
    roster.members().forEach(member -> add.accept(member.id(), addressOf(member, roster)));
    state.departing().stream()
        .flatMap(id -> roster.formerMember(id).stream())
        .forEach(member -> add.accept(member.id(), addressOf(member, roster)));
    node.configured()
        .forEach(
            (id, address) -> {
              if (roster.formerMember(id).isEmpty()) {
                add.accept(id, address);
              }
            });
    return Collections.unmodifiableMap(next);
  }

  /**
   * Returns a member's address. The address in this node's configuration takes precedence over the
   * address in the roster, unless the roster lists the configured address as a former address of
   * the member.
   */
  String addressOf(RosterMember member, Roster roster) {
    String configured = node.configured().getOrDefault(member.id(), member.address());
    boolean isOutdated =
        roster.former().stream()
            .anyMatch(old -> old.id().equals(member.id()) && old.address().equals(configured));
    return isOutdated ? member.address() : configured;
  }
}
