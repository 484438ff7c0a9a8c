<<< embedded: stdlib/host/image/initramfs-hook.sh >>>
