FROM tiny:1
SHELL ["/bin/bash", "-o", "pipefail", "-c"]
RUN echo one | cat >/one
ENV A=1
COPY app.txt /
CMD echo "$A"
