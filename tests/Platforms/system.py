"""Runs the coterie command of another system, directly or through wine, and waits for what it does."""

import fcntl
import os
import pty
import select
import signal
import struct
import subprocess
import termios
import threading
import time
import urllib.request
from pathlib import Path

PATIENCE_SECONDS = 900
RETYPE_SECONDS = 30
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def until(what, condition):
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not (result := condition()):
        assert time.monotonic() < deadline, f"timed out: {what}"
        time.sleep(0.2)
    return result


def fetch(url, method="GET", headers=None, timeout=PATIENCE_SECONDS):
    with HTTP.open(urllib.request.Request(url, method=method, headers=headers or {}), timeout=timeout) as answer:
        return answer.read().decode()


def answers(url):
    try:
        fetch(url, timeout=5)
    except OSError:
        return False
    return True


class System:
    def __init__(self, program):
        self.is_wine = program.endswith(".exe")
        self.command = ["wine", program] if self.is_wine else [program]

    def path(self, name):
        full = str(Path(name).resolve())
        return "Z:" + full.replace("/", "\\") if self.is_wine else full

    def run(self, *arguments, status=0, given=""):
        ended = subprocess.run(
            [*self.command, *arguments], input=given, capture_output=True, errors="replace", timeout=PATIENCE_SECONDS, check=False
        )
        output = ended.stdout + ended.stderr
        assert ended.returncode == status, f"{arguments} exited with {ended.returncode}: {output}"
        return output

    def start(self, name, ready, *arguments):
        """Starts a command that stops when its input is closed, and waits until it has printed the text `ready`."""
        log = Path(f"{name}.log")
        with log.open("w") as output:
            command = [*self.command, *arguments, "--exit-with-parent"]
            process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=output, stderr=output)

        # Reap it at once, as a shell would. Until then, dev takes a killed node for running.
        threading.Thread(target=process.wait, daemon=True).start()
        until(f"{name} is ready", lambda: ready in log.read_text(errors="replace") or process.poll() is not None)
        assert process.poll() is None, log.read_text(errors="replace")
        return process

    def kill(self, process_id):
        if self.is_wine:
            subprocess.run(["wine", "taskkill", "/f", "/pid", str(process_id)], check=True, capture_output=True)
        else:
            os.kill(process_id, signal.SIGKILL)


class Terminal:
    def __init__(self, command):
        self.screen, own = pty.openpty()
        fcntl.ioctl(own, termios.TIOCSWINSZ, struct.pack("4H", 40, 160, 0, 0))
        self.process = subprocess.Popen(["setsid", "--ctty", *command], stdin=own, stdout=own, stderr=own)
        os.close(own)

    def type(self, keys):
        os.write(self.screen, keys.encode())

    def expect(self, *texts, retype=""):
        """Reads until the texts have appeared in this order. Types `retype` whenever the screen stays unchanged for a while."""
        shown, deadline = b"", time.monotonic() + PATIENCE_SECONDS
        for text in texts:
            while text.encode() not in shown:
                while not select.select([self.screen], [], [], RETYPE_SECONDS)[0]:
                    assert time.monotonic() < deadline, f"no {text} in {shown}"
                    self.type(retype)
                try:
                    shown += os.read(self.screen, 4096)
                except OSError as error:
                    raise AssertionError(f"the program ended without {text}: {shown}") from error
            shown = shown.partition(text.encode())[2]
