FROM debian
WORKDIR /x/../proc/self/fd/8
#       ^^^^^^^^^^^^^^^^^^^^ error[HERD6014]: `/x/../proc/self/fd/8` is in a kernel file system and cannot be used here
