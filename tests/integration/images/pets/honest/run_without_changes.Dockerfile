FROM tiny:1
RUN true
RUN echo one >/one
RUN :
