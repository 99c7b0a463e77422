# Each process also needs raftlog.id, raftlog.data and raftlog.members, for instance as variables:
# RAFTLOG_ID=n1 RAFTLOG_DATA=data/n1 RAFTLOG_MEMBERS=n1=127.0.0.1:7401,n2=127.0.0.1:7402,n3=127.0.0.1:7403
raftlog:
  cluster: shop
  logs: orders, invoices, unbilled

management:
  endpoints.web.exposure.include: health, metrics, raftlog
  endpoint.health:
    show-components: always
    probes.enabled: true
    group:
      liveness: {include: livenessState, additional-path: "server:/alive"}
      readiness: {include: readinessState, additional-path: "server:/ready"}
