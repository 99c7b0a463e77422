package io.raftlog.starters;

import io.raftlog.spring.RaftLogOutbox;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityListeners;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import java.util.Optional;

/** An entity whose listener announces each new row through the outbox. */
@Entity
@EntityListeners(Invoice.Announcer.class)
class Invoice {
  static final class Announcer {
    /** Empty while the application runs without raftlog. */
    private final Optional<RaftLogOutbox> outbox;

    Announcer(Optional<RaftLogOutbox> outbox) {
      this.outbox = outbox;
    }

    @PostPersist
    void announce(Invoice invoice) {
      outbox.orElseThrow().add("invoices", invoice.item);
    }
  }

  @Id String item = "";
}
