FROM tiny:1 AS build
RUN echo compiled >/binary
FROM scratch
COPY --from=build /binary /binary
ENTRYPOINT ["/binary"]
