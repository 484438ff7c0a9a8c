#!/bin/sh
# The script of udhcpc: prints the fields of a lease instead of configuring the interface.
[ "$1" != bound ] || env
