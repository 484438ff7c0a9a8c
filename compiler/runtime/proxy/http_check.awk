# Prints "PATH HOST_HEADER STATUSES" for the HTTP health check of a route, which has these lines:
#
#   http-check send meth GET uri PATH ver HTTP/1.1 hdr Host HOST_HEADER
#   http-check expect status STATUSES
#
# Prints nothing if there is no such check, or if it needs credentials.

{ gsub(/'/, "") }

$2 == "send" && !/Authorization/ { request = $6 " " $11 }

$3 == "status" && request != "" { print request, $4 }
