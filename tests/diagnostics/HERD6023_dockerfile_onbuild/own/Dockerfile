FROM debian
ONBUILD RUN true
#<^^^^^^^^^^^^^^^^ error[HERD6023]: ONBUILD is not allowed, because it adds hidden steps to derived images
