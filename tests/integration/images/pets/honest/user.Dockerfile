FROM tiny:1
RUN mkdir -m 777 /home
USER 1000
WORKDIR /home/app
USER root
RUN rm /bin/cat
USER 1000
