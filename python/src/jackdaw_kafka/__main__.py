"""The command `jackdaw`."""

import os
import sys

from ._node import node_command


def main() -> None:
    """Become the command of the same name that runs on Node."""
    command = [*node_command(), *sys.argv[1:]]
    if os.name == "nt":
        import signal
        import subprocess

        # The command gets Ctrl-C too, and decides when to exit.
        signal.signal(signal.SIGINT, lambda *_: None)
        sys.exit(subprocess.call(command))
    os.execv(command[0], command)


if __name__ == "__main__":
    main()
