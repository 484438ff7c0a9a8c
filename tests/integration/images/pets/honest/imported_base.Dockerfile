FROM imported:1
RUN echo one >/one
