# After: mvn -q package -DskipTests -pl examples/shop -am
ARG JAVA=eclipse-temurin:17-jre
FROM ${JAVA}
COPY target/lib /app
# A new volume takes the owner of the directory that it covers.
RUN mkdir -p /data && chown 1000:1000 /data
USER 1000:1000
# A command has further properties, and then the class.
ENTRYPOINT ["java", "-Xmx512m", "-Ddata=/data", "-Dhost=0.0.0.0", "-cp", "/app/*"]
CMD ["io.raftlog.examples.shop.ShopService"]
