# shellcheck shell=bash
# The state of the host's services.

# is_active SERVICE
is_active() { systemctl is-active --quiet "$1.service"; }
