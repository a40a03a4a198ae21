"""Stops an ext4 file system without flushing its cache or its journal. Arguments: the mount point, and the image file that must be behind it."""
import fcntl
import os
import struct
import subprocess
import sys

EXT4_IOC_SHUTDOWN = 0x8004587D
EXT4_GOING_FLAGS_NOLOGFLUSH = 2

mount_point, image = sys.argv[1:]
# The check and the shutdown use one descriptor, so both mean the same file system.
descriptor = os.open(mount_point, os.O_RDONLY | os.O_DIRECTORY)
device = os.fstat(descriptor).st_dev
loops = subprocess.check_output(['losetup', '--noheadings', '--output', 'MAJ:MIN', '--associated', image], text=True)
if f'{os.major(device)}:{os.minor(device)}' not in loops.split():
    sys.exit(f'{mount_point} is not the file system in {image}')
fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack('I', EXT4_GOING_FLAGS_NOLOGFLUSH))
