#!/bin/sh
# A CGI program that appends its query to /rows/table, and acknowledges that once it is on the disk.
echo "$QUERY_STRING" >>/rows/table && sync /rows/table && printf 'Content-Type: text/plain\r\n\r\nstored'
