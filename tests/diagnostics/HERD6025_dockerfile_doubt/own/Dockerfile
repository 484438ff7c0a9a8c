FROM debian
RUN <<EOF
#   ^^^^^ error[HERD6025]: Docker versions parse this differently: a here-document
#   help: move the content to a file next to the Dockerfile and COPY it
true
EOF
