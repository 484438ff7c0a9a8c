FROM debian
COPY --chown=1:1 ../../etc/shadow /x
#                ^^^^^^^^^^^^^^^^ error[HERD6010]: cannot copy `../../etc/shadow` into image `tool`: it is outside the Dockerfile's directory
COPY a/../b /x
