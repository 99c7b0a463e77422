package io.raftlog.examples.deploy.alerts;

import java.util.List;

/** The target labels under which Prometheus sees one copy of a recording. */
record Deployment(String cluster, String namespace, String clientJob) {
  private static final String MEMBER_JOB = "raftlog";

  /** The deployments that have the incident: with clients in the members' job, and in their own. */
  static final List<Deployment> AFFECTED =
      List.of(new Deployment("eu", "shared", MEMBER_JOB), new Deployment("eu", "split", "shop"));

  /** Healthy deployments, which differ from an affected deployment in a single label. */
  static final List<Deployment> HEALTHY =
      List.of(new Deployment("eu", "staging", MEMBER_JOB), new Deployment("us", "split", "shop"));

  String labelsOf(Alert alert) {
    return target(alert.isOfClients()) + "," + alert.labels();
  }

  String nameOf(Series series) {
    return series.withTarget(target(!series.isOfMember()));
  }

  private String target(boolean isClient) {
    return "cluster='%s',namespace='%s',job='%s'"
        .formatted(cluster, namespace, isClient ? clientJob : MEMBER_JOB);
  }
}
