# escape=`
FROM tiny:1
RUN echo 'a\b' `
  >/a
ENV DIRECTORY=C:\data
