"""No command leaves a key with more rights than its owner has given, or shows a false balance."""

import json

import pytest

from outcry.client import Scope, Wallet
from outcry.client.phrase import phrase_of, wallet_of
from outcry.client.synchronous import Trader
from outcry.client.wallet import SCOPE_DEFAULT
from tests.lying.messages import answer, refusal
from tests.lying.proxy import LyingNode


@pytest.fixture
def liar(outcry_node, outcry, monkeypatch):  # noqa: ARG001  # `outcry` clears the variables
    with LyingNode(outcry_node) as proxy:
        monkeypatch.setenv("OUTCRY_NODE", proxy.url)
        yield proxy


@pytest.fixture
def owner(liar, tmp_path, monkeypatch):
    wallet = liar.node.wallet(USD=100, XOM=2_000)
    wallet.save(tmp_path / "wallet.json", "secret", light=True)
    monkeypatch.setenv("OUTCRY_WALLET", str(tmp_path / "wallet.json"))
    monkeypatch.setenv("OUTCRY_PASSPHRASE", "secret")
    with Trader.connect(liar.node.url, wallet) as trader:
        trader.confirm(trader.authorize())
        yield trader


def own_scope(trader):
    return trader.account(trader.address).key(trader.wallet.trading.public).scope


@pytest.mark.long
def test_neither_a_refused_vote_nor_a_delegation_widens_the_trading_key(owner, outcry):
    assert "E195" in outcry("vote", "admission", "required").err
    assert own_scope(owner) == SCOPE_DEFAULT
    assert outcry("stake", "delegate", "1000", "XOM", "--to", "v0").code == 0
    [spare] = [key for key in owner.account(owner.address).keys if key.scope & Scope.STAKE]
    assert (own_scope(owner), spare.scope) == (SCOPE_DEFAULT, Scope.STAKE)
    assert spare.expires_ms <= owner.status().time_ms + 600_000


@pytest.mark.long
@pytest.mark.usefixtures("owner")
def test_a_mistyped_key_is_not_called_revoked(outcry):
    said = outcry("wallet", "revoke", "0x" + Wallet.create().trading.public.hex())
    assert said.code == 3
    assert "compare the key" in said.err


def test_a_recovered_wallet_has_no_earlier_trading_key():
    imported = Wallet.from_hex("11" * 32)
    first, second = (wallet_of(phrase_of(imported)) for _ in range(2))
    assert first.account == second.account == imported.account
    assert len({one.trading.public for one in (imported, first, second)}) == 3


@pytest.mark.long
def test_a_balance_is_proven_or_marked_as_the_node_s_word(liar, owner, outcry):
    def inflating(request):
        if request.path.endswith("/signed-proof") and not proves:
            return refusal("E441")
        if request.path != f"/v1/accounts/{owner.wallet.address}":
            return None
        found = request.forward().json()
        return answer(found | {"balances": [it | {"free": 10**9} for it in found["balances"]]})

    liar.script = inflating
    for proves, dollars in (True, "100"), (False, "1000"):
        shown = json.loads(outcry("wallet", "balance", "--json").out)
        free = {row["token"]: row["free"] for row in shown["tokens"]}
        assert (shown["proven"], free["USD"]) == (proves, dollars)
