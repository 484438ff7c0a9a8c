FROM tiny:1
LABEL description="Größe <&> 日本"
RUN echo 'Größe <&> 日本' >/a
ENV GREETING="Größe <&> 日本"
CMD ["/bin/sh", "-c", "echo 'Größe <&> \"日本\"'\n"]
