# Build the jars first: mvn -q package -DskipTests -pl examples/shop -am
ARG JAVA=eclipse-temurin:17-jre
FROM ${JAVA}
COPY target/lib /app
# A new volume inherits the owner of its mount point.
RUN mkdir -p /data && chown 1000:1000 /data
USER 1000:1000
# The container's command supplies any further system properties, followed by the main class.
ENTRYPOINT ["java", "-Xmx512m", "-XX:+ExitOnOutOfMemoryError", "-Ddata=/data", "-Dhost=0.0.0.0", "-cp", "/app/*"]
CMD ["io.raftlog.examples.shop.ShopService"]
