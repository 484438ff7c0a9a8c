FROM tiny:1
