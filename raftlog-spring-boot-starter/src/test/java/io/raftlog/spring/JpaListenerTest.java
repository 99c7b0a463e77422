package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.junit.RaftLogCluster;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.PostUpdate;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

/**
 * Runs the transactional listener tests with Hibernate, which defers each insert until a flush or
 * the commit.
 */
@Tag("slow")
@RaftLogCluster(
    nodes = 1,
    logs = {"test", "dead", "billed"})
class JpaListenerTest extends TransactionalListenerTest {
  @Entity(name = "invoice")
  static class Invoice {
    @Id UUID id = UUID.randomUUID();
    String item;
    transient Runnable onUpdate = () -> {};

    @PostUpdate
    void updated() {
      onUpdate.run();
    }
  }

  private final LocalContainerEntityManagerFactoryBean factory =
      new LocalContainerEntityManagerFactoryBean();

  @BeforeEach
  void startJpa() {
    factory.setDataSource(database);
    factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    factory.setManagedTypes(PersistenceManagedTypes.of(Invoice.class.getName()));
    factory.afterPropertiesSet();
    database.manager = new JpaTransactionManager(factory.getObject());
  }

  @AfterEach
  void stopJpa() {
    factory.destroy();
  }

  @Override
  void store(String item) {
    Invoice invoice = new Invoice();
    invoice.item = item;
    SharedEntityManagerCreator.createSharedEntityManager(factory.getObject()).persist(invoice);
  }

  @Test
  void shouldAcceptOutboxMessagesFromAJpaCallbackDuringCommit() {
    try (var context = database.start(cluster.leader(), new Object())) {
      RaftLogOutbox outbox = context.getBean(RaftLogOutbox.class);
      var entities = SharedEntityManagerCreator.createSharedEntityManager(factory.getObject());
      Invoice created = new Invoice();
      database.commit(() -> entities.persist(created));

      database.commit(
          () -> {
            Invoice invoice = entities.find(Invoice.class, created.id);
            invoice.item = "tea";
            invoice.onUpdate = () -> outbox.add("billed", invoice.item);
          });

      awaitRecords("billed", "tea");
      assertThat(database.items()).containsExactly("tea");
    }
  }

  class Invoicing {
    @RaftLogListener(log = "test", subscription = "s", transactional = true)
    public void bill(String item) {
      store(item);
    }
  }

  @Test
  void shouldRunWhenHibernateReleasesItsConnectionAfterEachTransaction() {
    releaseConnectionsAfterTransactions();

    try (var context = database.start(cluster.leader(), new Invoicing())) {
      cluster.await(context.getBean(RaftLogTemplate.class).append("test", "tea"));

      cluster.awaitAsserted(() -> assertThat(database.items()).containsExactly("tea"));
    }
  }

  @Test
  void shouldBlockIfReadCommittedIsNeitherTheDefaultNorAvailable() {
    releaseConnectionsAfterTransactions();
    database.isSerializable = true;

    try (var context = database.start(cluster.leader(), new Invoicing())) {
      cluster.await(context.getBean(RaftLogTemplate.class).append("test", "tea"));

      cluster.awaitAsserted(
          () ->
              assertThat(cluster.log("test").consumers())
                  .anyMatch(consumer -> consumer.problem().contains("make READ COMMITTED")));
      assertThat(database.items()).isEmpty();
    }
  }

  private void releaseConnectionsAfterTransactions() {
    factory.destroy();
    factory
        .getJpaPropertyMap()
        .put(
            "hibernate.connection.handling_mode",
            "DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION");
    startJpa();
  }
}
