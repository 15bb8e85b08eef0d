#!/bin/sh
# Stands in for Envoy in an image: `-c BOOTSTRAP` runs Consul's built-in proxy with the flags in PROXY, and with the token and
# the socket that the bootstrap file names.
set -eu
CONSUL_HTTP_TOKEN=$(grep -A1 '"x-consul-token"' "$2" | sed -n 's/.*"value": "\(.*\)".*/\1/p')
export CONSUL_HTTP_TOKEN
socket=$(sed -n 's/.*"path": "\(.*\.sock\)".*/\1/p' "$2")
echo "user $(id -u)"
# shellcheck disable=SC2086  # it holds several flags
exec consul connect proxy -http-addr "unix://$socket" -log-level err $PROXY
