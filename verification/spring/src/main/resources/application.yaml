spring:
  application.name: shop
  cloud.inetutils.ignored-interfaces: ".*"
  quartz.wait-for-jobs-to-complete-on-shutdown: true
raftlog:
  logs: orders, invoices
  in-memory: true
