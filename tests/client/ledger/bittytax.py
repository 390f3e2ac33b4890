"""BittyTax's audit of an export. Tests that use it have `bittytax` in their names, and a mark:

@pytest.mark.extras("bittytax")
def test_bittytax_agrees(outcry, trader, tmp_path):
    exported = outcry("export", "--format", "bittytax", "--unrealised").out
    assert audited_balances(exported, tmp_path) == held_amounts(trader, trader.holdings())
"""

import re
import subprocess
from collections import Counter
from decimal import Decimal
from pathlib import Path

from outcry.primitives.amounts import to_tokens

PYTHON = Path(__file__).parents[3] / ".extras" / "bittytax" / "bin" / "python"
AUDIT_S_MAX = 300
WITHOUT_NETWORK = """
import os, runpy, sys
def refuse(event, _):
    if event in ("socket.connect", "socket.getaddrinfo", "socket.sendto"):
        os._exit(99)
sys.addaudithook(refuse)
runpy.run_path(os.path.join(sys.prefix, "bin", "bittytax"), run_name="__main__")
"""


def audited_balances(exported: str, folder: Path) -> dict[str, Decimal]:
    """The balances other than 0 that the audit finds. It ends with 99 if it uses the network."""
    (folder / "bittytax.csv").write_text(exported)
    command = [PYTHON, "-c", WITHOUT_NETWORK, "bittytax.csv", "--audit", "--nopdf"]
    report = subprocess.check_output(
        command, cwd=folder, env={"HOME": str(folder)}, text=True, timeout=AUDIT_S_MAX
    )
    assert f"success={len(exported.splitlines()) - 1}, failure=0" in report, report
    rows = re.findall(r"^Outcry +(\S+) +(\S+)$", report, re.MULTILINE)
    return {token: amount for token, text in rows if (amount := Decimal(text.replace(",", "")))}


def held_amounts(viewer, holdings) -> dict[str, Decimal]:
    """The sum of each token in an `OwnerHoldings`, unless it is 0."""
    sums = Counter()
    for row in holdings.holdings:
        sums[row.symbol] += to_tokens(row.units, viewer.known_tokens[row.token].decimals)
    return {token: amount for token, amount in sums.items() if amount}
