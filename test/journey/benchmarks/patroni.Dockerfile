# The peer of the failover benchmark: Patroni 4 and etcd, as Debian 13 ships them.
FROM debian:13-slim
RUN set -e; export DEBIAN_FRONTEND=noninteractive; \
    mkdir -p /etc/postgresql-common/createcluster.d; \
    echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/none.conf; \
    apt-get update; \
    apt-get install -y --no-install-recommends patroni python3-etcd python3-psycopg2 etcd-server postgresql-17; \
    rm -rf /var/lib/apt/lists/*
ENV PATH=/usr/lib/postgresql/17/bin:$PATH
USER postgres
WORKDIR /var/lib/postgresql
