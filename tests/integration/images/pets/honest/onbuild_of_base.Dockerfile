FROM onbuild:1
RUN echo own >/own
