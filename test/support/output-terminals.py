"""Runs a command with one terminal as its stdout and another as its stderr, and relays their bytes."""

import os
import select
import sys
import tty

terminals = {descriptor: os.openpty() for descriptor in (1, 2)}

# The command keeps this process's ID, so that it gets the signals and decides the exit code.
if os.fork() != 0:
    for descriptor, (_, device) in terminals.items():
        tty.setraw(device)
        os.dup2(device, descriptor)
    os.execvp(sys.argv[1], sys.argv[1:])

os.close(0)
targets = {}
for descriptor, (controller, device) in terminals.items():
    os.close(device)
    targets[controller] = open(descriptor, "wb")
while targets:
    for controller in select.select(list(targets), [], [])[0]:
        try:
            chunk = os.read(controller, 65536)
        except OSError:  # Linux reports the end as EIO.
            chunk = b""
        targets[controller].write(chunk)
        targets[controller].flush()
        if not chunk:
            del targets[controller]
