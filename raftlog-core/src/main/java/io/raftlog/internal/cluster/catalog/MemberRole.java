package io.raftlog.internal.cluster.catalog;

/** What a node is to the cluster, in ascending order. The names are stored. */
public enum MemberRole {
  NONE,
  LEARNER,
  VOTER
}
