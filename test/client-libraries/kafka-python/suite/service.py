"""The module test.service of kafka-python's tests, which its package on PyPI lacks."""

import os
import re
import subprocess
import tempfile
import time


class SpawnedService:
    """A process that a test starts and stops, and whose output it waits for."""

    def __init__(self, args, env):
        self._args = args
        self._env = env
        self._output = tempfile.TemporaryFile()
        self._process = None

    def start(self):
        self._process = subprocess.Popen(
            self._args, env=self._env, stdout=self._output, stderr=subprocess.STDOUT
        )

    def wait_for(self, pattern, timeout=30):
        """Whether the output has the pattern in time. False also means that the process has ended."""
        end = time.monotonic() + timeout
        while True:
            has_ended = self._process.poll() is not None
            if re.search(pattern, self._text()):
                return True
            if has_ended or time.monotonic() > end:
                return False
            time.sleep(0.05)

    def dump_logs(self):
        print(self._text())

    def stop(self):
        self._process.terminate()
        try:
            self._process.wait(timeout=10)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()

    def _text(self):
        # Does not move the place where the process writes on.
        descriptor = self._output.fileno()
        return os.pread(descriptor, os.fstat(descriptor).st_size, 0).decode()


class ExternalService:
    """A running Kafka, which these tests can use instead of starting one."""

    def __init__(self, host, port):
        self.host = host
        self.port = port
