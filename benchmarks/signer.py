"""Signatures by the node and by a signer: `python -m benchmarks.signer [FOLDER [ROWS.json]]`.

The signer is a second process on this machine, reached over loopback. Its journal is in FOLDER, and
votes wait for the disk of that folder. Receipts are signed without a journal.
"""

import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from statistics import median, quantiles

import msgspec
import psutil

from benchmarks.rows import Row, show, write
from outcry.node.genesis.document import load_genesis, save_genesis
from outcry.node.keys import create_keys, save_keys
from outcry.node.signing.channel import read_secret, write_secret
from outcry.node.signing.remote import RemoteSigner
from outcry.primitives.signer import Signer
from outcry.primitives.statement import statement
from tests.genesis import make_genesis

SIGNATURES = 2_000
VOTE, RECEIPT = "outcry/vote/1", "outcry/receipt/1"
_US, _MS = 1e6, 1e3
_PASSPHRASE = "benchmark"


def measure(folder: Path) -> list[Row]:
    """The rows for both, in one run."""
    keys = create_keys()
    save_keys(folder / "keys.json", keys, _PASSPHRASE, scrypt_n=1 << 4)
    save_genesis(folder / "genesis.json", make_genesis(keys=[keys]))
    network = load_genesis(folder / "genesis.json").network_id()
    write_secret(folder / "signer.secret")
    rows = [*_rows("in the node", keys.signing(), network, None)]
    with _running(folder) as (address, process):
        secret = read_secret(folder / "signer.secret")
        with RemoteSigner(keys.signing().public, network, address, secret) as signer:
            rows += _rows("at a signer", signer, network, process)
    return rows


@contextmanager
def _running(folder: Path) -> Iterator[tuple[tuple[str, int], psutil.Process]]:
    """A signer's address and process."""
    command = [sys.executable, "-m", "outcry.cli.main", "signer", "run"]
    command += ["--listen", "127.0.0.1:0", "--keystore", "keys.json"]
    environment = {**os.environ, "OUTCRY_PASSPHRASE": _PASSPHRASE}
    process = subprocess.Popen(command, cwd=folder, env=environment, stdout=subprocess.PIPE)
    assert process.stdout is not None
    try:
        told = next(line for line in process.stdout if b'"ready"' in line)
        host, _, port = msgspec.json.decode(told)["listen"].rpartition(":")
        yield (host, int(port)), psutil.Process(process.pid)
    finally:
        process.terminate()
        process.wait()


def _rows(
    where: str, signer: Signer, network: bytes, process: psutil.Process | None
) -> Iterator[Row]:
    for name, domain in (("vote", VOTE), ("receipt", RECEIPT)):
        taken, own_us, signers_us = _timed(
            lambda number, domain=domain: signer.sign_as(  # type: ignore[misc]
                domain, network, statement(1, number, bytes(36))
            ),
            process,
        )
        yield _row(f"{name} {where}, median", median(taken) * _MS, "ms")
        yield _row(f"{name} {where}, p99", quantiles(taken, n=100)[98] * _MS, "ms")
        yield _row(f"{name} {where}, processor time of the node", own_us, "µs")
        if process is not None:
            yield _row(f"{name} {where}, processor time of the signer", signers_us, "µs")


def _timed(
    sign: Callable[[int], bytes], process: psutil.Process | None
) -> tuple[list[float], float, float]:
    """Seconds for each signature, and the processor time of both sides for one."""
    taken = []
    own_s, signers_s = time.process_time(), _processor_s(process)
    for number in range(1, SIGNATURES + 1):
        begun = time.perf_counter()
        sign(number)
        taken.append(time.perf_counter() - begun)
    own_s, signers_s = time.process_time() - own_s, _processor_s(process) - signers_s
    return taken, own_s / SIGNATURES * _US, signers_s / SIGNATURES * _US


def _processor_s(process: psutil.Process | None) -> float:
    if process is None:
        return 0.0
    used = process.cpu_times()
    return float(used.user + used.system)


def _row(name: str, value: float, unit: str) -> Row:
    return Row(name, value, "", None, None, unit, [value])


def main() -> None:
    """Measure, print, write."""
    with tempfile.TemporaryDirectory(
        prefix="outcry-signer-", dir=next(iter(sys.argv[1:2]), None)
    ) as folder:
        rows = measure(Path(folder))
    show(rows, title="Signatures")
    write(rows, *map(Path, sys.argv[2:3]))


if __name__ == "__main__":
    main()
