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
 * Chooses the transport's members and their addresses, from the roster and the configuration. Owned
 * by the agent's thread.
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

  /** Whether the transport will be able to reach a node once it is a member. */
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
   * The addresses for a state. Configured nodes that were never in the roster are kept, because
   * this node's roster may be outdated.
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
   * A member's address. The configured address wins, unless the roster shows that the member has
   * moved away from it.
   */
  String addressOf(RosterMember member, Roster roster) {
    String configured = node.configured().getOrDefault(member.id(), member.address());
    boolean isOutdated =
        roster.former().stream()
            .anyMatch(old -> old.id().equals(member.id()) && old.address().equals(configured));
    return isOutdated ? member.address() : configured;
  }
}
