# shellcheck shell=bash
# --- Nomad: connecting ---

server=Nomad client=curl unsupported=arguments leader_path='/v1/jobs?per_page=1' login_hint='set NOMAD_TOKEN to a management token'
environment_help='
Environment:
  HERD_SECRETS  Directory with one file for each secret
  NOMAD_ADDR, NOMAD_TOKEN, NOMAD_CACERT, NOMAD_CLIENT_CERT, NOMAD_CLIENT_KEY, NOMAD_TLS_SERVER_NAME
                As for the nomad command (default: the addresses and secrets of the Nomad service)
'

# NOMAD_ADDR is often set for other purposes, so its scheduler is not inferred.
engine_prepare() {
  [[ -z ${NOMAD_ADDR-} || -n ${given[scheduler]-} || ${#schedulers[@]} == 1 ]] ||
    usage_error "NOMAD_ADDR applies to one Nomad service; select it with --scheduler"
}

engine_connect() {
  local ca certificate path token=${NOMAD_TOKEN-}
  local -a words
  read -ra words <<<"$1"
  addresses=("${words[@]:3}")
  if [[ ${words[0]} == - ]]; then
    addresses=("${addresses[@]/#/http://}") server_name=${NOMAD_TLS_SERVER_NAME-}
  else
    addresses=("${addresses[@]/#/https://}") server_name=${NOMAD_TLS_SERVER_NAME:-server.global.nomad}
  fi
  [[ -z ${NOMAD_ADDR-} ]] || addresses=("${NOMAD_ADDR%/}")
  ca=${NOMAD_CACERT:-$(credential "${words[0]}")}
  certificate=${NOMAD_CLIENT_CERT:-$(credential "${words[1]}")}
  curl_options=(--noproxy '*' ${ca:+--cacert "$ca"} ${certificate:+--cert "$certificate"} ${NOMAD_CLIENT_KEY:+--key "$NOMAD_CLIENT_KEY"})
  if [[ -z $token ]]; then
    path=$(credential "${words[2]}")
    [[ -z $path ]] || token=$(<"$path")
  fi
  set_login header "X-Nomad-Token: $token"
}
