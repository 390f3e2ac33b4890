"""A host: a network namespace, system files of its own, and a terminal."""

import ctypes
import os
import shutil
import subprocess
import time
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.rehearsal.checks import WAIT_S_MAX, Failure, require
from tests.rehearsal.excerpts import Block
from tests.rehearsal.manual import filled
from tests.rehearsal.sandbox import PRIVATE_FILES, SYSTEM_PATH

# The second argument is the run's folder. Its certificate authority takes the place of the public
# ones, so no program needs a setting to trust it. An Outcry that the machine itself has is hidden.
_BOOT = f"""
{PRIVATE_FILES}
mkdir -p var/lib/nginx var/log/nginx /etc/outcry /etc/letsencrypt
mount --bind var/lib /var/lib
mount --bind var/log /var/log
mount -t tmpfs tmpfs /etc/outcry
mount -t tmpfs tmpfs /etc/letsencrypt
sed -i /^outcry:/d /etc/passwd /etc/group
echo nameserver 127.0.0.1 > /etc/resolv.conf
touch /etc/hosts
mount --bind "$2/names" /etc/hosts
for bundle in $(find /opt/outcry -maxdepth 5 -path '*/certifi/cacert.pem'); do
    mount --bind "$2/authority.pem" $bundle
done
ip link set lo up
echo booted
exec sleep infinity
"""
_LIBC = ctypes.CDLL(None, use_errno=True)


class Host:
    """One machine. `values` fill in the manual's placeholders in everything that it runs."""

    def __init__(self, name: str, folder: Path, installation: Path) -> None:
        self.name = name
        self.home = folder / "hosts" / name
        self.home.mkdir(parents=True)
        self.values: dict[str, object] = {"name": name}
        self._logs = folder / "logs"
        self._profile: list[str] = []
        self._environment = {
            "PATH": f"/opt/outcry/bin:{SYSTEM_PATH}",
            "HOME": str(self.home),
            "TMPDIR": str(self.home),
            "LANG": "C.UTF-8",
            "COLUMNS": "200",
        }
        self._holder = subprocess.Popen(
            ["unshare", "--net", "--mount", "bash", "-ec", _BOOT, name, installation, folder],
            cwd=self.home,
            env=self._environment,
            stdout=subprocess.PIPE,
        )
        self.pid = self._holder.pid
        require(self._holder.stdout.readline() == b"booted\n", f"cannot create the host {name}")

    def text(self, source: Block | str) -> str:
        """Return an excerpt of the manual with this host's values, or any other text as it is."""
        return source if isinstance(source, str) else filled(source.text(), **self.values)

    def remember(self, *commands: Block | str) -> None:
        """Let commands such as `export` and `cd` hold for all later ones, as in one terminal."""
        self._profile += map(self.text, commands)

    def run(
        self,
        command: Block | str,
        *,
        typed: str = "",
        codes: Collection[int] = (0,),
        seconds: int = WAIT_S_MAX,
    ) -> str:
        """Run a command, require one of the exit `codes`, and return its standard output."""
        line, began = self.text(command), time.monotonic()
        with self.log("terminal").open("a", buffering=1) as log, _terminal(typed) as keyboard:
            log.write(f"{time.strftime('%T', time.gmtime())} $ {line}\n")
            start = log.tell()
            try:
                done = subprocess.run(
                    self._shell(line),
                    stdin=keyboard,
                    env=self._environment,
                    stdout=subprocess.PIPE,
                    stderr=log,
                    text=True,
                    start_new_session=True,
                    timeout=seconds,
                    check=False,
                )
            except subprocess.TimeoutExpired:
                raise Failure(f"on {self.name}, `{line}` took over {seconds} s") from None
            log.write(f"{done.stdout}[exit {done.returncode}, {time.monotonic() - began:.1f} s]\n")
        if done.returncode not in codes:
            output = self.log("terminal").read_bytes()[start:].decode(errors="replace")
            raise Failure(f"on {self.name}, `{line}` failed:\n{output}")
        return done.stdout

    def start(self, program: str, command: Block | str) -> subprocess.Popen[bytes]:
        """Start a command in the background, with its output in the log called `program`."""
        with self.log(program).open("a") as log:
            shell = self._shell(f"exec {self.text(command)}")
            return subprocess.Popen(
                shell, env=self._environment, stdout=log, stderr=log, start_new_session=True
            )

    def log(self, program: str) -> Path:
        return self._logs / f"{self.name}.{program}.log"

    def path(self, name: str) -> Path:
        """Return where this process finds a file of the host; relative names begin at its home."""
        return Path(f"/proc/{self.pid}/root{self.home / name}")

    def send(self, name: str, receiver: "Host", to: str = "") -> None:
        """Copy a file to another host, as its owner would by mail."""
        shutil.copy(self.path(name), receiver.path(to))

    @contextmanager
    def network(self) -> Iterator[None]:
        """Let the sockets that this thread opens meanwhile belong to the host."""
        with open("/proc/thread-self/ns/net") as own, open(f"/proc/{self.pid}/ns/net") as other:
            _enter(other.fileno())
            try:
                yield
            finally:
                _enter(own.fileno())

    def _shell(self, line: str) -> list[str]:
        script = "\n".join(["cd", *self._profile, line])
        enter = ["nsenter", f"--target={self.pid}", "--net", "--mount"]
        return [*enter, "bash", "-e", "-o", "pipefail", "-c", script]


@contextmanager
def _terminal(typed: str) -> Iterator[int]:
    """Open a pseudo-terminal on which this text has been typed, and then Ctrl-D."""
    controller, terminal = os.openpty()
    try:
        os.write(controller, f"{typed}\x04".encode())
        yield terminal
    finally:
        os.close(terminal)
        os.close(controller)


def _enter(namespace: int) -> None:
    if _LIBC.setns(namespace, 0) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
