package io.raftlog.examples.deploy.alerts;

/** An expected alert, whose job is either the members' job or the clients' job. */
record Alert(String labels, boolean isOfClients) {
  static Alert ofMembers(String name) {
    return new Alert("alertname='RaftLog" + name + "'", false);
  }

  static Alert ofClients(String name) {
    return new Alert(ofMembers(name).labels, true);
  }

  static Alert ofGroup(String name, String group) {
    return ofMembers(name).with("log", "orders").with("subscription", group);
  }

  Alert with(String label, String value) {
    return new Alert("%s,%s='%s'".formatted(labels, label, value), isOfClients);
  }
}
