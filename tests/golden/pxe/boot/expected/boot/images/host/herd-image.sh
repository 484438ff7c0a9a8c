<<< embedded: stdlib/host/image/herd-image.sh >>>
