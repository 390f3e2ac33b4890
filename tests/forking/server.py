"""A fork server: imports the libraries once, then forks a Python program for each request.

    python -P tests/forking/server.py SOCKET_DESCRIPTOR PADDING [MODULE...]

A request is a `Program` as a JSON object, with the descriptors of its three standard streams. The
answer is its pid. Of Outcry the server imports only the given modules, so each program imports the
rest in its own order, from its own PYTHONPATH. PADDING makes room for the programs' command lines.
"""

import ctypes
import gc
import importlib
import json
import os
import runpy
import socket
import sys
from pathlib import Path

REQUEST_BYTES_MAX = 1 << 17
ARG_START_FIELD = 45  # of /proc/PID/stat, counted from behind the name; arg_end is the next
# Not typer: it reads the environment when it is imported.
LIBRARIES = (
    "anycorn",
    "eth.vm.forks",
    "eth_account",
    "httpcore",
    "httpx",
    "libp2p",
    "libp2p.pubsub.gossipsub",
    "msgspec",
    "numpy",
    "prometheus_client",
    "starlette.applications",
    "structlog",
    "trio",
    "web3",
)


def import_ahead(modules):
    limit = sys.getrecursionlimit()
    gc.disable()
    for name in modules:
        importlib.import_module(name)
    gc.freeze()
    gc.enable()
    sys.setrecursionlimit(limit)  # py_ecc and py-evm raise it


def serve(channel):
    """Answer requests until the channel closes. Returns only in a forked process: its program."""
    while True:
        request, streams, _, _ = socket.recv_fds(channel, REQUEST_BYTES_MAX, 3)
        if not request:
            os._exit(0)
        reading, writing = os.pipe()
        if (parent := os.fork()) == 0:
            if os.fork():
                os._exit(0)  # the client adopts the orphan
            program = json.loads(request)
            take_on(program, streams)
            os.write(writing, b"%d" % os.getpid())
        for descriptor in (writing, *streams):
            os.close(descriptor)
        with open(reading, "rb") as pid:
            if parent == 0:
                return program
            os.waitpid(parent, 0)
            channel.send(pid.read() or b"0")


def take_on(program, streams):
    """Give this process the streams, folder, environment and command line of a program."""
    for number, descriptor in enumerate(streams):
        os.dup2(descriptor, number)
    if program["is_new_session"]:
        os.setsid()
    os.chdir(program["folder"])
    os.environ.clear()
    os.environ.update(program["environment"])
    sys.stdout.reconfigure(line_buffering=sys.stdout.isatty())
    sys.modules["trio._core._run"]._r.seed()  # shuffles tasks; only `random` itself is seeded anew
    show_command(program["command"])


def show_command(command):
    """Overwrite /proc/PID/cmdline, by which a cluster knows its processes."""
    fields = Path("/proc/self/stat").read_text().rpartition(")")[2].split()
    start, end = map(int, fields[ARG_START_FIELD : ARG_START_FIELD + 2])
    line = b"\0".join(map(os.fsencode, command))
    ctypes.memmove(start, line.ljust(end - start, b"\0"), end - start)


def run(command):
    """Do what the interpreter does with `python -m MODULE ...` or `python FILE ...`."""
    is_module = command[1] == "-m"
    sys.argv = command[2:] if is_module else command[1:]
    if paths := os.environ.get("PYTHONPATH"):
        sys.path[:0] = map(os.path.abspath, paths.split(os.pathsep))
    if not os.environ.get("PYTHONSAFEPATH"):
        sys.path.insert(0, str(Path.cwd() if is_module else Path(sys.argv[0]).resolve().parent))
    if is_module:
        runpy.run_module(sys.argv[0], run_name="__main__", alter_sys=True)
    else:
        runpy.run_path(sys.argv[0], run_name="__main__")


def main():
    import_ahead([*LIBRARIES, *sys.argv[3:]])
    with socket.socket(fileno=int(sys.argv[1])) as channel:
        channel.send(b"ready")
        program = serve(channel)
    run(program["command"])


if __name__ == "__main__":
    main()
