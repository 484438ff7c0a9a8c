#!/usr/bin/env bash
# Usage: host.sh WORK api|node ADDRESS
# Runs a Kubernetes cluster as process 1 of a virtual host, and creates WORK/kubernetes/ready when it can be used.
set -euo pipefail
ln -s /proc/self/fd /dev/fd
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../sandbox.sh"
# shellcheck source=tests/harness/rigs/kubernetes.sh
source "$harness/rigs/kubernetes.sh"

WORK=$1 mode=$2 address=$3
cd "$WORK/kubernetes"
export HOME=/root PATH=$WORK/bin:$PATH KUBECONFIG=$PWD/kubeconfig

start_api_server() {
  local token
  token=$(openssl rand -hex 16)
  openssl genrsa -out accounts.key 2048
  echo "$token,admin,1,system:masters" >tokens.csv
  jq -n --arg server "https://$address:6443" --arg ca "$PWD/certificates/apiserver.crt" --arg token "$token" '{
    apiVersion: "v1", kind: "Config", "current-context": "test", users: [{name: "admin", user: {$token}}],
    clusters: [{name: "test", cluster: {$server, "certificate-authority": $ca}}],
    contexts: [{name: "test", context: {cluster: "test", user: "admin"}}]}' >kubeconfig
  start etcd etcd --data-dir /run/etcd
  start kube-apiserver kube-apiserver --etcd-servers http://localhost:2379 --cert-dir certificates \
    --advertise-address "$address" --service-cluster-ip-range 10.96.0.0/20 --token-auth-file tokens.csv \
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key \
    --service-account-issuer https://kubernetes.default.svc --authorization-mode RBAC --allow-privileged \
    --kubelet-preferred-address-types InternalIP
  wait_for 400 "the API server" kubectl get --raw /readyz
}

# The kubelet sets these parameters of the real host's kernel unless it reads the values that it expects.
hide_sysctls() {
  local pair
  for pair in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    [[ -e /proc/sys/${pair%=*} ]] || continue
    echo "${pair#*=}" >"/run/${pair//\//.}"
    mount --bind "/run/${pair//\//.}" "/proc/sys/${pair%=*}"
  done
  ln -s null /dev/kmsg # the kubelet watches the kernel's log
}

start_containerd() {
  mkdir -p /etc/cni/net.d
  rm -f /etc/cni/net.d/*
  jq -n '{cniVersion: "0.4.0", name: "pods", plugins: [
    {type: "bridge", bridge: "cni0", isDefaultGateway: true, ipMasq: true, hairpinMode: true,
     ipam: {type: "host-local", subnet: "10.244.0.0/24"}},
    {type: "portmap", capabilities: {portMappings: true}}]}' >/etc/cni/net.d/pods.conflist
  cat >containerd.toml <<END
version = 2
[grpc]
address = "$PWD/containerd.sock"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "herdc.test/pause:1"
restrict_oom_score_adj = true # lowering the score needs CAP_SYS_RESOURCE
disable_apparmor = true
cni.bin_dir = "/usr/lib/cni"
registry.config_path = "$PWD/registries"
END
  start containerd containerd --config containerd.toml
  wait_for 120 containerd ctr --address containerd.sock version
  import_busybox herdc.test/pause:1
}

# Starts the cluster's DNS server on the node's address, and makes the pods use it.
start_coredns() {
  cat >Corefile <<END
cluster.local {
  bind $address
  kubernetes cluster.local {
    kubeconfig $KUBECONFIG test
    noendpoints
  }
}
END
  start coredns coredns -conf Corefile
  jq --arg address "$address" '. + {clusterDomain: "cluster.local", clusterDNS: [$address]}' kubelet.json >kubelet.new
  mv kubelet.new kubelet.json
}

start_node() {
  local -a client=(--kubeconfig "$KUBECONFIG") only=(--leader-elect=false --secure-port 0)
  jq -n --arg socket "unix://$PWD/containerd.sock" '{
    apiVersion: "kubelet.config.k8s.io/v1beta1", kind: "KubeletConfiguration", containerRuntimeEndpoint: $socket,
    cgroupDriver: "cgroupfs", resolvConf: "", failSwapOn: false, imageGCHighThresholdPercent: 100,
    evictionHard: {"nodefs.available": "0%", "imagefs.available": "0%"}, authorization: {mode: "AlwaysAllow"},
    authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}}' >kubelet.json
  if [[ -x $WORK/bin/coredns ]]; then
    start_coredns
  fi
  start kube-controller-manager kube-controller-manager "${client[@]}" "${only[@]}" \
    --service-account-private-key-file accounts.key --root-ca-file certificates/apiserver.crt \
    --node-monitor-grace-period 10m
  start kube-scheduler kube-scheduler "${client[@]}" "${only[@]}"
  start kubelet kubelet "${client[@]}" --config kubelet.json --node-ip "$address" --node-labels rack=a
  start kube-proxy kube-proxy "${client[@]}" --proxy-mode iptables --cluster-cidr 10.244.0.0/24 \
    --conntrack-max-per-core 0
  wait_for 400 "the node" kubectl wait --for condition=Ready node/kube1
  wait_for 400 "the controllers" kubectl get serviceaccount default
}

start_api_server
if [[ $mode == node ]]; then
  hide_sysctls
  start_containerd
  start_node
fi
touch ready
wait
