package io.raftlog.starters;

import io.raftlog.spring.RaftLogListener;
import jakarta.persistence.EntityManager;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;

/** Two listeners that each sign in as their own user, and never sign out. Thread-safe. */
final class Billing {
  record Order(String item) {}

  final BlockingQueue<String> mailed = new LinkedBlockingQueue<>();

  /** The users that a listener found signed in when it was called. */
  final Set<String> inheritedUsers = ConcurrentHashMap.newKeySet();

  private final EntityManager entities;

  Billing(EntityManager entities) {
    this.entities = entities;
  }

  @RaftLogListener(log = "orders", subscription = "billing", transactional = true)
  void bill(Order order) {
    signIn("accountant");
    Invoice invoice = new Invoice();
    invoice.item = order.item();
    entities.persist(invoice);
  }

  @RaftLogListener(log = "invoices", subscription = "")
  void mail(String item) {
    signIn("mailer");
    mailed.add(item);
  }

  private void signIn(String user) {
    Authentication inherited = SecurityContextHolder.getContext().getAuthentication();
    if (inherited != null) {
      inheritedUsers.add(inherited.getName());
    }
    SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken(user, ""));
  }
}
