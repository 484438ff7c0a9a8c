FROM tiny:1
ADD app.txt /srv/app.txt
ADD conf/ /etc/conf/
