"""The wallet signs withdrawals: one for each call that is no repetition."""

from contextlib import suppress
from itertools import count

import pytest
from msgspec.structs import replace

from outcry.client import OrderRejected, RefusedByNode, Viewer, Wallet, _withdrawing
from outcry.client.envelopes.submission import Submitter
from outcry.client.faults import OutcomeUnknown
from outcry.client.pending import SIGNATURES_KEPT_ITEMS_MAX
from outcry.client.synchronous import Trader
from outcry.client.transport.http import Nodes
from outcry.exchange.envelope import Scope
from outcry.primitives.codec import AMOUNT_MAX
from outcry.testing import local_node

WITHDRAW = ("withdraw", "20", "USD")


@pytest.fixture(scope="module")
def node():
    with local_node() as running:
        yield running


@pytest.fixture
def owner(node, outcry, monkeypatch):  # noqa: ARG001  # it changes folder and environment first
    """A trader with 100 USD and no trading key, whose wallet the command uses, too."""
    monkeypatch.setenv("OUTCRY_NODE", node.url)
    node.wallet(USD=100).save("outcry-wallet.json", "secret", light=True)
    with Trader.connect(node.url, Wallet.load("outcry-wallet.json", "secret")) as trader:
        yield trader


@pytest.fixture
def depositor(network, make_wallet, monkeypatch):
    """Such an owner on a network with a vault, which pays its withdrawals."""
    path = make_wallet("owner")
    monkeypatch.setenv("OUTCRY_WALLET", path)
    with Trader.connect(network.url, Wallet.load(path, "secret"), evm=network.bank.url) as trader:
        trader.wait_credited(trader.deposit("USD", "100"))
        yield trader


def dollars(trader):
    (held,) = [one for one in trader.balances() if one.symbol == "USD"]
    return held.free // 10 ** trader.genesis.exchange.tokens[held.token].decimals


def withdrawing(trader):
    return trader.withdrawing(trader.withdrawal("USD", "20"))


def interrupt(trader):
    """Leave a withdrawal that was executed, and whose call has not ended."""
    with suppress(InterruptedError), withdrawing(trader) as sent:
        trader.confirm(sent)
        raise InterruptedError
    return sent


async def no_answers(*_):
    return {}


def test_a_withdrawal_after_a_lost_answer_is_another_one(owner, monkeypatch):
    deliver = Submitter.deliver

    async def lose_answer(*given):
        raise OutcomeUnknown((await deliver(*given)).id, "no answer")

    with monkeypatch.context() as patch:
        patch.setattr(Submitter, "deliver", lose_answer)
        with pytest.raises(OutcomeUnknown) as unknown:
            owner.withdraw("USD", "20")
    owner.confirm(unknown.value.envelope)
    owner.confirm(owner.withdraw("USD", "20"))
    assert dollars(owner) == 60


def test_equal_withdrawals_that_draw_the_same_nonce_are_two(owner, monkeypatch):
    status, drawn = owner.status(), iter([7, 7, 8])

    async def same_block(_):
        return status

    monkeypatch.setattr(Viewer, "status", same_block)
    monkeypatch.setattr(_withdrawing, "randbelow", lambda _: next(drawn))
    for sent in [owner.withdraw("USD", "20"), owner.withdraw("USD", "20")]:
        owner.confirm(sent)
    assert dollars(owner) == 60


def test_a_call_that_still_runs_is_not_taken_for_an_interrupted_one(owner, checked):
    with withdrawing(owner) as sent:
        owner.confirm(sent)
        told = checked(*WITHDRAW, "--json")
    assert dollars(owner) == 60
    assert told["begun_ms"] is None


def test_a_call_that_another_program_has_finished_is_over(owner, checked):
    first = interrupt(owner)
    told = checked(*WITHDRAW, "--json")
    assert told["envelope"] == "0x" + first.id.hex()
    with withdrawing(owner) as sent:
        owner.confirm(sent)
    assert dollars(owner) == 60
    assert told["begun_ms"] > 0


def test_a_used_nonce_does_not_make_the_next_repetition_withdraw(owner, checked, monkeypatch):
    """The first signature was executed and has expired, and no node shows it."""
    first, status = interrupt(owner), Viewer.status
    heights = count(first.last_valid, 1_000)

    async def later(viewer):
        return replace(await status(viewer), height=next(heights))

    with monkeypatch.context() as patch:
        patch.setattr(Nodes, "get_each", no_answers)
        patch.setattr(Viewer, "status", later)
        for _ in range(SIGNATURES_KEPT_ITEMS_MAX):
            with pytest.raises(RefusedByNode, match="--another") as refused, withdrawing(owner):
                pass
            assert refused.value.code == "E114"
    assert checked(*WITHDRAW, "--json")["envelope"] == "0x" + first.id.hex()
    assert dollars(owner) == 80


def test_the_rejection_of_another_action_leaves_it_safe_to_repeat(owner):
    owner.confirm(owner.authorize(Scope.TRANSFER))
    with pytest.raises(OrderRejected), withdrawing(owner):
        owner.confirm(owner.transfer("USD", "5000", 2))
    with withdrawing(owner) as sent:
        owner.confirm(sent)
    assert dollars(owner) == 80
    assert sent.begun_ms is not None


def test_a_trading_key_never_signs_it_again(owner, monkeypatch):
    """A node says that its nonce was taken, or that the network has an older version."""
    owner.confirm(owner.authorize(Scope.WITHDRAW))
    first, envelope, status = interrupt(owner), Viewer.envelope, owner.status()

    async def nonce_taken(viewer, identity, **wait):
        found = await envelope(viewer, identity, **wait)
        return replace(found, state="rejected", code="E104") if identity == first.id else found

    async def older(_):
        return replace(status, protocol=replace(status.protocol, version=5))

    with monkeypatch.context() as patch:
        patch.setattr(Nodes, "get_each", no_answers)
        patch.setattr(Viewer, "envelope", nonce_taken)
        with pytest.raises(OutcomeUnknown, match="its nonce is used"):
            owner.confirm(first)
    monkeypatch.setattr(Viewer, "status", older)
    with withdrawing(owner) as sent:
        owner.confirm(sent)
    assert dollars(owner) == 80


def test_a_dry_run_promises_nothing_on_an_outdated_network(owner, checked, monkeypatch):
    status = owner.status()

    async def older(_):
        return replace(status, protocol=replace(status.protocol, version=9))

    monkeypatch.setattr(Viewer, "status", older)
    assert "E159" in checked(*WITHDRAW, "--dry-run", code=1).err


@pytest.mark.long
def test_a_command_that_was_interrupted_withdraws_once(depositor, trade):
    with suppress(InterruptedError), withdrawing(depositor) as sent:
        depositor.confirm(sent)
        depositor.receive()
        raise InterruptedError
    repeated = trade(*WITHDRAW, "--receive")
    assert "it was not sent again" in repeated.err
    assert "no second withdrawal was made" in repeated.out
    assert "paid in 0x" in repeated.out
    assert dollars(depositor) == 80
    interrupt(depositor)
    trade(*WITHDRAW, "--another")
    assert dollars(depositor) == 40
    trade(*WITHDRAW)
    assert dollars(depositor) == 20


@pytest.mark.parametrize("lifetime_blocks", [1_000, 0])
def test_a_node_that_refuses_and_keeps_the_bytes_gains_nothing(owner, monkeypatch, lifetime_blocks):
    """The repetition has the same bytes, or the same nonce if they are too old."""
    kept = []

    async def refuse(_submitter, wire, _last_valid):
        kept.append(wire)
        raise RefusedByNode("E116", "not now")

    with monkeypatch.context() as patch, suppress(RefusedByNode):
        patch.setattr(Submitter, "deliver", refuse)
        patch.setattr(_withdrawing, "LIFETIME_BLOCKS", lifetime_blocks)
        interrupt(owner)
    with withdrawing(owner) as sent:
        owner.confirm(sent)
    assert sent.begun_ms is not None
    (late,) = owner.send_many(kept)
    if lifetime_blocks:
        assert late.id == sent.id
    else:
        used = owner.genesis.domain(), _withdrawing._decoded(kept[0]).nonce
        assert late.code == "E103"
        assert owner.send_many([same_nonce(owner, *used)])[0].code == "E114"
    assert dollars(owner) == 80


def same_nonce(owner, domain, nonce):
    terms = {"nonce": nonce, "expires_ms": AMOUNT_MAX, "last_valid": owner.status().height + 100}
    said = "USD", "1", owner.address, "0"
    return _withdrawing.sign_withdrawal(owner.wallet.evm, domain, *said, **terms)


def test_subaccounts_and_keys_of_programs_withdraw_too(node, owner):
    program = Wallet.create()
    owner.confirm(owner.authorize(Scope.TRANSFER))
    owner.confirm(owner.authorize(Scope.WITHDRAW, key=program.trading.public))
    owner.confirm(owner.transfer("USD", "30", 2))
    part = owner.subaccount(2)
    for sent in [part.withdraw("USD", "10"), part.withdraw("USD", "10")]:
        part.confirm(sent)
    with Trader.connect(node.url, program) as other:
        acting = other.acting_for(owner.address)
        acting.confirm(acting.withdraw("USD", "5", owner.address))
    assert (dollars(owner), dollars(part)) == (65, 10)


def test_a_key_that_never_expires_is_shown_so_that_it_can_be_revoked(owner, checked):
    owner.confirm(owner.authorize(Scope.TRADE, 9e15, b"k" * 32))
    (key,) = checked("account", "show", "--json")["keys"]
    assert key["expires"].startswith("9999-12-31")


def test_an_interrupted_withdrawal_of_all_holds_back_no_later_one(
    node, owner, checked, monkeypatch
):
    async def interrupted(trader, sent, **_):
        await trader.confirm(sent)
        raise OutcomeUnknown(sent.id, "no answer")

    with monkeypatch.context() as patch:
        patch.setattr("outcry.cli.withdraw.finish", interrupted)
        checked("withdraw", "all", "USD", code=3)
    assert "outcry wallet withdrawals" in checked("withdraw", "all", "USD", code=2).err
    node.deposit(owner.address, USD=100)
    checked("withdraw", "all", "USD")
    assert dollars(owner) == 0


@pytest.mark.usefixtures("owner")
@pytest.mark.parametrize("height", ["48211", str(2**63 - 1)])
def test_a_vote_for_a_block_without_a_pause_says_so(checked, height):
    assert "no pause of block" in checked("vote", "resume", height, code=2).err
