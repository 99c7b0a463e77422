# Build the jars first: mvn -q package -DskipTests -pl examples/deploy -am
# --build-arg JAVA=IMAGE chooses another base image.
ARG JAVA=eclipse-temurin:17-jre
FROM ${JAVA}
COPY target/lib /app
COPY raftlog /usr/local/bin/
# A new volume inherits the owner of its mount point. Keep data out of the image, because each node needs its own.
RUN mkdir -p /data && chown 1000:1000 /data
USER 1000:1000
ENV DATA_DIR=/data/node HTTP_PORT=8080
ENTRYPOINT ["java", "--enable-native-access=ALL-UNNAMED", "-cp", "/app/*", "io.raftlog.examples.deploy.OrdersService"]
