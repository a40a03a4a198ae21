#!/bin/bash
# Makes the folder that a dockerd has after it built pgaf's image, and the mirror from which it was built. Runs in namespaces of its own.
# From the environment: IMAGE_FOLDER (has base.tar and mirror/packages), IMAGE_NAME, IMAGE_DOCKERFILE, IMAGE_STORAGE_DRIVER, and the
# arguments of the Dockerfile, DEBIAN and POSTGRES.
set -eu
mirror=$(dirname "$0")/mirror.sh
mount --make-rprivate /
mount -t tmpfs -o mode=755 tmpfs /run
ip link set lo up
cd "$IMAGE_FOLDER"

# apt writes the colon of a version as %3a, which a web server would read as a colon.
(cd mirror/packages && for file in *%*; do [ ! -e "$file" ] || mv "$file" "${file//%/}"; done && apt-ftparchive packages . >Packages)
bash "$mirror" "$PWD/mirror"

dockerd --bridge none --iptables=false --exec-opt native.cgroupdriver=cgroupfs --exec-root /run/docker --data-root "$PWD/unfinished" \
  --storage-driver "$IMAGE_STORAGE_DRIVER" --host unix:///run/docker.sock --group root >>dockerd.log 2>&1 &
daemon=$!
until [ -S /run/docker.sock ] && docker version >/dev/null 2>&1; do
  kill -0 "$daemon"
  sleep 0.1
done

# The official image starts no service when it installs a package.
mkdir -p more/usr/sbin
printf '#!/bin/sh\nexit 101\n' >more/usr/sbin/policy-rc.d
chmod 755 more/usr/sbin/policy-rc.d
tar -rf base.tar -C more ./usr/sbin/policy-rc.d
rm -r more
# PostgreSQL starts a process for each connection, and pg_autoctl opens ten a second: LD_BIND_NOW spares each of them a sixth of its start.
base=debian:$DEBIAN-slim
docker import --change 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' --change 'ENV LD_BIND_NOW=1' base.tar "$base"
docker tag "$base" "127.0.0.1:5000/library/$base"
docker push --quiet "127.0.0.1:5000/library/$base"
DOCKER_BUILDKIT=0 docker build --network host --tag "$IMAGE_NAME" --build-arg DEBIAN --build-arg POSTGRES - <"$IMAGE_DOCKERFILE"
docker image rm "127.0.0.1:5000/library/$base" "$base"
kill "$daemon"
wait "$daemon" || true
