ARG BASE
FROM $BASE

ARG PACKAGES
ARG SOURCE_DATE_EPOCH=315619200

# Every machine on the network can download the image, so it must not keep the host keys and the machine ID that these
# packages create. Without AppArmor's parser, containers would silently run unconfined.
RUN echo 'kexec-tools kexec-tools/load_kexec boolean false' | debconf-set-selections \
    && apt-get update \
    && DEBIAN_FRONTEND=noninteractive INITRD=No apt-get install --yes --no-install-recommends \
        linux-image-amd64 initramfs-tools busybox kexec-tools \
        grub2-common grub-pc-bin grub-efi-amd64-bin grub-efi-amd64-signed shim-signed \
        systemd systemd-sysv systemd-timesyncd udev dbus procps iproute2 openssh-server sudo \
        fdisk e2fsprogs xfsprogs dosfstools mdadm cpio zstd \
        docker.io apparmor ca-certificates curl jq $PACKAGES \
    && rm -rf /etc/ssh/ssh_host_* /var/lib/dbus/machine-id \
    && truncate --size 0 /etc/machine-id \
    && rm -rf /var/lib/apt/lists/* /var/log/apt/* /var/log/*.log /var/cache/apt/* /var/cache/debconf/*-old \
        /var/cache/ldconfig/*

COPY --chown=0:0 std/initramfs-hook.sh /usr/share/initramfs-tools/hooks/herd
COPY --chown=0:0 std/initramfs-boot.sh /usr/share/initramfs-tools/scripts/herd
COPY --chown=0:0 std/herd-image.sh /usr/local/sbin/herd-image

RUN chmod 0755 /usr/share/initramfs-tools/hooks/herd /usr/local/sbin/herd-image \
    && update-initramfs -c -k "$(linux-version list)"
