# Three members and any number of clients on one machine. Try it, from this folder:
#   mvn -q package -DskipTests -pl examples/deploy -am   (in the project's folder)
#   ./secrets.sh secrets n1 n2 n3
#   docker compose up --build
#   curl -H 'Idempotency-Key: ann-1' --data 'order 1' localhost:8081/orders
#   curl localhost:8083/orders/0
#   docker compose exec n1 raftlog status
#   docker compose up -d --scale client=5
#   curl "$(docker compose port client 8080)/orders/0"
x-node: &node
  build: .
  restart: unless-stopped
  stop_grace_period: 75s
  mem_limit: 1g
# Mount the whole directory, because a container does not see renewals of individually mounted files.
x-secrets: &secrets
  type: bind
  source: ./secrets/node
  target: /run/secrets
  read_only: true
  bind: { create_host_path: false }
x-environment: &environment
  MEMBERS: n1=n1:7400,n2=n2:7400,n3=n3:7400
  JAVA_TOOL_OPTIONS: -Xmx512m -XX:+ExitOnOutOfMemoryError
  TLS_DIR: /run/secrets
  RAFTLOG_TOKEN_FILE: /run/secrets/token
  ADMIN_ADDRESS: 0.0.0.0:7500
  CLIENT_RULES_FILE: /run/secrets/rules
  # Settings for the raftlog command-line tool.
  RAFTLOG_NODES: n1,n2,n3
  RAFTLOG_CA: /run/secrets/ca.crt

services:
  n1:
    <<: *node
    environment: { <<: *environment, NODE_ID: n1 }
    volumes: ["n1:/data", *secrets]
    ports: ["127.0.0.1:8081:8080"]
  n2:
    <<: *node
    environment: { <<: *environment, NODE_ID: n2 }
    volumes: ["n2:/data", *secrets]
    ports: ["127.0.0.1:8082:8080"]
  n3:
    <<: *node
    environment: { <<: *environment, NODE_ID: n3 }
    volumes: ["n3:/data", *secrets]
    ports: ["127.0.0.1:8083:8080"]
  client:
    <<: *node
    deploy: { replicas: 2 }
    mem_limit: 512m
    environment:
      SERVERS: n1:7600,n2:7600,n3:7600
      JAVA_TOOL_OPTIONS: -Xmx256m -XX:+ExitOnOutOfMemoryError
      TLS_DIR: /run/secrets
      CLIENT_TOKEN_FILE: /run/secrets/token
    volumes:
      - { <<: *secrets, source: ./secrets/client }
    ports: ["127.0.0.1::8080"]

volumes:
  n1:
  n2:
  n3:
