package io.raftlog.examples.deploy.alerts;

/** A time series of one member or client, with the labels that its scrape contains. */
record Series(String name, String labels, String node) {
  /** Returns the series with the labels that Prometheus adds for its target. */
  String withTarget(String target) {
    return "%s{%s,instance=\"%s\",%s}".formatted(name, target, node, labels);
  }

  boolean isOfMember() {
    return Cluster.MEMBERS.contains(node);
  }

  boolean isAge() {
    return name.endsWith("_lag_time_seconds") || name.endsWith("_age_seconds");
  }

  /** Whether the value changes gradually with the work that is done, unlike a flag. */
  boolean isProgress() {
    return name.matches(".*_(total|sum|count|position|lag)");
  }
}
