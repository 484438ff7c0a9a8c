FROM tiny:1 AS build
RUN echo compiled >/binary
FROM tiny:1
COPY --from=build /binary /bin/binary
CMD ["/bin/binary"]
