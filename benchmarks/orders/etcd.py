"""The most writes a second of five members of etcd on this machine, under etcd's own load.

The load is `etcdctl check perf --load=l` for 10 s, and takes a large share of the machine. etcd
signs nothing, and trusts its members.
"""

import subprocess
import tempfile
import time
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import httpx
import psutil
from prometheus_client.parser import text_string_to_metric_families

from benchmarks.ceiling import MEMBERS
from benchmarks.orders import usage
from benchmarks.support.releases import ROOT
from outcry.devnet.processes import reserve_port, wait_until

PROGRAMS = ROOT / ".extras" / "etcd" / "bin"
SECONDS = 10
START_MS_MAX = 60_000
_WRITES = "etcd_mvcc_put_total"


@dataclass(frozen=True)
class Etcd:
    """Writes a second, one member's processor time for each, and the load's share of all cores."""

    per_second: float
    write_us: float
    load_percent: float


def is_installed() -> bool:
    """Whether `make setup-extras` has brought etcd."""
    return (PROGRAMS / "etcd").exists()


def measure_etcd(seconds: float = SECONDS, load: str = "l") -> Etcd:
    """Run the members under a `load` of `etcdctl check perf`, which lasts a minute at most.

    Errors: `ProcessDied`, `NotReadyInTime`.
    """
    clients, peers = ([f"http://127.0.0.1:{reserve_port()}" for _ in range(MEMBERS)] for _ in "cp")
    everybody = ",".join(f"m{number}={url}" for number, url in enumerate(peers))
    with tempfile.TemporaryDirectory() as folder, ExitStack() as stack:
        log = Path(folder) / "etcd.log"
        output = stack.enter_context(log.open("wb"))

        def start(program: str, *arguments: str) -> psutil.Popen:
            command = [str(PROGRAMS / program), *arguments]
            process = psutil.Popen(
                command, cwd=folder, env={}, stdout=output, stderr=subprocess.STDOUT
            )
            stack.callback(process.wait)
            stack.callback(process.kill)
            return process

        members = [
            start(
                "etcd",
                f"--name=m{number}",
                f"--listen-client-urls={client}",
                f"--advertise-client-urls={client}",
                f"--listen-peer-urls={peer}",
                f"--initial-advertise-peer-urls={peer}",
                f"--initial-cluster={everybody}",
            )
            for number, (client, peer) in enumerate(zip(clients, peers, strict=True))
        ]

        def wait_for(metric: str, least: int, process: psutil.Popen) -> None:
            wait_until(
                lambda: _metric(clients[-1], metric) >= least,
                lambda: process.status() != psutil.STATUS_ZOMBIE,
                "etcd",
                log,
                START_MS_MAX,
            )

        def read() -> tuple[float, float, float, float]:
            used = [sum(process.cpu_times()[:2]) for process in (writer, *members)]
            return _metric(clients[-1], _WRITES), time.monotonic(), used[0], sum(used[1:])

        wait_for("etcd_server_has_leader", 1, members[-1])
        endpoints = f"--endpoints={','.join(clients)}"
        writer = start("etcdctl", endpoints, "check", "perf", f"--load={load}")
        wait_for(_WRITES, 1, writer)
        time.sleep(seconds / 10)
        first = read()
        time.sleep(seconds)
        writes, took_s, load_s, members_s = (b - a for a, b in zip(first, read(), strict=True))
    write_us = 1e6 * members_s / MEMBERS / max(writes, 1)
    return Etcd(writes / took_s, write_us, 100 * load_s / took_s / usage.CORES)


def _metric(url: str, name: str) -> float:
    """A member's metric; 0 while it does not answer."""
    try:
        text = httpx.get(f"{url}/metrics", trust_env=False, verify=False).text
    except httpx.TransportError:
        return 0
    wanted = "\n".join(line for line in text.splitlines() if line.startswith(f"{name} "))
    return sum(family.samples[0].value for family in text_string_to_metric_families(wanted))
