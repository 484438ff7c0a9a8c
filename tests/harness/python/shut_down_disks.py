#!/usr/bin/env python3
"""Stops loop-mounted file systems as a power failure does: whatever is not on the device yet is lost.

  shut_down_disks.py DIRECTORY...

Each DIRECTORY must be the mount point of the file DIRECTORY.img. Otherwise nothing is stopped, and the status is 1.
"""
import fcntl
import os
import struct
import sys
from pathlib import Path

# Source: EXT4_IOC_SHUTDOWN and EXT4_GOING_FLAGS_NOLOGFLUSH in Linux's include/uapi/linux/ext4.h.
SHUTDOWN = 0x8004587D
WITHOUT_FLUSH = 2


def open_loop_disk(directory):
    """Returns a descriptor of the directory, or exits. The ioctl would stop any file system, also the machine's own, so
    this checks the device of the very descriptor that receives it."""
    descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    device = os.fstat(descriptor).st_dev
    backing_file = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/loop/backing_file")
    is_own = backing_file.exists() and backing_file.read_text() == os.path.realpath(directory) + ".img\n"
    if not is_own or device == os.stat("/").st_dev:
        sys.exit(f"{directory} is not the mount point of {directory}.img")
    return descriptor


for disk in [open_loop_disk(directory) for directory in sys.argv[1:]]:
    fcntl.ioctl(disk, SHUTDOWN, struct.pack("I", WITHOUT_FLUSH))
