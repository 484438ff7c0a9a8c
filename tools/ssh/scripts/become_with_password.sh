# shellcheck shell=sh disable=SC2016 # the inner shell expands these
# Runs its arguments as root. The first line of the input is the password for sudo, and the rest is their input.
#
# sudo receives only the password, because it may read ahead: sudo-rs 0.2.5 drops up to 8 KiB that follow it. It also
# closes all further descriptors, so root opens the input again through this process, which has to outlive sudo.
IFS= read -r password
exec 3<&0
printf '%s\n' "$password" | sudo -k -S -p "" sh -c 'exec "$@" <"$0"' "/proc/$$/fd/3" "$@"
exit
