FROM ubuntu:24.04
#    ^^^^^^^^^^^^ error[HERD6020]: image `ubuntu:24.04` is neither pinned by digest nor declared in this project
#   label: this name can refer to a different image in each build
#   help: declare `base NAME { repository = …, tag = … }`, write FROM NAME here, and run `herdc lock`
RUN true
