# docs/operation/install.md says how to build and run this image.

# The jar contains the nats-server of the platform that builds it, so it is built here and not on the host.
# On Debian, the build takes the server that dev/nats-server.lock names.
FROM debian:12 AS build
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl maven openjdk-17-jdk-headless
WORKDIR /src
COPY . .
RUN mvn -B -pl node -am -Plauncher package

FROM eclipse-temurin:17-jre-noble
RUN apt-get update && apt-get install -y --no-install-recommends tini && rm -rf /var/lib/apt/lists/*
RUN groupadd --gid 8420 unibus && useradd --uid 8420 --gid 8420 --no-create-home unibus \
    && install -d -o unibus -g unibus -m 0700 /var/lib/unibus
COPY bin/unibus /usr/lib/unibus/bin/unibus
COPY --from=build /src/node/target/unibus.jar /usr/lib/unibus/lib/unibus.jar
RUN chmod 755 /usr/lib/unibus/bin/unibus && ln -s /usr/lib/unibus/bin/unibus /usr/bin/unibus && unibus version

# Kubernetes needs a number for runAsNonRoot.
USER 8420:8420
# Any further option here or in CMD would override the user's configuration file.
ENV UNIBUS_DATA_DIR=/var/lib/unibus
VOLUME /var/lib/unibus
EXPOSE 8420 4222 6222
HEALTHCHECK --interval=30s --timeout=10s --start-period=2m CMD ["unibus", "status"]
# tini reaps the orphans of commands, which Java cannot. With -s, it also does so below another init.
ENTRYPOINT ["tini", "-s", "--", "unibus"]
CMD ["node"]
