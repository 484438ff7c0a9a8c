FROM tiny:1 AS build
RUN echo compiled >/binary
FROM tiny:1
RUN --mount=type=cache,target=/cache echo one >/one
RUN --mount=type=bind,from=build,target=/build cat /build/binary >/binary
RUN --mount=type=bind,source=app.txt,target=/app.txt ["/bin/mkdir", "/exec"]
COPY --chmod=755 app.txt /bin/app
