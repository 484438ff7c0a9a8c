<<< embedded: stdlib/marathon/image/logback.xml >>>
