# Three nodes of one cluster, each in a container: for a look at it, or as the beginning of a file for three hosts.
# docs/operation/install.md says how to start and join it.
#
# A node's first names are its ports on the host, and invitations lead there. Its last names are for peers in this network.

x-node: &node
  image: unibus
  pull_policy: never # the service a builds it
  read_only: true
  tmpfs: /tmp
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  stop_grace_period: 90s

x-options: &options
  UNIBUS_STORE: kv
  UNIBUS_ROUTES: a:6222,b:6222,c:6222
  UNIBUS_CLUSTER_KEY: /run/cluster.key
  UNIBUS_HTTP: 0.0.0.0:8420
  UNIBUS_NATS: 0.0.0.0:4222
  UNIBUS_TLS: auto

services:
  a:
    <<: *node
    build: {context: .., dockerfile: packaging/Dockerfile}
    hostname: a
    environment:
      <<: *options
      UNIBUS_NAME: a
      UNIBUS_CLUSTER: a:6222
      UNIBUS_HTTP_NAMES: 127.0.0.1:8420,localhost:8420,a:8420
      UNIBUS_NATS_NAMES: 127.0.0.1:4222,a:4222
    volumes: ["a:/var/lib/unibus", "../cluster.key:/run/cluster.key:ro"]
    ports: ["127.0.0.1:8420:8420", "127.0.0.1:4222:4222"]
  b:
    <<: *node
    hostname: b
    environment:
      <<: *options
      UNIBUS_NAME: b
      UNIBUS_CLUSTER: b:6222
      UNIBUS_HTTP_NAMES: 127.0.0.1:8421,localhost:8421,b:8420
      UNIBUS_NATS_NAMES: 127.0.0.1:4223,b:4222
    volumes: ["b:/var/lib/unibus", "../cluster.key:/run/cluster.key:ro"]
    ports: ["127.0.0.1:8421:8420", "127.0.0.1:4223:4222"]
  c:
    <<: *node
    hostname: c
    environment:
      <<: *options
      UNIBUS_NAME: c
      UNIBUS_CLUSTER: c:6222
      UNIBUS_HTTP_NAMES: 127.0.0.1:8422,localhost:8422,c:8420
      UNIBUS_NATS_NAMES: 127.0.0.1:4224,c:4222
    volumes: ["c:/var/lib/unibus", "../cluster.key:/run/cluster.key:ro"]
    ports: ["127.0.0.1:8422:8420", "127.0.0.1:4224:4222"]

volumes:
  a:
  b:
  c:
