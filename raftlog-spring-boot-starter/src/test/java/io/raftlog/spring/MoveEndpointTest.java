package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogs;
import io.raftlog.spring.actuate.RaftLogMoveEndpoint;
import java.lang.reflect.Method;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameter;
import org.springframework.boot.actuate.endpoint.invoke.reflect.OperationMethod;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Tests the Actuator endpoint that moves a transactional listener to another offset. */
@Timeout(60)
@Tag("slow")
class MoveEndpointTest {
  private final TestDatabase database = new TestDatabase();
  private final BlockingQueue<String> billed = new LinkedBlockingQueue<>();

  class Billing {
    @RaftLogListener(log = "orders", subscription = "billing", transactional = true)
    void bill(String item) {
      TestDatabase.afterCommit(() -> billed.add(item));
    }
  }

  @AfterEach
  void closeDatabase() {
    database.close();
  }

  @Test
  void shouldStayDisabledEvenIfDefaultEndpointAccessIsUnrestricted() {
    try (var context = start("MANAGEMENT_ENDPOINTS_ACCESS_DEFAULT=unrestricted")) {
      assertThat(context.getBeansOfType(RaftLogMoveEndpoint.class)).isEmpty();
    }
  }

  @Test
  void shouldMoveAListenerAndExplainFailures() throws InterruptedException {
    try (var context = start("MANAGEMENT_ENDPOINT_RAFTLOGMOVE_ACCESS=unrestricted")) {
      RaftLogMoveEndpoint endpoint = context.getBean(RaftLogMoveEndpoint.class);
      RaftLogOutbox outbox = context.getBean(RaftLogOutbox.class);
      database.commit(() -> outbox.add("orders", "a"));
      assertThat(billed.take()).isEqualTo("a");

      var moved = endpoint.move("orders", "billing", 0, null);
      assertThat(moved.getStatus()).isEqualTo(200);
      assertThat(moved.getBody().get("note")).asString().contains("Rebuilding a projection");
      assertThat(billed.take()).isEqualTo("a");

      assertThat(moved.getBody()).containsEntry("paused", false);

      context.getBean(RaftLogs.class).log("orders").pause("billing").join();
      assertThat(endpoint.move("orders", "billing", 1, null).getBody())
          .containsEntry("paused", true)
          .hasEntrySatisfying("note", note -> assertThat(note).asString().contains("resume"));

      var tooFar = endpoint.move("orders", "billing", 2, null);
      assertThat(tooFar.getStatus()).isEqualTo(400);
      assertThat(tooFar.getBody().get("error")).asString().contains("from 0 to 1");
      assertThat(endpoint.move("typo", "billing", 0, null).getStatus()).isEqualTo(400);
      database.isDown = true;
      assertThat(endpoint.move("orders", "billing", 0, null).getStatus()).isEqualTo(503);
    }
  }

  @Test
  void shouldSkipNoRecordInAForcedMove() throws InterruptedException {
    try (var context = start("MANAGEMENT_ENDPOINT_RAFTLOGMOVE_ACCESS=unrestricted")) {
      RaftLog log = context.getBean(RaftLogs.class).log("orders");
      log.append("shop", 0, Message.ofText("a")).join();
      assertThat(billed.take()).isEqualTo("a");
      log.pause("billing").join();
      context.getBean(RaftLogMoveEndpoint.class).move("orders", "billing", 1, null);
      log.append("shop", 1, Message.ofText("b")).join();

      context.getBean(RaftLogMoveEndpoint.class).move("orders", "billing", 2, true);

      log.resume("billing").join();
      log.append("shop", 2, Message.ofText("c")).join();
      assertThat(billed.take()).isEqualTo("b");
    }
  }

  @Test
  void shouldAcceptARequestWithoutTheFieldForce() throws NoSuchMethodException {
    Method move =
        RaftLogMoveEndpoint.class.getMethod(
            "move", String.class, String.class, long.class, Boolean.class);

    assertThat(new OperationMethod(move, OperationType.WRITE).getParameters())
        .filteredOn(parameter -> !parameter.isMandatory())
        .extracting(OperationParameter::getName)
        .containsExactly("force");
  }

  private AnnotationConfigApplicationContext start(String access) {
    return Contexts.start(
        context -> {
          context.getEnvironment().setConversionService(new ApplicationConversionService());
          context.registerBean(Billing.class, Billing::new);
          database.addTo(context);
        },
        "in-memory=true",
        "logs=orders",
        "MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE=*",
        access);
  }
}
