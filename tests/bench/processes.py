#!/usr/bin/python3
"""Counts the processes that end in a PID namespace and in those below it, with Linux's process accounting.

  processes.py record FILE   Starts to record them in a new file. Run it as root in that namespace.
  processes.py count FILE…   Prints their number, and then "COUNT PROGRAM" for each program. A process that has not run
                             a program of its own counts as "fork of PROGRAM". Threads do not count.
"""
import collections
import ctypes
import os
import struct
import sys
from pathlib import Path

RECORD = struct.Struct("=B47x16s")  # the flags and the command of `struct acct_v3`; see acct(5)
AFORK = 0x01


def record(file):
    Path(file).unlink(missing_ok=True)
    Path(file).touch()
    if ctypes.CDLL(None, use_errno=True).acct(os.fsencode(file)) != 0:
        sys.exit(f"cannot record processes: {os.strerror(ctypes.get_errno())}")


def count(*files):
    programs = collections.Counter()
    for file in files:
        # The first record is that of `record` itself.
        for flags, command in list(RECORD.iter_unpack(Path(file).read_bytes()))[1:]:
            name = command.split(b"\0")[0].decode()
            programs[f"fork of {name}" if flags & AFORK else name] += 1
    print(programs.total())
    for program, number in programs.most_common():
        print(number, program)


{"record": record, "count": count}[sys.argv[1]](*sys.argv[2:])
