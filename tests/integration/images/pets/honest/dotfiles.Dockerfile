FROM tiny:1
COPY app.txt /root/.viminfo
RUN echo 'make test' >/root/.bash_history
