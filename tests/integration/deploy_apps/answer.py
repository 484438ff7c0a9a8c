#!/usr/bin/python3
"""answer.py KEYS COMMAND...: runs a command on a terminal, and types KEYS one by one at its confirmation prompt.

Prints the command's output, and exits with its status.
"""
import os
import pty
import sys
import time

pid, terminal = pty.fork()
if pid == 0:
    os.execvp(sys.argv[2], sys.argv[2:])
output, keys = b"", sys.argv[1]
try:
    while chunk := os.read(terminal, 4096):
        output += chunk
        while keys and b"[y/N]" in output:
            time.sleep(1)  # Ansible discards input that arrives before it has set up the terminal
            os.write(terminal, keys[0].encode())
            keys = keys[1:]
except OSError:  # the command has closed the terminal
    pass
sys.stdout.buffer.write(output)
sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
