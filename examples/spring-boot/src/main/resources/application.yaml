# Each process also needs raftlog.id, raftlog.data and, for each member, raftlog.members.ID=HOST:PORT.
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
