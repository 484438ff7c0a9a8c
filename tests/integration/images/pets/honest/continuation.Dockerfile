from tiny:1
run set -eu; \
	# A comment inside an instruction.
    echo "a  b" >/a \

    && echo 'c # d' >/c
