# Build the jars first: mvn -q package -DskipTests -pl examples/jobs -am
ARG JAVA=eclipse-temurin:17-jre
FROM ${JAVA}
COPY target/lib /app
COPY compose.properties entrypoint.sh /app/
# A new volume inherits the owner of its mount point.
RUN mkdir -p /data && chown 1000:1000 /data
USER 1000:1000
ENV RAFTLOG_TOKEN_FILE=/data/admin-token
ENTRYPOINT ["sh", "/app/entrypoint.sh"]
