FROM tiny:1
ENTRYPOINT exec sleep "$DELAY"
CMD echo unused
