# Five nodes, Prometheus and Grafana on one machine; README.md has the commands.
# These services have no authentication, so all ports are published on the loopback address only.
name: raftlog-broker

x-node: &node
  build: .
  restart: unless-stopped
x-environment: &environment
  BROKER_MEMBERS: n1=n1:7400,n2=n2:7400,n3=n3:7400,n4=n4:7400,n5=n5:7400
  BROKER_URLS: n1=http://localhost:8081,n2=http://localhost:8082,n3=http://localhost:8083,n4=http://localhost:8084,n5=http://localhost:8085
  BROKER_PUSH_ALLOW: ${BROKER_PUSH_ALLOW:-}
  JAVA_TOOL_OPTIONS: -Xmx512m -XX:+ExitOnOutOfMemoryError
x-client: &client
  <<: *node
  profiles: [clients]
  init: true
  entrypoint: [sh, -c]
  environment:
    URLS: grpc://n1:8080,grpc://n2:8080,grpc://n3:8080,grpc://n4:8080,grpc://n5:8080
    JAVA_TOOL_OPTIONS: -Xmx128m

services:
  n1:
    <<: *node
    environment: { <<: *environment, BROKER_NODE: n1 }
    volumes: ["n1:/data"]
    ports: ["127.0.0.1:8081:8080"]
  n2:
    <<: *node
    environment: { <<: *environment, BROKER_NODE: n2 }
    volumes: ["n2:/data"]
    ports: ["127.0.0.1:8082:8080"]
  n3:
    <<: *node
    environment: { <<: *environment, BROKER_NODE: n3 }
    volumes: ["n3:/data"]
    ports: ["127.0.0.1:8083:8080"]
  n4:
    <<: *node
    environment: { <<: *environment, BROKER_NODE: n4 }
    volumes: ["n4:/data"]
    ports: ["127.0.0.1:8084:8080"]
  n5:
    <<: *node
    environment: { <<: *environment, BROKER_NODE: n5 }
    volumes: ["n5:/data"]
    ports: ["127.0.0.1:8085:8080"]
  # The sample clients start only with --profile clients. For HTTP, replace grpc:// with http://.
  publisher:
    <<: *client
    command:
      - while sleep 1 && date; do :; done | java -cp '/app/*' io.raftlog.examples.broker.client.Publisher $$URLS clock --create-topic
  subscriber:
    <<: *client
    command:
      - exec java -cp '/app/*' io.raftlog.examples.broker.client.Subscriber $$URLS clock printer --create-topic
  prometheus:
    image: prom/prometheus:v3.5.0
    volumes:
      - ./monitoring/prometheus.yaml:/etc/prometheus/prometheus.yml:ro
      - ../deploy/monitoring/alerts.yaml:/etc/prometheus/alerts.yaml:ro
    ports: ["127.0.0.1:9090:9090"]
  grafana:
    image: grafana/grafana:12.1.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/raftlog.json
    volumes:
      - ./monitoring/datasource.yaml:/etc/grafana/provisioning/datasources/prometheus.yaml:ro
      - ../deploy/monitoring/dashboard.json:/etc/grafana/raftlog.json:ro
    ports: ["127.0.0.1:3000:3000"]

volumes:
  n1:
  n2:
  n3:
  n4:
  n5:
