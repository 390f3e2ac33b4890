"""A program from the fork server behaves like one with a new interpreter."""

import json
import os
import signal
import socket
import subprocess
import sys
from unittest.mock import patch

import pytest

from tests.forking import plugin

pytestmark = pytest.mark.process

PROBE = [sys.executable, "-m", "outcry.probe"]
IS_FORKED = "import sys; print('web3' in sys.modules)"
SURROUNDINGS = """
import atexit, json, os, signal, sys, psutil
seen = {
    "arguments": sys.argv,
    "command": [word for word in psutil.Process().cmdline() if word],
    "descriptors": os.listdir("/proc/self/fd"),
    "environment": dict(os.environ),
    "folder": os.getcwd(),
    "input": sys.stdin.read(),
    "leads session": os.getsid(0) == os.getpid(),
    "modules": [name for name in sys.modules if name.startswith("outcry")],
    "name": __name__,
    "parent": os.getppid(),
    "path": sys.path,
    "recursion limit": sys.getrecursionlimit(),
    "signals": [str(signal.getsignal(one)) for one in signal.Signals],
}
atexit.register(print, json.dumps(seen))
sys.exit("goodbye")
"""


@pytest.fixture
def probe(tmp_path, monkeypatch):
    """The file of `outcry.probe`, in a package `outcry` in the working directory."""
    package = tmp_path / "outcry"
    package.mkdir()
    (package / "__init__.py").touch()
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(subprocess, "_fork_exec", plugin.fork_or_exec)  # also at full size
    return package / "probe.py"


@pytest.mark.parametrize("is_new_session", [False, True])
@pytest.mark.parametrize("prefix", [[], ["env", "PYTHONSAFEPATH=1", "PYTHONPATH=.", "A=b=c"]])
def test_it_sees_and_leaves_the_same(probe, monkeypatch, prefix, is_new_session):
    def run():
        done = subprocess.run(
            [*prefix, *PROBE, "two words", "ü"],
            input=b"hello",
            capture_output=True,
            env=os.environ | {"GREETING": "hi"},
            start_new_session=is_new_session,
            check=False,
        )
        return done.returncode, done.stderr, json.loads(done.stdout)

    probe.write_text(IS_FORKED)
    assert subprocess.check_output([*prefix, *PROBE]) == b"True\n"
    probe.write_text(SURROUNDINGS)
    forked = run()
    monkeypatch.setattr(subprocess, "_fork_exec", plugin._fork_exec)
    assert forked == run()
    assert forked[:2] == (1, b"goodbye\n")


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGKILL])
def test_a_signal_ends_it(probe, number):
    probe.write_text("import time\nprint(flush=True)\nwhile True: time.sleep(0.01)")
    with subprocess.Popen(PROBE, stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        process.send_signal(number)
    assert process.returncode == -number


@pytest.mark.parametrize("generator", ["random", "trio._core._run._r"])
def test_programs_draw_their_own_numbers_and_do_not_all_hash_alike(probe, generator):
    probe.write_text(f"import random, trio; print({generator}.random(), hash('outcry'))")
    lines = [subprocess.check_output(PROBE).split() for _ in range(2 * plugin.SERVERS)]
    numbers, hashes = map(set, zip(*lines, strict=True))
    assert len(numbers) == len(lines)
    assert len(hashes) == plugin.SERVERS or "PYTHONHASHSEED" in os.environ


@pytest.mark.parametrize(
    ("command", "options"),
    [
        ([sys.executable, "-c", IS_FORKED], {}),
        ([sys.executable, "-u", *PROBE[1:]], {}),
        (["env", "PYTHONHASHSEED=4711", *PROBE], {}),
        (["env", "-u", "HOME", *PROBE], {}),
        ([*PROBE, "x" * plugin.COMMAND_BYTES_MAX], {}),
        (PROBE, {"pass_fds": [0]}),
        (PROBE, {"process_group": 0}),
        (PROBE, {"umask": 0o77}),
    ],
)
def test_what_the_server_cannot_reproduce_gets_a_new_interpreter(probe, command, options):
    probe.write_text(IS_FORKED)
    assert subprocess.check_output(command, **options) == b"False\n"


def test_the_answer_to_an_abandoned_request_is_not_taken_for_the_next(probe):
    probe.write_text("import os; print(os.getpid())")
    send = socket.send_fds

    def send_and_give_up(*arguments):
        send(*arguments)
        raise TimeoutError

    with patch.object(socket, "send_fds", send_and_give_up), pytest.raises(TimeoutError):
        subprocess.check_call(PROBE)
    for _ in range(plugin.SERVERS):
        with subprocess.Popen(PROBE, stdout=subprocess.PIPE) as process:
            assert int(process.stdout.read()) == process.pid


def test_a_node_of_another_tree_gets_no_module_of_this_one(probe, monkeypatch):
    probe.with_name("node.py").write_text("print('another')")
    node = [sys.executable, "-m", "outcry.node"]
    assert subprocess.check_output(node) == b"another\n"
    monkeypatch.chdir(plugin.ROOT)
    prefix = ["env", "PYTHONSAFEPATH=1", f"PYTHONPATH={probe.parents[1]}"]
    assert subprocess.check_output([*prefix, *node]) == b"another\n"
    assert subprocess.run(node, capture_output=True, check=False).stderr.startswith(b"usage")


def test_a_missing_folder_raises_as_usual(probe):
    with pytest.raises(FileNotFoundError):
        subprocess.check_call(PROBE, cwd=probe.with_name("missing"))
