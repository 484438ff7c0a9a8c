FROM tiny:1
CMD ["/bin/sleep", "infinity"]
RUN /bin/sh
ENTRYPOINT []
CMD ["/bin/bash"]
