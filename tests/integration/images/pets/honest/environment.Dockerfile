FROM tiny:1
ENV A=1 B="two words" C=three\ words
ENV LEGACY some value
ENV PATH=/opt/bin:$PATH D=${A:-x}
RUN echo "$A $B" >/a
