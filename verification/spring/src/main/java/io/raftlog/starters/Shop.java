package io.raftlog.starters;

import io.raftlog.spring.RaftLogListeners;
import io.raftlog.spring.RaftLogTemplate;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.quartz.Scheduler;
import org.quartz.SchedulerException;
import org.quartz.listeners.SchedulerListenerSupport;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.util.Assert;

/** Uses raftlog beside Spring Cloud, Security, Data JPA and Quartz, and throws if a check fails. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import(Billing.class)
public final class Shop {
  Shop() {}

  public static void main(String[] arguments) throws Exception {
    try (var context = SpringApplication.run(Shop.class, arguments)) {
      checkAndClose(context);
    }
  }

  static void checkAndClose(ConfigurableApplicationContext context) throws Exception {
    Assert.state(context.containsBean("companyDataSource"), "the company's DataSource is missing");

    order(context, "tea", "cup", "pot");
    var inherited = context.getBean(Billing.class).inheritedUsers;
    Assert.state(inherited.isEmpty(), "listeners inherited the users " + inherited);

    SecurityContextHolder.setStrategyName(SecurityContextHolder.MODE_GLOBAL);
    order(context, "milk");
    context.getBean(RaftLogListeners.class).stop();
    Assert.state(
        SecurityContextHolder.getContext().getAuthentication() != null,
        "a listener cleared the global security context");

    checkAppendDuringShutdown(context);
  }

  /** Follows orders through a transactional listener, JPA and the outbox to a second listener. */
  private static void order(ConfigurableApplicationContext context, String... items)
      throws Exception {
    context
        .getBean(RaftLogTemplate.class)
        .appendAll("orders", Stream.of(items).map(Billing.Order::new).toList())
        .get(1, TimeUnit.MINUTES);
    for (String item : items) {
      String mailed = context.getBean(Billing.class).mailed.poll(1, TimeUnit.MINUTES);
      Assert.state(item.equals(mailed), "expected a mail for " + item + ", but got " + mailed);
    }
  }

  /** Appends at the moment when Quartz begins to wait for its running jobs. */
  private static void checkAppendDuringShutdown(ConfigurableApplicationContext context)
      throws SchedulerException {
    RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
    AtomicBoolean isAppended = new AtomicBoolean();
    var lastJob =
        new SchedulerListenerSupport() {
          @Override
          public void schedulerShuttingdown() {
            template.append("orders", new Billing.Order("late")).join();
            isAppended.set(true);
          }
        };
    context.getBean(Scheduler.class).getListenerManager().addSchedulerListener(lastJob);
    context.close();
    Assert.state(isAppended.get(), "raftlog closed before Quartz had waited for its jobs");
  }
}
