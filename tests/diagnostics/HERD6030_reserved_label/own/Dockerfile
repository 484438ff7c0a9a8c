FROM debian
LABEL a="org.herdc.x=1" org.herdc.config=1 \
#                       ^^^^^^^^^^^^^^^^^^ error[HERD6030]: label `org.herdc.config` is reserved for herdc
#   help: use a prefix other than `org.herdc.`
  "org.herdc.x"="y z"
# ^^^^^^^^^^^^^^^^ error[HERD6030]: label `org.herdc.x` is reserved for herdc
#   help: use a prefix other than `org.herdc.`
