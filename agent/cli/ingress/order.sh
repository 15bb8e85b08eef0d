#!/bin/sh
# Runs lego once for each order that the leader gives this allocation, and reports the result. The proxies answer the
# challenge by themselves, so nothing reads the files in the web root.
for program in lego curl; do
  command -v $program >/dev/null || { echo "$program is not installed" >&2; exit 127; }
done
umask 077
work=/secrets/lego

order() {
  server=$(echo "$directory" | cut -d/ -f3 | tr : _)
  rm -rf $work && mkdir -p "$work/accounts/$server/$email/keys" $work/www
  echo "$key" | base64 -d >"$work/accounts/$server/$email/keys/$email.key"
  echo "$ca" | base64 -d >$work/ca.pem
  LEGO_CA_CERTIFICATES=${ca:+$work/ca.pem} timeout 120 lego --server "$directory" --email "$email" --accept-tos \
    --path $work --domains "$name" --pem --http --http.webroot $work/www run >$work/log 2>&1 ||
    [ $? != 124 ] || echo "no result within two minutes" >>$work/log
  cat $work/log
}

report() {
  pem=$(base64 -w0 "$work/certificates/$name.pem" 2>/dev/null)
  # shellcheck disable=SC2016 # it keeps what follows the last line of progress
  log=$(sed -n '/\[INFO\]/{z;h}; s,^[0-9/]* [0-9:]* ,,; H; ${x;p}' $work/log | head -c 2000 | base64 -w0)
  printf '{"Items": {"directory": "%s", "pem": "%s", "log": "%s"}}' "$(printf %s "$directory" | base64 -w0)" "$pem" "$log" >$work/result
  printf 'X-Nomad-Token: %s\n' "$(cat /secrets/nomad_token)" >$work/header
  curl -sSf -o /dev/null -m 10 --retry 10 --retry-delay 3 --retry-all-errors --noproxy '*' --unix-socket /secrets/api.sock \
    -H @$work/header -T $work/result "http://localhost/v1/var/results/$(echo "$name" | tr . _)?namespace=$NOMAD_NAMESPACE"
}

trap 'exit 0' INT TERM
while sleep 1; do
  read -r index name directory email key ca </secrets/order || continue
  if [ -z "$key" ] || [ -e "/local/began-$index" ]; then continue; fi
  rm -f /local/began-* && : >"/local/began-$index"
  order
  report
  rm -rf $work
done
