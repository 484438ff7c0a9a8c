#!/bin/bash
# The `archive_command`, which works like `pgbackrest archive-push` for the current copy of the database, and fails for
# an outdated one. pgBackRest requires its own name in that command.
#
#   postgres-pgbackrest PATH
# shellcheck disable=SC2154 # lib.sh sets the variables
set -euo pipefail
# shellcheck source=/dev/null # lib.sh
source /usr/local/lib/postgres/lib.sh
readonly path=$1

# Lets pgBackRest discard the file if too many are waiting. Otherwise this fails, because it has no repository.
discard_if_queue_is_full() {
  [[ ${BACKUP_OPTIONS-} == *archive-push-queue-max=* ]] &&
    pgbackrest archive-push --no-archive-async --repo1-type=posix --repo1-path=/nonexistent "$path"
}

# The archive now has every transaction that was acknowledged before the last write to this segment. The dates of the
# archived files do not tell that, because a segment may have waited for hours. An earlier time is also true.
record_archived_time() {
  [[ ${path##*/} =~ ^[0-9A-F]{24}$ && ! -e $data/standby.signal ]] || return 0
  date --reference="$path" +%s | pgbackrest repo-put --raw "$archived_time_file" || true
}

if is_current_generation; then
  pgbackrest archive-push "$path"
  record_archived_time
else
  discard_if_queue_is_full
fi
