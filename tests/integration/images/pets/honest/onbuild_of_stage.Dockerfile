FROM tiny:1 AS parent
ONBUILD ENV CHILD=1
ONBUILD RUN echo child >/child
FROM parent
COPY app.txt /
