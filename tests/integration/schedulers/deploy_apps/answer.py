#!/usr/bin/python3
"""answer.py KEYS COMMAND...: runs a command on a terminal, and types KEYS at its confirmation prompt.

Prints the command's output, and exits with its status.
"""
import os
import pty
import sys

pid, terminal = pty.fork()
if pid == 0:
    os.execvp(sys.argv[2], sys.argv[2:])
output, keys = b"", sys.argv[1]
try:
    while chunk := os.read(terminal, 4096):
        output += chunk
        if keys and b"[y/N]" in output:
            os.write(terminal, keys.encode())
            keys = ""
except OSError:  # the command has closed the terminal
    pass
sys.stdout.buffer.write(output)
sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
