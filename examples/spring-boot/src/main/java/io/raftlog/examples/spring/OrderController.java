package io.raftlog.examples.spring;

import io.raftlog.AccessRefusedException;
import io.raftlog.AppendResult;
import io.raftlog.Consistency;
import io.raftlog.Failure;
import io.raftlog.Message;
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

/** Appends and reads orders. Any process can serve any request, even if it is not the leader. */
@RestController
class OrderController {
  /**
   * Reads linearizably, so that a read sees every order that any process has already acknowledged.
   */
  private static final ReadOptions LATEST =
      ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE).withMaxRecords(100);

  private final RaftLog orders;

  OrderController(@Qualifier("orders") RaftLog orders) {
    this.orders = orders;
  }

  /**
   * Appends an order. Each shop numbers its orders consecutively from 0. The log deduplicates by
   * that number, so a shop can safely retry when it receives no response. The record's key is the
   * order id.
   */
  @PostMapping(path = "/orders/{shop}/{number}", consumes = MediaType.TEXT_PLAIN_VALUE)
  CompletableFuture<AppendResult> append(
      @PathVariable String shop, @PathVariable long number, @RequestBody String order) {
    return orders.append(shop, number, Message.ofText(order).withTextKey(shop + "/" + number));
  }

  /** Reads the orders of all shops, in the order in which they were appended. */
  @GetMapping("/orders")
  CompletableFuture<List<String>> read(@RequestParam(defaultValue = "0") long from) {
    return orders.read(from, LATEST).thenApply(OrderController::texts);
  }

  /** Returns the node id of the orders log's leader, or an empty string during an election. */
  @GetMapping("/leader")
  String leader() {
    return orders.status().leader().map(NodeId::toString).orElse("");
  }

  /**
   * Responds with 409 to a permanent failure, and with 503 if the request may be retried unchanged.
   */
  @ExceptionHandler({RaftLogException.class, AccessRefusedException.class})
  ResponseEntity<String> fail(RuntimeException e) {
    boolean isPermanent = Failure.of(e).retry() == Failure.Retry.NEVER;
    return ResponseEntity.status(isPermanent ? HttpStatus.CONFLICT : HttpStatus.SERVICE_UNAVAILABLE)
        .body(e.getMessage());
  }

  private static List<String> texts(ReadResult result) {
    return result.records().stream()
        .map(order -> new String(order.payloadBytes(), StandardCharsets.UTF_8))
        .toList();
  }
}
