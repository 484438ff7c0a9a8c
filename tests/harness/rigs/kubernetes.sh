# shellcheck shell=bash disable=SC2154 # $harness and $root come from sandbox.sh
# Helpers for tests with a real Kubernetes on a virtual host. Source this file after sandbox.sh:
#
#   isolate_with_kubernetes "$@"
#   start_kubernetes node 10.81.0.5/24
#   on_node kubectl get nodes

# isolate_with_kubernetes "$@": finds or installs the programs, and calls `isolate`. Then $WORK/bin, which has kubectl,
# is first in PATH. It passes their directories as the first two arguments of the script.
isolate_with_kubernetes() {
  local kubernetes etcd program
  require ip iptables openssl jq nsenter setpriv
  if [[ -z ${WORK-} ]]; then
    kubernetes=$("$harness/conda.sh" kube-apiserver) || exit
    etcd=$("$harness/conda.sh" etcd) || exit
    isolate "$kubernetes" "$etcd" "$@"
  fi
  mkdir -p "$WORK/bin"
  for program in "$1"/{kubectl,kubelet,kube-{apiserver,controller-manager,scheduler,proxy}} "$2/etcd"; do
    [[ -x $program ]] || program=$(command -v "${program##*/}") || skip "a program of Kubernetes is not installed"
    cp --dereference --link "$program" "$WORK/bin" 2>/dev/null || cp --dereference "$program" "$WORK/bin"
  done
  export PATH=$WORK/bin:$PATH KUBECONFIG=$WORK/kubernetes/kubeconfig KUBECACHEDIR=$WORK/kubernetes/cache
}

# start_kubernetes api|node ADDRESS/BITS [OPTION…]: starts the virtual host `kube1`, and waits until it is ready. `api`
# runs only etcd and the API server. `node` also runs pods, and has the label rack=a. The options are those of
# virtual_host.sh, such as --switch. $KUBECONFIG has the context `test`. The pods have DNS if the test has put
# `coredns` into $WORK/bin.
start_kubernetes() {
  local directory=$WORK/kubernetes
  if [[ $1 != api ]]; then
    require containerd ctr runc conntrack busybox /usr/lib/cni/bridge
  fi
  mkdir -p "$directory"/{containerd,kubelet,registries}
  start kube1 "$harness/virtual_host.sh" --name kube1 --address "$2" --work "$WORK" \
    --bind "$directory/containerd:/var/lib/containerd" --bind "$directory/kubelet:/var/lib/kubelet" "${@:3}" -- \
    "$harness/init.sh" "${WORK##*/}-kube1" "$harness/rigs/kubernetes_host.sh" "$WORK" "$1" "${2%/*}"
  kubernetes_pid=$started
  wait_for 600 "Kubernetes" has_kubernetes_started
  [[ -e $directory/ready ]] || fail "Kubernetes did not start: $(tail -n 20 "$WORK/kube1.log")"
}

has_kubernetes_started() { [[ -e $WORK/kubernetes/ready ]] || ! kill -0 "$kubernetes_pid"; }

# on_node COMMAND…: runs a command in the network of the virtual host.
on_node() { nsenter --net="/proc/$kubernetes_pid/ns/net" "$@"; }

# allow_registry HOST:PORT: lets the node pull from a registry without TLS.
allow_registry() {
  mkdir -p "$WORK/kubernetes/registries/$1"
  printf 'server = "http://%s"\n[host."http://%s"]\n' "$1" "$1" >"$WORK/kubernetes/registries/$1/hosts.toml"
}

# import_busybox REFERENCE…: stores an image with only BusyBox on the node. Its command sleeps until it is stopped.
import_busybox() {
  local image=$WORK/kubernetes/busybox name=herdc.test/busybox:1 applet
  local -a ctr=(ctr --address "$WORK/kubernetes/containerd.sock" --namespace k8s.io images)
  if [[ ! -d $image ]]; then
    mkdir -p "$image/root/bin"
    mkdir -m 1777 "$image/root/tmp"
    cp "$(command -v busybox)" "$image/root/bin/"
    for applet in $(busybox --list); do
      if [[ $applet != busybox ]]; then
        ln -s busybox "$image/root/bin/$applet"
      fi
    done
    tar -C "$image/root" -cf "$image/layer.tar" .
    jq -n --arg layer "sha256:$(sha256sum <"$image/layer.tar" | cut -d ' ' -f 1)" \
      --arg architecture "$(dpkg --print-architecture)" \
      '{$architecture, os: "linux", rootfs: {type: "layers", diff_ids: [$layer]},
        config: {Env: ["PATH=/bin"], Cmd: ["sh", "-c", "trap \"exit 0\" TERM INT; sleep 2147483647 & wait"]}}' \
      >"$image/config.json"
    jq -n --arg name "$name" \
      '[{Config: "config.json", RepoTags: [$name], Layers: ["layer.tar"]}]' >"$image/manifest.json"
    tar -C "$image" -c manifest.json config.json layer.tar | "${ctr[@]}" import - >/dev/null
  fi
  "${ctr[@]}" tag --force "$name" "$@" >/dev/null
}
