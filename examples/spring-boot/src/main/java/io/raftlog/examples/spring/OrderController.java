package io.raftlog.examples.spring;

import io.raftlog.AccessRefusedException;
import io.raftlog.AppendResult;
import io.raftlog.Consistency;
import io.raftlog.Failure;
import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Appends and reads orders. Every process answers all requests, whichever leads the log. */
@RestController
class OrderController {
  /** Whatever was acknowledged by any process before the request is in the answer. */
  private static final ReadOptions LATEST =
      ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE).withMaxRecords(100);

  private final RaftLog orders;

  OrderController(@Qualifier("orders") RaftLog orders) {
    this.orders = orders;
  }

  /**
   * Appends an order. A shop numbers its orders 0, 1, 2 …, and sends one again when it gets no
   * answer: the order is in the log once.
   */
  @PostMapping(path = "/orders/{shop}/{number}", consumes = MediaType.TEXT_PLAIN_VALUE)
  CompletableFuture<AppendResult> append(
      @PathVariable String shop, @PathVariable long number, @RequestBody String order) {
    return orders.append(shop, number, order.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads the orders of all shops, in the order in which they were appended. */
  @GetMapping("/orders")
  CompletableFuture<List<String>> read(@RequestParam(defaultValue = "0") long from) {
    return orders.read(from, LATEST).thenApply(OrderController::texts);
  }

  /** The id of the process that leads the orders, or nothing during an election. */
  @GetMapping("/leader")
  String leader() {
    return orders.status().leader().map(NodeId::toString).orElse("");
  }

  /** Answers 409 to a request that is wrong, and 503 to one that may be sent again as it is. */
  @ExceptionHandler({RaftLogException.class, AccessRefusedException.class})
  ResponseEntity<String> fail(RuntimeException e) {
    boolean wrong = Failure.of(e).retry() == Failure.Retry.NEVER;
    return ResponseEntity.status(wrong ? HttpStatus.CONFLICT : HttpStatus.SERVICE_UNAVAILABLE)
        .body(e.getMessage());
  }

  private static List<String> texts(ReadResult result) {
    return result.records().stream()
        .map(order -> new String(order.payloadBytes(), StandardCharsets.UTF_8))
        .toList();
  }
}
