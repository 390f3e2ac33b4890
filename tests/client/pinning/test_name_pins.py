"""A name stands for the account that provably has it, and for the same one as the last time."""

import io
import sys
from itertools import count

import pytest

from outcry.client import NameChanged, NameUnproven
from outcry.client.pinning.records import pin_name
from outcry.client.synchronous import Trader, Viewer
from outcry.testing import local_node
from tests.cli.conftest import outcry  # noqa: F401
from tests.lying.messages import answer
from tests.lying.proxy import LyingNode, honest

NAMES = (f"payee{number}" for number in count())
FORMER_OWNER = bytes([7] * 20)


@pytest.fixture(scope="module")
def proxy():
    with local_node() as node, LyingNode(node) as liar:
        yield liar


@pytest.fixture
def liar(proxy):
    proxy.script = honest
    return proxy


def named(node):
    """A new name, and its owner's account."""
    with Trader.connect(node.url, node.wallet(USD=100)) as trader:
        trader.confirm(trader.authorize())
        trader.confirm(trader.names.take(name := next(NAMES)))
        return name, trader.address


def answering_with(account):
    def script(request):
        if request.path.startswith("/v1/names/"):
            return answer(request.forward().json() | {"account": "0x" + account.hex()})
        return None

    return script


@pytest.mark.parametrize("thief", ["named", "unnamed", "unknown"])
def test_a_node_cannot_give_a_name_to_another_account(liar, thief):
    name, owner = named(liar.node)
    thieves = {"named": named(liar.node)[1], "unnamed": liar.node.wallet(USD=1).account}
    liar.script = answering_with(thieves.get(thief, FORMER_OWNER))
    with Viewer.connect(liar.url) as viewer, pytest.raises(NameUnproven):
        viewer.names.account_of(name)
    with Viewer.connect([liar.url, liar.node.url]) as viewer:
        assert viewer.names.account_of(name) == owner


def test_a_name_that_has_changed_hands_has_to_be_accepted(liar):
    (name, owner), wallet = named(liar.node), liar.node.wallet(USD=1)
    pin_name(wallet, liar.network, name, FORMER_OWNER)
    with Trader.connect(liar.url, wallet) as trader:
        for accept in None, FORMER_OWNER:
            with pytest.raises(NameChanged):
                trader.names.account_of(name, accept=accept)
        assert trader.names.account_of(name, accept=owner) == owner
        assert trader.names.account_of(name) == owner


@pytest.mark.long
def test_a_wallet_remembers_a_name_so_that_it_needs_no_second_proof(liar):
    (name, owner), asked = named(liar.node), []
    liar.script = lambda request: asked.append(request.path)
    with Trader.connect(liar.url, liar.node.wallet(USD=1)) as trader:
        assert [trader.names.account_of(name) for _ in range(2)] == [owner, owner]
    assert sum(path.endswith("/signed-proof") for path in asked) == 1


@pytest.mark.long
def test_the_command_pays_a_changed_name_only_if_the_user_agrees(liar, outcry, monkeypatch):  # noqa: F811
    (name, owner), wallet = named(liar.node), liar.node.wallet(USD=100)
    pin_name(wallet, liar.network, name, FORMER_OWNER)
    wallet.save("outcry-wallet.json", "secret", light=True)
    assert outcry("wallet", "authorize", "--node", liar.url).code == 0

    def pay(typed=None):
        terminal = io.StringIO(typed)
        terminal.isatty = lambda: typed is not None
        monkeypatch.setattr(sys, "stdin", terminal)
        return outcry("account", "transfer", "1", "USD", "--to", name, "--node", liar.url)

    def received():
        balances = liar.truth(f"/v1/accounts/0x{owner.hex()}")["balances"]
        return sum(one["free"] for one in balances)

    before = received()
    assert "E579" in pay().err
    assert pay("n\n").code != 0
    assert received() == before
    assert (pay("y\n").code, pay().code) == (0, 0)
    assert received() == before + 2 * 10**6
