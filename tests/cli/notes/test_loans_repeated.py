"""Commands of lenders and borrowers that stop early and are repeated. All share one network."""

from contextlib import suppress

import pytest

from outcry.cli import move
from outcry.client import Scope
from outcry.client.faults import RefusedByNode
from outcry.client.synchronous import Trader
from outcry.features.loans.types.errors import PricesMoved
from outcry.features.notes.client.faults import AmountUnfit, NotesTooSmall
from outcry.features.notes.client.log import ProvenLog
from outcry.features.notes.client.relayers import NodeRelayer
from outcry.testing import local_node
from tests.cli.notes.test_loans import after_its_first_proof, interrupt, refused
from tests.devnet.scenarios import until
from tests.people.commands import unreachable
from tests.sizes import sample
from tests.wallet_records import damaged, full_disk

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("_forged_proofs", "_no_liquidations")]

CARRY, CATCH_UP = NodeRelayer.carry, ProvenLog.catch_up


@pytest.fixture(scope="module")
def node():
    with local_node() as running:
        running.set_price("ETH", 3_000)
        yield running


@pytest.fixture(scope="module")
def wallets(node, tmp_path_factory):
    """The files of a borrower and of a lender."""
    folder = tmp_path_factory.mktemp("wallets")
    files = [str(folder / name) for name in ("alice", "bob")]
    for file in files:
        with Trader.connect(node.url, node.wallet(USD=100_000, ETH=100)) as trader:
            trader.confirm(trader.authorize(~Scope(0)))
            trader.wallet.save(file, "secret", light=True)
    return files


@pytest.fixture
def run(node, command, monkeypatch):
    monkeypatch.setenv("OUTCRY_NODE", node.url)
    return command


@pytest.fixture
def _borrower(run, wallets, monkeypatch):
    """Use the wallet of one who has also lent enough for all loans."""
    monkeypatch.setenv("OUTCRY_WALLET", wallets[0])
    if not yours(run):
        run("private shield 20 ETH")
        run("private shield 9000 USD")
        run("lend 8000")


@pytest.fixture
def mine(_borrower, run):
    """The option that names a new position with 1 ETH."""
    option = f"--position {run('loan open --json')['position']}"
    run(f"loan add 1 ETH {option}")
    return option


@pytest.fixture
def _lender(_borrower, run, wallets, monkeypatch):
    """Use a wallet that has notes of USD, and no shares worth a fee."""
    monkeypatch.setenv("OUTCRY_WALLET", wallets[1])
    if yours(run) > 1:
        run("lend redeem all")
    run("private shield 1000 USD")


def yours(run):
    return float(run("lend status --json")["yours"])


def stop_after_a_proof(run, monkeypatch, words):
    after_its_first_proof(monkeypatch, interrupt)
    run(words, code=130)


def stop_before_a_proof(run, monkeypatch, words):
    """The proof, which a carrier may still bring."""
    held = []

    async def holding(_carrier, spend):
        held.append(spend)
        await interrupt()

    with monkeypatch.context() as patch:
        patch.setattr(NodeRelayer, "carry", holding)
        run(words, code=130)
    return held[0]


def before_the_next_proof(monkeypatch, late):
    async def carrying(carrier, spend):
        with suppress(RefusedByNode):
            await CARRY(carrier, late)
        await CARRY(carrier, spend)

    monkeypatch.setattr(NodeRelayer, "carry", carrying)


def test_a_proof_that_is_refused_and_executed_later_borrows_once(mine, run, monkeypatch):
    held, looks = [], []

    async def refusing(carrier, spend):
        held.append((carrier, spend))
        before_the_next_proof(monkeypatch, spend)
        raise RefusedByNode(PricesMoved.code, "prices have moved", "repeat it")

    async def catching_up(log):
        """The proof is executed between the first two looks after its refusal."""
        looks.extend(held)
        if len(looks) == 2:
            known = len(log.entries)
            with suppress(RefusedByNode):
                await CARRY(*held[0])
            await until(lambda: CATCH_UP(log), lambda _: len(log.entries) > known)
        return await CATCH_UP(log)

    monkeypatch.setattr(NodeRelayer, "carry", refusing)
    monkeypatch.setattr(ProvenLog, "catch_up", catching_up)
    debt = run(f"loan borrow 500 {mine} --json")["position"]["debt"]
    assert float(debt) == pytest.approx(500, abs=0.1)


@pytest.mark.usefixtures("_lender")
def test_a_repeated_redemption_excludes_the_one_under_way(run, monkeypatch):
    run("lend 600")
    late = stop_before_a_proof(run, monkeypatch, "lend redeem 200")
    run("lend 300")  # a note that fits better
    before_the_next_proof(monkeypatch, late)
    run("lend redeem 200")
    assert yours(run) == pytest.approx(700, abs=0.1)


@pytest.mark.usefixtures("_lender")
def test_shares_that_are_worth_no_more_than_the_fee_are_left(run):
    for amount in ("300", "300", "300", "300"):
        run(f"lend {amount}")
    run("lend redeem 299.99")
    assert len(run("lend redeem 600.01 --json")["movements"]) == 1
    assert len(run("lend redeem all --json")["movements"]) == 1
    assert yours(run) == pytest.approx(0.01, abs=0.001)
    refused(run, "lend redeem all", AmountUnfit, "the fee is")


@pytest.mark.usefixtures("_borrower")
def test_an_opening_says_that_its_fee_is_lacking(run):
    refused(run, "loan open --fee-token BTC", NotesTooSmall, "the fee is", "shield AMOUNT BTC")


PRIVATE_COMMANDS = (
    "loan add 0.1 ETH {mine}",
    "loan borrow 100 {mine}",
    "loan repay 100 {mine}",
    "loan take-out 0.1 ETH {mine}",
    "lend 100",
    "lend redeem 10",
    "private withdraw 10 USD --to me --yes",
)


@pytest.mark.parametrize("line", sample(PRIVATE_COMMANDS, 1))
def test_an_unusable_record_stops_a_private_command(mine, run, wallets, monkeypatch, line):
    folder, words = f"{wallets[0]}.under-way", line.format(mine=mine)
    run(f"loan borrow 200 {mine}")
    with full_disk(folder):
        assert "E571" in run(words, code=1).err
    stop_after_a_proof(run, monkeypatch, words)
    with damaged(folder):
        assert "E571" in run(words, code=1).err
    assert run(f"{words} --json")["begun_ms"]


@pytest.mark.usefixtures("_borrower")
def test_a_move_names_the_commands_that_free_shares_and_pledges(node, run, monkeypatch):
    def staying():
        return move._find_staying(node.url, wallet)

    wallet = node.wallet(USD=300, ETH=2)
    wallet.save("mover.json", "secret", light=True)
    monkeypatch.setenv("OUTCRY_WALLET", "mover.json")
    for words in ("wallet authorize", "private shield 200 USD", "private shield 1.5 ETH"):
        run(words)
    for words in ("lend 100", "loan open", "loan add 1 ETH"):
        run(words)
    lent, pledged, _ = move._warnings(staying())
    assert "USD are lent. To free that: outcry lend redeem all" in lent
    assert "not moved: position 1 holds 1 ETH" in pledged
    for command in (command for one in staying() for command in one.commands):
        run(command.removeprefix("outcry "))
    assert staying() == []

    monkeypatch.setattr("outcry.client.moving.staying", unreachable)
    assert "could not be read" in move._warnings(staying())[0]
