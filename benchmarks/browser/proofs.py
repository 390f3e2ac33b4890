"""A proof in Chromium, beside snarkjs: `python -m benchmarks.browser.proofs [ROWS.json]`.

Both get the rows of a transaction and a key in memory, use all cores, and take turns; Python checks
every proof. Outcry's time includes the start of its workers, the witness and a check. snarkjs keeps
its workers, and gets the witness ready. The first run fetches snarkjs into .extras.
"""

import sys
import time
from collections import defaultdict
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

from playwright.sync_api import CDPSession

from benchmarks.browser import snarkjs
from benchmarks.rows import Row, show, write
from benchmarks.support.provers import wtns_file
from outcry.primitives import groth16
from outcry.primitives.bn254.field import unpack_scalars
from outcry.privacy.keys import DEVELOPMENT_TRAPDOOR, ProvingKeys
from outcry.privacy.statements import TRANSACTION
from tests.page.browser import open_browser
from tests.page.proving.harness import PROVE, prover_page, scene_text
from tests.privacy.proving import payment

RUNS = 5
FIRST, WALL, PROCESSOR = "the first proof", "a proof, waited for", "a proof, processor time"

_MS = 1e3
_LOAD = "async () => { window.given = [await file('zkey'), await file('wtns')] }"
_PEER = """async () => {
    const { pi_a: a, pi_b: [x, y], pi_c: c } = (await snarkjs.groth16.prove(...given)).proof;
    const numbers = [a[0], a[1], x[1], x[0], y[1], y[0], c[0], c[1]];
    return hex(Uint8Array.from(numbers.flatMap(number => [...toWord(BigInt(number))])));
}"""


def measure(runs: int = RUNS) -> list[Row]:
    """The first proof of a page, and later ones."""
    key, (claim, secrets) = ProvingKeys.development().keys[TRANSACTION.name], payment(seed=1)
    wires = unpack_scalars(TRANSACTION.witness(key.circuit(), claim, secrets))
    samples: dict[tuple[str, str], list[float]] = defaultdict(list)
    with TemporaryDirectory() as folder, open_browser() as browser:
        Path(folder, "zkey").write_bytes(snarkjs.zkey_file(key, DEVELOPMENT_TRAPDOOR))
        Path(folder, "wtns").write_bytes(wtns_file(wires))
        session = browser.new_browser_cdp_session()
        with prover_page(browser.new_context(bypass_csp=True), Path(folder)) as page:
            page.add_script_tag(path=snarkjs.bundle())
            page.evaluate(_LOAD)
            for name in (FIRST, *[WALL] * runs):
                for script in (PROVE, _PEER):
                    used, began = _processor_s(session), time.perf_counter()
                    found = bytes.fromhex(page.evaluate(script, scene_text(claim, secrets))[2:])
                    samples[name, script].append((time.perf_counter() - began) * _MS)
                    samples[PROCESSOR, script].append((_processor_s(session) - used) * _MS)
                    proof = found if script == PROVE else groth16.compress(found)
                    assert groth16.verify(key.verifying, proof, claim)
    rows = []
    for name in (FIRST, WALL, PROCESSOR):
        own, other = samples[name, PROVE], median(samples[name, _PEER])
        rows.append(Row(name, median(own), "snarkjs", other, median(own) / other, "ms", own))
    return rows


def _processor_s(session: CDPSession) -> float:
    processes = session.send("SystemInfo.getProcessInfo")["processInfo"]
    return float(sum(process["cpuTime"] for process in processes))


def main() -> None:
    """Measure, print, write."""
    rows = measure()
    show(rows, title="Proofs of a transaction in Chromium")
    write(rows, *map(Path, sys.argv[1:2]))


if __name__ == "__main__":
    main()
