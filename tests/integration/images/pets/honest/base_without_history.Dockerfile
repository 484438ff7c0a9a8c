FROM bare:1
COPY app.txt /
