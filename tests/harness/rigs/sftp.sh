# shellcheck shell=bash
# shellcheck disable=SC2154 # variables are shared with the scripts that source this file
# A server for backups, outside the cluster.

# Creates secrets/ssh and known_hosts in the source, for sftp://admin@10.77.0.130/backups.
create_sftp_keys() {
  require ssh-keygen
  mkdir -p "$source/secrets" && echo '*' >"$source/secrets/.gitignore"
  ssh-keygen -q -t ed25519 -N '' -f "$source/secrets/ssh"
  ssh-keygen -q -t ed25519 -N '' -f "$WORK/host_key"
  echo "$(address_of ops130) $(<"$WORK/host_key.pub")" >"$source/known_hosts"
}

# Starts that server, whose files are in $backups.
start_sftp_server() {
  prepare_server
  backups=$WORK/ops130/backups
  mkdir -p "$backups"
  cp "$WORK/host_key" "$source/secrets/ssh.pub" "$WORK/ops130/"
  # shellcheck disable=SC2016 # the inner shell expands these
  start ops130 "$harness/virtual_host.sh" --name ops130 --address "$(address_of ops130)/24" --switch "$switch" \
    --work "$WORK/ops130" --tree "$server/root" --disk "$disks/ops130" --bind "$backups:/backups" -- sh -ec '
      mkdir /run/sshd
      chown admin /backups
      exec /usr/sbin/sshd -De -h "$0/host_key" -o "AuthorizedKeysFile $0/ssh.pub" -o "StrictModes no"' "$WORK/ops130"
}
