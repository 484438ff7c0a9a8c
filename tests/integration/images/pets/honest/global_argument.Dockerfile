ARG TAG=1
FROM tiny:${TAG}
ARG TAG
RUN echo "$TAG" >/tag
