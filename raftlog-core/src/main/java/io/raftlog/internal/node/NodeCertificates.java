package io.raftlog.internal.node;

import io.raftlog.spi.CertificateStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Merges the certificates of all ports of a node. Thread-safe. */
final class NodeCertificates {
  private final List<Supplier<List<CertificateStatus>>> modulePorts = new CopyOnWriteArrayList<>();

  /** Adds a port that another module serves, and returns an action that removes the port. */
  Runnable add(Supplier<List<CertificateStatus>> port) {
    modulePorts.add(port);
    return () -> modulePorts.remove(port);
  }

  /** Returns the distinct statuses of all ports, earliest expiry first. */
  List<CertificateStatus> merge(
      List<CertificateStatus> memberPort, List<CertificateStatus> clientPort) {
    List<CertificateStatus> all = new ArrayList<>(memberPort);
    all.addAll(clientPort);
    modulePorts.forEach(port -> all.addAll(port.get()));
    // If ports share a certificate and one has rejected a renewal, keep only that port's status.
    all.removeAll(
        all.stream()
            .filter(status -> status.refusal().isPresent())
            .map(
                status ->
                    new CertificateStatus(status.subject(), status.expiresAt(), status.dueAt()))
            .toList());
    return all.stream()
        .distinct()
        .sorted(Comparator.comparing(CertificateStatus::expiresAt))
        .toList();
  }
}
