FROM tiny:1
RUN echo one >/one
RUN echo two >/two
