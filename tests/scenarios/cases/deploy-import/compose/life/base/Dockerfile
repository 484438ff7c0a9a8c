FROM 127.0.0.1:5000/acme/shop:1
CMD ["busybox", "httpd", "-f", "-p", "80", "-h", "/www"]
