# The image of pgaf: Debian with its own packages, in the layout of the image that pg_auto_failover has published.
# "pgaf bootstrap" builds it. By hand, on amd64 or arm64:
#   docker build --tag pgaf-postgres:15 - <Dockerfile
#   docker build --tag pgaf-postgres:17 --build-arg DEBIAN=13 --build-arg POSTGRES=17 - <Dockerfile
ARG DEBIAN=12
FROM debian:$DEBIAN-slim
ARG POSTGRES=15
ARG LOCALE=en_US.UTF-8
RUN set -e; export DEBIAN_FRONTEND=noninteractive; \
    mkdir -p /etc/postgresql-common/createcluster.d; \
    echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/pgaf.conf; \
    apt-get update; \
    apt-get install -y --no-install-recommends postgresql-$POSTGRES postgresql-$POSTGRES-auto-failover \
      pg-auto-failover-cli pgbackrest zstd haproxy locales openssl ca-certificates procps less nano vim-tiny; \
    rm -rf /var/lib/apt/lists/* /etc/ssl/private/ssl-cert-snakeoil.key; \
    for each in en_US.UTF-8 $LOCALE; do localedef -i "$(echo "$each" | cut -d. -f1)" -f UTF-8 "$each"; done; \
    useradd --uid 1000 --gid postgres --home-dir /var/lib/postgres --create-home --shell /bin/bash docker
ENV PATH=/usr/lib/postgresql/$POSTGRES/bin:$PATH PGDATA=/var/lib/postgres/pgaf PG_AUTOCTL_DEBUG=1 LANG=C.UTF-8
USER docker
WORKDIR /var/lib/postgres
