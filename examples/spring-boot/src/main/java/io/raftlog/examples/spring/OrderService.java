package io.raftlog.examples.spring;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/**
 * Accepts orders over HTTP. Three instances are cluster members and store the orders. Any further
 * instances are clients.
 */
@SpringBootApplication
public class OrderService {
  /** Starts one instance. application.yaml describes its settings. */
  public static void main(String[] args) {
    SpringApplication.run(OrderService.class, args);
  }
}
