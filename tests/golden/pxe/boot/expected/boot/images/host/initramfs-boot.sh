<<< embedded: stdlib/host/image/initramfs-boot.sh >>>
