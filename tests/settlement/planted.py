"""Mistakes planted in the vault and its pool, one at a time: each has to fail its tests.

    python -m tests.settlement.planted                 all of them, half an hour
    python -m tests.settlement.planted --only NAME     this one; may be repeated
    python -m tests.settlement.planted --only guard    those of the third vault, in one build

Nobody can repair the vault once it holds money. So a check that no test would miss is one that
might not be there. Ends with 1 when a mistake escapes.
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

from outcry.settlement import artifacts
from outcry.settlement.compile import ROOM, compile_contract
from tests.settlement.conftest import PLANTED, ROOT
from tests.settlement.planted_pool import BY_TESTS

TESTS = ("claims", "inbox", "exits", "tokens", "rollups", "disputes", "invariants")
POOL_SOURCES = ("Pool.vy", "groth16.vy", "lending.vy")
GUARD_TESTS = "tests/settlement/guard/test_guard_planted.py"
TIMEOUT_S = 600


class Mistake(NamedTuple):
    """`old` stands once in the contract or its modules; tests of `part` should notice it."""

    name: str
    part: str
    old: str
    new: str


MISTAKES = [
    Mistake(
        "deposits after the end",
        "exits",
        'assert not self.stopped, "stopped"\n    assert account',
        "assert account",
    ),
    Mistake(
        "a deposit of nothing",
        "inbox",
        'assert units > 0, "zero units"\n    assert units < UNITS',
        "assert units < UNITS",
    ),
    Mistake(
        "coins for an ERC-20",
        "tokens",
        "msg.value == (amount if kind.contract == COIN else 0)",
        "msg.value >= (amount if kind.contract == COIN else 0)",
    ),
    Mistake(
        "a token that takes a fee",
        "tokens",
        'assert staticcall erc20.balanceOf(self) == held, "amount differs"',
        "pass",
    ),
    Mistake(
        "more than the exchange can count",
        "inbox",
        'assert held < UNITS_LIMIT * kind.scale, "vault full"',
        "pass",
    ),
    Mistake(
        "nobody remembers who paid",
        "inbox",
        "self.payer[index] = msg.sender",
        "self.payer[index] = account",
    ),
    Mistake(
        "an owner who is not asked",
        "inbox",
        "self._append(kind, msg.sender, token, units, actions)",
        "self._append(kind, tx.origin, token, units, actions)",
    ),
    Mistake(
        "actions outside the running hash",
        "inbox",
        "index, kind, account, token, units), actions",
        'index, kind, account, token, units), b""',
    ),
    Mistake(
        "a flood ends the exchange",
        "inbox",
        "block.timestamp + before // ENTRIES_PER_SECOND",
        "block.timestamp",
    ),
    Mistake(
        "parts from nowhere",
        "rollups",
        'or self.is_published[before], "part not published"\n    hash',
        'or True, "none"\n    hash',
    ),
    Mistake(
        "a rollup block twice",
        "rollups",
        'assert number == last.number + 1, "wrong number"',
        'assert number >= last.number, "wrong number"',
    ),
    Mistake(
        "an exchange that goes back",
        "rollups",
        'assert height > last.height, "height not above"',
        "pass",
    ),
    Mistake(
        "entries that come back",
        "rollups",
        'assert entries >= last.entries, "entries shrink"',
        "pass",
    ),
    Mistake(
        "another history",
        "rollups",
        'assert accumulator == inbox.accumulator_at[entries], "wrong accumulator"',
        "pass",
    ),
    Mistake(
        "any signers",
        "rollups",
        'assert keccak256(signers) == last.signers_hash, "wrong signers"',
        "pass",
    ),
    Mistake(
        "data that nobody published",
        "rollups",
        'or self.is_published[before], "part not published"\n    content',
        'or True, "none"\n    content',
    ),
    Mistake(
        "two thirds are enough",
        "rollups",
        "assert 3 * signed > 2 * total",
        "assert 3 * signed >= 2 * total",
    ),
    Mistake(
        "who is absent counts",
        "rollups",
        "            continue\n        signed += power",
        "            signed += power\n            continue\n        signed += power",
    ),
    Mistake(
        "a signature of anything",
        "rollups",
        'assert bls.is_signed(digest, key, signature), "bad signature"',
        "pass",
    ),
    Mistake(
        "a claim twice", "claims", 'assert (claimed >> index) & 1 == 0, "already claimed"', "pass"
    ),
    Mistake(
        "claims together, twice",
        "claims",
        "if (chosen >> i) & 1 == 0 or (claimed >> i) & 1 == 1:",
        "if (chosen >> i) & 1 == 0:",
    ),
    Mistake(
        "claims together that are not there",
        "claims",
        '== self._roots[number], "wrong payouts"',
        '!= empty(bytes32), "wrong payouts"',
    ),
    Mistake(
        "a refused payment counts as made",
        "claims",
        "        if is_paid:\n            paid |= 1 << i\n",
        "        paid |= 1 << i\n        if is_paid:\n",
    ),
    Mistake(
        "anybody has the vault pay", "claims", 'assert msg.sender == self, "not the vault"', "pass"
    ),
    Mistake(
        "the whole as a fee", "claims", "return min(fee, units // 2)", "return min(fee, units)"
    ),
    Mistake(
        "an end that is not due",
        "exits",
        'assert block.timestamp > requested + deadline_s, "not due"',
        "pass",
    ),
    Mistake(
        "a request that was served ends it",
        "exits",
        "assert requested > 0 and entry >= last.entries",
        "assert requested > 0",
    ),
    Mistake(
        "exits before the end",
        "exits",
        "self._check_ended()\n    leaf",
        "leaf",
    ),
    Mistake("an exit twice", "exits", 'assert (exited >> token) & 1 == 0, "already paid"', "pass"),
    Mistake(
        "a fee that nobody signed",
        "exits",
        "fee == 0 or proofs.is_offered(index, owner, token, fee, signature)",
        "True",
    ),
    Mistake(
        "an offer for every account",
        "exits",
        "abi_encode(EXIT_TYPE, index, token, fee)",
        "abi_encode(EXIT_TYPE, token, token, fee)",
    ),
    Mistake(
        "refunds of what was consumed",
        "exits",
        "assert index >= self.last_rollup.entries and index < inbox.entry_count",
        "assert index < inbox.entry_count",
    ),
    Mistake(
        "a refund twice", "exits", 'assert not self.is_refunded[index], "already paid"', "pass"
    ),
    Mistake(
        "thieves are paid at once",
        "disputes",
        'assert block.timestamp >= self.payable_from[number], "not final yet"',
        "pass",
    ),
    Mistake(
        "a later dispute brings back what an earlier one undid",
        "disputes",
        'assert self.disputed == 0 or number < self.disputed, "disputed"\n    self.disputed',
        "self.disputed",
    ),
    Mistake(
        "a dispute of what is final",
        "disputes",
        'assert block.timestamp < self.payable_from[number], "final"',
        "pass",
    ),
    Mistake(
        "a dispute with the past of somebody's choice",
        "disputes",
        'assert self._commits[number] == commit, "not committed"',
        "pass",
    ),
    Mistake(
        "a rollup block disputes itself",
        "disputes",
        'assert content != committed, "the same"',
        "pass",
    ),
    Mistake(
        "a dispute by other signers",
        "disputes",
        'assert keccak256(signers) == before.signers_hash, "wrong signers"',
        "pass",
    ),
    Mistake("a leaf at another place", "claims", "if position & 1 == 1:", "if False:"),
    Mistake(
        "an inner node as a leaf",
        "claims",
        'concat(x"00", abi_encode(number, index, payout))',
        'concat(x"01", abi_encode(number, index, payout))',
    ),
    Mistake(
        "a token that says it paid",
        "tokens",
        'assert staticcall erc20.balanceOf(self) == before - amount, "amount differs"',
        "pass",
    ),
]
MISTAKES += [
    Mistake(name, part, old, new) for part, told in BY_TESTS.items() for name, old, new in told
]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--only", action="append", metavar="NAME")
    wanted = parser.parse_args().only
    chosen = [item for item in MISTAKES if not wanted or item.name in wanted]
    failures = [plant_all(chosen)] if chosen else []
    if not wanted or "guard" in wanted:
        command = [sys.executable, "-m", "pytest", "-q", GUARD_TESTS]
        everything = os.environ | {"OUTCRY_TEST_FULL": "1"}
        failures.append(subprocess.run(command, cwd=ROOT, env=everything, check=False).returncode)
    return 1 if any(failures) or not failures else 0


def plant_all(chosen: list[Mistake]) -> int:
    """Zero if all of them were caught."""
    files = sorted({file for mistake in chosen for file in files_of(mistake)})
    true_vault = ROOM / artifacts.DIRECTORY / "Vault.json"
    if (control := run_tests(files, {PLANTED: str(true_vault)})).returncode:
        print(control.stdout + control.stderr)
        print("a test fails without a mistake, so it would seem to catch every one")
        return 1
    escaped = 0
    for mistake in chosen:
        began = time.monotonic()
        caught = plant(mistake)
        escaped += not caught
        took = f"{time.monotonic() - began:.0f} s"
        print(f"{mistake.name:40} {caught or 'ESCAPED'} ({took})", flush=True)
    print(f"{len(chosen) - escaped} of {len(chosen)} caught")
    return escaped


def plant(mistake: Mistake) -> str:
    """The test that noticed it, empty when none did."""
    with tempfile.TemporaryDirectory() as name:
        folder, made = Path(name) / "contracts", Path(name) / "planted.json"
        shutil.copytree(ROOM / "contracts", folder)
        found = [path for path in folder.glob("*.vy") if mistake.old in path.read_text()]
        assert len(found) == 1, f"{mistake.name}: the contract has changed"
        source = found[0].read_text()
        assert source.count(mistake.old) == 1, f"{mistake.name}: the contract has changed"
        found[0].write_text(source.replace(mistake.old, mistake.new))
        contract = "Pool.vy" if found[0].name in POOL_SOURCES else "Vault.vy"
        made.write_bytes(artifacts.encode(compile_contract(folder / contract)))
        ran = run_tests(files_of(mistake), {PLANTED: str(made)})
    found = [line for line in ran.stdout.splitlines() if line.startswith(("FAILED", "ERROR"))]
    return found[0].split("::")[1].split(" ")[0] if found else ""


def files_of(mistake: Mistake) -> list[str]:
    """The tests that may notice it, the likeliest first."""
    parts = [f"vault_{part}" for part in dict.fromkeys([mistake.part, *TESTS])]
    parts = [mistake.part] if mistake.part in BY_TESTS else parts
    return [f"tests/settlement/vault/test_{part}.py" for part in parts]


def run_tests(files: list[str], environment: dict[str, str]) -> subprocess.CompletedProcess[str]:
    """Up to the first failure."""
    return subprocess.run(
        [sys.executable, "-m", "pytest", "-x", "-q", *files],
        cwd=ROOT,
        env=os.environ | environment,
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
        check=False,
    )


if __name__ == "__main__":
    sys.exit(main())
