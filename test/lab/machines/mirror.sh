#!/bin/bash
# Stands in for Docker Hub and for Debian, on loopback: a registry on port 5000 with the base image, and the packages on port 8080.
# Its argument is the folder that image.sh has filled.
set -eu
printf '%s\n' 'version: 0.1' "storage: {filesystem: {rootdirectory: $1/registry}}" 'http: {addr: "127.0.0.1:5000"}' 'log: {level: error}' >/run/mirror.yml
docker-registry serve /run/mirror.yml >/dev/null 2>&1 &
python3 -m http.server 8080 --bind 127.0.0.1 --directory "$1/packages" >/dev/null 2>&1 &
until grep -q ' 0100007F:1388 .* 0A ' /proc/net/tcp && grep -q ' 0100007F:1F90 .* 0A ' /proc/net/tcp; do
  [ "$(jobs -r | wc -l)" = 2 ]
  sleep 0.1
done
