FROM tiny:1
RUN <<EOF
echo one >/one
echo two >/two
EOF
RUN cat <<-'A' >/a && cat <<B >/b
	$HOME
	A
b
B
COPY <<EOF /etc/inline.conf
a = 1
EOF
COPY --link app.txt /linked/
