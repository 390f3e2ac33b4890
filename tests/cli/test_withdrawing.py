"""From version 6 on the wallet signs a withdrawal itself, and one that is repeated is made once."""

import json
from contextlib import suppress
from pathlib import Path

import pytest

from outcry.client import RefusedByNode, Wallet, _withdrawing
from outcry.client._submission import Submitter
from outcry.client.synchronous import Trader
from outcry.exchange.envelope import Scope
from outcry.primitives.codec import AMOUNT_MAX
from tests.client.single_node import running_network

pytestmark = [pytest.mark.cluster, pytest.mark.xdist_group("withdrawing")]

WITHDRAW = ("withdraw", "USD", "20")


@pytest.fixture(scope="module")
def network(tmp_path_factory):
    with running_network(tmp_path_factory.mktemp("network"), version=6) as running:
        yield running


@pytest.fixture
def owner(network, make_wallet, monkeypatch):
    """A trader with 100 USD and no trading key, whose wallet the command uses, too."""
    path = make_wallet("owner")
    monkeypatch.setenv("OUTCRY_WALLET", path)
    with Trader.connect(network.url, Wallet.load(path, "secret"), evm=network.bank.url) as trader:
        trader.wait_credited(trader.deposit("USD", "100"))
        yield trader


def dollars(trader):
    return trader.balances()[0].free // 10**4


def test_it_needs_no_trading_key_and_its_place_can_be_verified(owner, trade):
    told = trade(*WITHDRAW, "--receive", "--json")
    assert (told["received"], dollars(owner)) == (1, 80)
    assert owner.account(owner.address).keys == []
    Path("told.json").write_text(json.dumps(told))
    assert "sequenced: block" in trade("verify-order", "--receipt", "told.json").out
    shown = trade("verify-order", str(told["height"]), "--json")["sequence"]
    assert [one["account"] for one in shown] == [owner.wallet.address.lower()]
    assert "E105" in trade("withdraw", "USD", "81", code=1).err
    assert "started at" not in trade("withdraw", "USD", "81", code=1).err


def test_a_command_that_was_interrupted_withdraws_once(owner, trade):
    with suppress(InterruptedError), owner.withdrawing(owner.withdrawal("USD", "20")) as sent:
        owner.confirm(sent)
        owner.receive()
        raise InterruptedError
    trade(*WITHDRAW, "--another", "--receive")
    repeated = trade(*WITHDRAW, "--receive")
    assert "it was not sent again" in repeated.err
    assert "paid in 0x" in repeated.out
    assert dollars(owner) == 60
    trade(*WITHDRAW)
    assert dollars(owner) == 40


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
        owner.withdraw("USD", "20")
    sent = owner.withdraw("USD", "20")
    owner.confirm(sent)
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


def test_subaccounts_and_keys_of_programs_withdraw_too(network, owner):
    program = Wallet.create()
    owner.confirm(owner.authorize(Scope.TRANSFER))
    owner.confirm(owner.authorize(Scope.WITHDRAW, key=program.trading.public))
    owner.confirm(owner.transfer("USD", "30", 2))
    part = owner.subaccount(2)
    for sent in [part.withdraw("USD", "10"), part.withdraw("USD", "10")]:
        part.confirm(sent)
    with Trader.connect(network.url, program) as other:
        acting = other.acting_for(owner.address)
        acting.confirm(acting.withdraw("USD", "5", owner.address))
    assert (dollars(owner), dollars(part)) == (65, 10)


def test_a_key_that_never_expires_is_shown_so_that_it_can_be_revoked(owner, trade):
    owner.confirm(owner.authorize(Scope.TRADE, 9e15, b"k" * 32))
    (key,) = trade("account", "show", "--json")["keys"]
    assert key["expires"].startswith("9999-12-31")
