FROM debian
COPY . /app
