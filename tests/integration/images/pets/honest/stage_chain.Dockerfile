FROM tiny:1 AS common
ARG LEVEL=1
ENV STAGE=common
RUN echo common >/common
FROM common AS test
RUN echo test >/test
FROM common AS alias
FROM alias
RUN echo final >/final
