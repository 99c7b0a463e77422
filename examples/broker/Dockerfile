# Build the jars first: mvn -q package -DskipTests -pl examples/broker -am
ARG JAVA=eclipse-temurin:17-jre
FROM ${JAVA}
COPY target/lib /app
# A new volume inherits the owner of its mount point. Keep data out of the image, because each node needs its own.
RUN mkdir -p /data && chown 1000:1000 /data
USER 1000:1000
ENV BROKER_DATA=/data BROKER_HTTP_HOST=0.0.0.0
ENTRYPOINT ["java", "-cp", "/app/*", "io.raftlog.examples.broker.server.BrokerService"]
