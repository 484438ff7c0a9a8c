FROM debian
LABEL a="‮turned"
#        ^ error[HERD6029]: this Dockerfile contains the character U+202E, which builders drop, change or hide
