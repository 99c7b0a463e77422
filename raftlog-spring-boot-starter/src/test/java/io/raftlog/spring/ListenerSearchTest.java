package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.spring.internal.StartFailure;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.OverridingClassLoader;
import org.springframework.samples.Sample;

@Tag("slow")
class ListenerSearchTest {
  public interface Handler {}

  static final class Hidden implements Handler {
    @RaftLogListener(log = "a", subscription = "")
    void take(String text) {}
  }

  static final class LazyBeans {
    @Bean
    @Lazy
    Handler handler() {
      return new Hidden();
    }

    @Bean
    @Lazy
    Runnable unrelated() {
      return fail("must stay lazy");
    }
  }

  static final class Absent {}

  static final class Integration {
    void use(Absent absent) {}
  }

  static final class ListeningIntegration {
    @RaftLogListener(log = "a", subscription = "")
    void take(Absent absent) {}
  }

  static final class Computed {
    @RaftLogListener(log = "#{'${raftlog.logs}'}", subscription = "s-#{1 + 1}")
    void take(String text) {}
  }

  static final class Batch {
    @RaftLogListener(log = "a", subscription = "")
    void take(List<? extends LogRecord> records) {}
  }

  static final class Several {
    @RaftLogListener(log = "a", subscription = "")
    void take(LogRecord[] records) {}
  }

  static final class Whole {
    @RaftLogListener(log = "a", subscription = "")
    void take(Message message) {}
  }

  static final class Abstract {
    @RaftLogListener(log = "a", subscription = "")
    void take(Handler handler) {}
  }

  static final class TwoLogs {
    @RaftLogListener(log = "#{'a,b'.split(',')}", subscription = "")
    void take(String text) {}
  }

  enum Size {
    SMALL
  }

  record Order(String item, int count) {
    Order {
      item = item.strip();
    }
  }

  static final class Convertible {
    @RaftLogListener(log = "a", subscription = "")
    void order(Order order) {}

    @RaftLogListener(log = "a", subscription = "")
    void orders(List<Order> orders) {}

    @RaftLogListener(log = "a", subscription = "")
    void size(Size size) {}

    @RaftLogListener(log = "a", subscription = "")
    void number(int number) {}
  }

  private static AnnotationConfigApplicationContext start(
      Consumer<AnnotationConfigApplicationContext> beans) {
    return Contexts.start(beans, "in-memory=true", "logs=a");
  }

  private static List<ListenerStatus> listeners(AnnotationConfigApplicationContext context) {
    return context.getBean(RaftLogListeners.class).statuses();
  }

  private static List<ListenerStatus> listenersOf(Class<?> type) {
    try (var context = start(beans -> beans.registerBean("bean", type))) {
      return listeners(context);
    }
  }

  /** Starts with a lazy bean whose class cannot load {@link Absent}. */
  private static void startWithoutAbsent(Class<?> type) throws ClassNotFoundException {
    ClassLoader loader =
        new OverridingClassLoader(type.getClassLoader()) {
          @Override
          protected boolean isEligibleForOverriding(String name) {
            return name.startsWith(ListenerSearchTest.class.getName());
          }

          @Override
          protected Class<?> loadClassForOverriding(String name) throws ClassNotFoundException {
            if (name.equals(Absent.class.getName())) {
              throw new ClassNotFoundException(name);
            }
            return super.loadClassForOverriding(name);
          }
        };
    RootBeanDefinition definition = new RootBeanDefinition(loader.loadClass(type.getName()));
    definition.setLazyInit(true);
    start(beans -> beans.registerBeanDefinition("bean", definition)).close();
  }

  @Test
  void shouldCreateALazyBeanThatIsDeclaredByAnInterface() {
    try (var context =
        start(
            beans -> {
              AutoConfigurationPackages.register(beans, getClass().getPackageName());
              beans.register(LazyBeans.class);
            })) {
      assertThat(listeners(context))
          .extracting(ListenerStatus::name)
          .containsExactly("handler.take");
    }
  }

  @Test
  void shouldFindTheListenerOfALazyBeanOfALibrary() {
    try (var context = start(beans -> beans.register(LazyBeans.class))) {
      assertThat(listeners(context)).hasSize(1);
    }
  }

  @Test
  void shouldStartAListenerWhenItsBeanIsCreatedLater() {
    try (var context =
        start(
            beans ->
                beans.registerBean(
                    "handler", Handler.class, Hidden::new, bean -> bean.setLazyInit(true)))) {
      assertThat(listeners(context)).isEmpty();

      // Spring Cloud initializes a bean again when it refreshes properties.
      context.getBeanFactory().initializeBean(context.getBean("handler"), "handler");

      assertThat(listeners(context)).hasSize(1);
      assertThat(Thread.getAllStackTraces().keySet())
          .anyMatch(thread -> thread.getName().endsWith("handler.take"));
    }
  }

  @Test
  void shouldFindAListenerInSpringsOwnPackages() {
    assertThat(listenersOf(Sample.class)).hasSize(1);
  }

  @Test
  void shouldSkipAnAbsentTypeUnlessItHidesAListener() throws Exception {
    startWithoutAbsent(Integration.class);

    assertThatThrownBy(() -> startWithoutAbsent(ListeningIntegration.class))
        .hasMessageContaining("refers to a type that is absent");
  }

  @Test
  void shouldEvaluateExpressions() {
    assertThat(listenersOf(Computed.class))
        .extracting(status -> status.log() + "/" + status.subscription())
        .containsExactly("a/s-2");
  }

  @ParameterizedTest
  @ValueSource(classes = {Batch.class, Several.class, Whole.class, Abstract.class, TwoLogs.class})
  void shouldRejectAnInvalidListener(Class<?> type) {
    assertThatThrownBy(() -> listenersOf(type))
        .isInstanceOf(StartFailure.class)
        .hasMessageStartingWith("@RaftLogListener bean.take: ");
  }

  @Test
  void shouldAcceptParameterTypesThatJacksonCanDeserialize() {
    assertThat(listenersOf(Convertible.class)).hasSize(4);
  }

  @Test
  void shouldValidateParametersTheSameWayWithJackson2() {
    start(beans -> beans.register(ObjectMapper.class, Convertible.class)).close();

    assertThatThrownBy(() -> start(beans -> beans.register(ObjectMapper.class, Abstract.class)))
        .hasCauseInstanceOf(IllegalArgumentException.class)
        .hasRootCauseInstanceOf(InvalidDefinitionException.class);
  }
}
