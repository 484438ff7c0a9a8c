# shellcheck shell=sh
# Runs in the container of a proxy, and sends each CHECK of its input; see checks.sh. Prints one line for each: the
# HTTP status, 200 for an accepted connection, or 000 for a failure. The timeout is HAProxy's `timeout check`.
while read -r _ target scheme path host_header _; do
  version=''
  if [ "$scheme" = h2c ]; then
    scheme=http version=--http2-prior-knowledge
  fi

  if [ -z "$scheme" ]; then
    socat -u /dev/null "TCP:$target,connect-timeout=3" && code=200
  else
    code=$(curl --silent --insecure --globoff --path-as-is --noproxy '*' --connect-timeout 3 --max-time 10 \
      --header User-Agent: --header Accept: --output /dev/null --write-out '%{http_code}' \
      --header "Host: $host_header" ${version:+"$version"} "$scheme://$target$path")
  fi || code=000
  echo "$code"
done
