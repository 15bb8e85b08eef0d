#!/bin/sh
# Runs HAProxy, and replaces its process whenever secrets/bundle changes. The new process takes over the old one's
# sockets. HAProxy's own master is not used, because a reload by signal has no result, and can be lost during another.
PATH=$PATH:/usr/local/sbin:/usr/sbin
command -v haproxy >/dev/null || { echo "haproxy is not installed" >&2; exit 127; }
umask 077
pid='' failures=0 stops=false

load() {
  [ -z "$pid" ] || set -- "$@" -x /secrets/admin.sock -sf "$pid"
  haproxy -D -p /secrets/pid -f /secrets/proxy/routes.cfg "$@" 3>&1 && read -r pid </secrets/pid
}
reload() {
  rm -rf /secrets/proxy && mkdir -p /secrets/proxy/certificates && cp /secrets/bundle /secrets/next &&
    awk '/^#file /{ close(path); path = "/secrets/proxy/" $2; next } { print >path }' /secrets/next &&
    load -f /secrets/proxy/public.cfg && mv /secrets/next /secrets/loaded
}

trap : WINCH
trap 'stops=true' INT TERM
rm -f /secrets/loaded
until $stops; do
  if ! cmp -s /secrets/bundle /secrets/loaded; then
    reload && failures=0 && continue
    # The old process keeps serving for a while. Then the task fails, which is reported as a problem.
    failures=$((failures + 1))
    [ -n "$pid" ] && [ $failures -lt 60 ] || exit 1
  fi
  kill -0 "$pid" 2>/dev/null || { echo "haproxy has ended" >&2; exit 1; }
  sleep 1 &
  wait $!
done

# Close the public ports, and let the open connections finish their requests.
last=$pid
load
for _ in 1 2 3 4 5 6 7 8; do ! kill -0 "$last" 2>/dev/null || sleep 1; done
