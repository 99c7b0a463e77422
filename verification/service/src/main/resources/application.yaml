# Deployment adds each instance's addresses. The timeouts are shorter than their defaults, so that short faults exceed them.
spring:
  application.name: payments
  main.banner-mode: "off"
  datasource.hikari:
    connection-timeout: 2000
    validation-timeout: 500
    data-source-properties.loginTimeout: "5"
raftlog:
  logs: payments, accounts, snapshots, failed
  events.logs: accounts, snapshots
  jdbc.idle-timeout: 5s
---
# The application's own transactions need a timeout at both ends. A worker has no such transactions, and relies on raftlog's limits.
spring:
  config.activate.on-profile: "!worker"
  datasource.hikari.data-source-properties:
    socketTimeout: "10"
    options: -c idle_in_transaction_session_timeout=10s
