FROM std.debian.base
COPY . /app
