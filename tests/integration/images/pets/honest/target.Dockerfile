FROM tiny:1 AS wanted
RUN echo wanted >/wanted
FROM wanted
RUN echo debug >/debug
