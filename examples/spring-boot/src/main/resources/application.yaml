# Environment variables choose the role of each process. A member:
# RAFTLOG_ID=n1 RAFTLOG_DATA=data/n1 RAFTLOG_MEMBERS=n1=127.0.0.1:7401,n2=127.0.0.1:7402,n3=127.0.0.1:7403
# A member that also serves clients: RAFTLOG_SERVE_ADDRESS=127.0.0.1:7601 RAFTLOG_SERVE_TOKEN=$SECRET
# A client: RAFTLOG_SERVERS=127.0.0.1:7601,127.0.0.1:7602,127.0.0.1:7603 RAFTLOG_CLIENT_TOKEN=$SECRET
raftlog:
  cluster: shop
  logs: orders, invoices, unbilled
  events.logs: orders # the key index, which appendRequest needs

management:
  endpoints.web.exposure.include: health, metrics, raftlog
  endpoint.health:
    show-components: always
    probes.enabled: true
    group:
      liveness: {include: livenessState, additional-path: "server:/alive"}
      readiness: {include: readinessState, additional-path: "server:/ready"}
