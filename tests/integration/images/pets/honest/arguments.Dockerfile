FROM tiny:1
ARG VERSION=1.0
ARG NAME="two words"
ARG UNSET
RUN echo "$VERSION $NAME" >/version
COPY app.txt /srv/app-${VERSION}.txt
ENV VERSION=$VERSION
RUN ["/bin/mkdir", "/exec"]
ARG ACCOUNT=1000
USER $ACCOUNT
