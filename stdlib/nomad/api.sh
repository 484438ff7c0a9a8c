# shellcheck shell=bash
# The client of Nomad's HTTP API. It reads the files in CA_FILE, CERTIFICATE_FILE and TOKEN_FILE.

# request HOST:PORT PATH [CURL_OPTION...]: prints the response. Fails with status 22 if the server reports an error.
request() {
  curl --silent --show-error --fail-with-body --noproxy '*' --connect-timeout 3 --max-time 15 \
    --cacert "$CA_FILE" --cert "$CERTIFICATE_FILE" --connect-to "::$1" "${@:3}" "https://server.global.nomad/v1/$2"
}

# Works like `request`, and authenticates with the management token.
api() { request "$@" --header @<(printf 'X-Nomad-Token: %s\n' "$(<"$TOKEN_FILE")"); }
