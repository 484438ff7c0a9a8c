FROM debian
USER root:root;id
#    ^^^^^^^^^^^^ error[HERD6032]: invalid user `root:root;id`
#   help: write a name or a UID, optionally followed by a colon and a group: `USER 2181:2181`
USER 1:1
USER ${APP}
