package io.raftlog.internal.cluster.catalog;

/**
 * A node's role in the cluster, from the least to the most privileged. The names are stored, so
 * they must not change.
 */
public enum MemberRole {
  NONE,
  LEARNER,
  VOTER
}
