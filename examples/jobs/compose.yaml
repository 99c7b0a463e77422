# Three nodes; see README.md. The queue has no authentication, so its ports are open to this machine only.
x-node: &node
  build: .
  restart: unless-stopped
  stop_grace_period: 60s

services:
  n1:
    <<: *node
    command: [n1]
    volumes: ["n1:/data"]
    ports: ["127.0.0.1:8081:8080"]
  n2:
    <<: *node
    command: [n2]
    volumes: ["n2:/data"]
    ports: ["127.0.0.1:8082:8080"]
  n3:
    <<: *node
    command: [n3]
    volumes: ["n3:/data"]
    ports: ["127.0.0.1:8083:8080"]

volumes:
  n1:
  n2:
  n3:
