package io.raftlog.internal.cluster.catalog;

/** A node's role in the cluster, in ascending order. The names are stored. */
public enum MemberRole {
  NONE,
  LEARNER,
  VOTER
}
