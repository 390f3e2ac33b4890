"""What the vault's calls cost: whole transactions on the embedded chain, at Prague's prices.

pytest -s tests/settlement/vault/test_vault_gas.py      prints the table of docs/internals/vault.md
"""

import re
from pathlib import Path
from random import Random
from types import SimpleNamespace

import pytest

from outcry.primitives.bn254.field import ORDER, to_word
from outcry.primitives.evm import anchors, keccak_tree
from outcry.primitives.evm.balances import balance_leaf
from outcry.primitives.notes.claims import TransactionClaim
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.compile import ROOM, compile_contract
from outcry.settlement.pool import collect_call, present_call
from tests.settlement.ending import DOLLAR, Ending, somebody
from tests.settlement.vault.test_pool_loans import GRACE_S, LOANS

SIGNERS = 16
DEPTH = 20  # a million accounts
PAGE = Path(__file__).parents[3] / "docs" / "internals" / "vault.md"
TOLERANCE = 0.005  # addresses and hashes have more zeros at one time than at another


@pytest.fixture(scope="module")
def costs(make_bench):
    """Gas by call, on a vault that has been in use for a while."""
    bench = make_bench([10] * SIGNERS, silence_s=1_000)
    bench.fund()
    me, gas = checksum_address(bench.sender.address), {}

    def measure(name, call, *arguments):
        gas[name] = bench.send(call, *arguments).gas

    for _ in range(2):
        measure("deposit", "deposit", 0, 500, me)
    measure("deposit for another account", "deposit", 0, 500, checksum_address(b"\x22" * 20))
    measure("request", "request", 1, 0, 0)
    owners = [b"\x31" * 20, b"\x32" * 20, b"\x32" * 20]
    leaves = [anchors.withdrawal_leaf(2, i, owners[min(i, 2)], 0, 1) for i in range(256)]
    leaf, siblings = balance_leaf(2**DEPTH - 1, owners[1], (5, 6)), [b"\x07" * 32] * DEPTH
    for sibling in siblings:
        leaf = anchors.keccak(b"\x01" + sibling + leaf)
    bench.commit(bench.statement())
    data = bytes(range(250)) * 4
    statement = bench.statement(
        balance_root=leaf,
        withdrawal_root=keccak_tree.root(leaves),
        data_hash=anchors.data_hash([data]),
    )
    measure(
        "rollup block, 16 signers, 1,000 bytes published",
        "commit",
        *bench.arguments(statement, [data]),
    )
    measure("publish 24,000 bytes", "publish", bytes(32), b"\x01" * 24_000)
    names = (
        "claim, first of its rollup block, for an account without that token",
        "claim, for an account without that token",
        "claim",
    )
    for index, (name, owner) in enumerate(zip(names, owners, strict=True)):
        proof = keccak_tree.proof(leaves, index)
        measure(name, "claim", 2, index, checksum_address(owner), 0, 1, 0, proof)
    gas["one of 64 withdrawals paid together"] = _together(bench, 64) // 64
    bench.send("deposit", 0, 500, me)
    bench.advance(1_001)
    measure("stop", "stop", 0)
    account = 2**DEPTH - 1, checksum_address(owners[1]), [5, 6], 0, siblings
    measure("exit, one of a million accounts", "exit", *account)
    measure("refund", "refund", 4, me, 0, 500)
    return gas


def _together(bench, count):
    """Gas of paying so many at once, to accounts that have some of the token."""
    number = bench.ask("last_rollup")[0] + 1
    owners = [bytes([50 + i]) * 20 for i in range(count)]
    for owner in owners:
        bench.send("mint", checksum_address(owner), 1, contract=bench.tokens[0])
    leaves = [anchors.withdrawal_leaf(number, i, one, 0, 2, 1) for i, one in enumerate(owners)]
    balances = bench.ask("last_rollup")[3]
    bench.commit(bench.statement(balance_root=balances, withdrawal_root=keccak_tree.root(leaves)))
    payouts = [(checksum_address(owner), 0, 2, 1) for owner in owners]
    return bench.send("claim_all", number, payouts, 2**count - 1).gas


@pytest.fixture(scope="module")
def check_cost(make_bench, vault_artifact, tmp_path_factory):
    """What a rollup block costs more than in a vault that checks no signature."""
    source = (ROOM / "contracts" / "Vault.vy").read_text()
    call = "    quorum.check(number, content, signers, absent, signature)\n"
    assert call in source
    path = tmp_path_factory.mktemp("contracts") / "Vault.vy"
    path.write_text(source.replace(call, ""))
    bench, gas = make_bench([10] * SIGNERS), []
    for artifact in (vault_artifact, compile_contract(path)):
        tokens = [token.address for token in bench.tokens]
        first = anchors.signers_hash(bench.signers)
        bench.vault = bench.create_vault(artifact, first, tokens, [1, 1], 60, 60, 0)
        bench.deployment = SimpleNamespace(vault_bytes=bytes.fromhex(bench.vault.address[2:]))
        bench.commit(bench.statement())
        gas.append(bench.commit(bench.statement()).gas)
    return gas[0] - gas[1]


@pytest.fixture(scope="module")
def pool_costs(make_bench):
    """Gas by call of the pool, after the exchange has seen a thousand nullifiers."""
    end, dice, owner = Ending(make_bench, [2_000, 100]), Random(1), somebody()
    for _ in range(1_000):
        end.used.add(to_word(dice.randrange(ORDER)))
    end.commit([2_000, 100, 0, 0], [(owner, (0, 0, 0, 60))], loans=LOANS).stop()
    end.provide(DOLLAR, 110)
    made = {name: dice.randrange(ORDER) for name in TransactionClaim._fields[3:11]}
    paid, unpaid = (end.position([10, 0, 0, 0], 100) for _ in range(2))
    calls = {
        "open the pool": end.opening(),
        "take two notes": end.taking(end.notes(DOLLAR, 5, owner, **made), owner),
        "pay a debt and unlock collateral": end.unlock(paid, 0, owner),
        "present the shares of an account": present_call(end.balances, 0),
        "collect a lender's part": collect_call(owner, DOLLAR),
    }
    gas = {name: end.send(call).gas for name, call in calls.items()}
    end.bench.advance(GRACE_S)
    return gas | {"settle a position": end.send(end.settle(unpaid)).gas}


@pytest.mark.long
def test_calls_cost_what_the_page_says(costs, check_cost, pool_costs):
    found = {**costs, "of that, to check the signature": check_cost, **pool_costs}
    for name, gas in found.items():
        print(f"| {name} | {gas:,} |")
    rows = re.findall(r"^\| (.+) \| ([\d,]+) \|$", PAGE.read_text(), re.MULTILINE)
    told = {name: int(gas.replace(",", "")) for name, gas in rows}
    assert found == pytest.approx(told, rel=TOLERANCE)
