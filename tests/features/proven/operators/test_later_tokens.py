"""No node chooses the terms of a later token that an operator lists or votes for."""

import pytest

from outcry.client import Scope, TermsContradicted
from outcry.client.synchronous import Trader
from tests.cli.conftest import outcry  # noqa: F401
from tests.client.terms.test_tokens import THIEF, altering_link
from tests.features.proven.operators import test_operators_commands
from tests.features.proven.operators.test_operators_commands import FILE, operated
from tests.features.tokens import journey
from tests.lying.proxy import LyingNode, honest

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("_verified_once")]

node, proven = test_operators_commands.node, test_operators_commands.proven


def admit_link(node):
    with (
        Trader.connect(node.url, node.wallet(XOM=5_000), evm=node.evm) as trader,
        Trader.connect(node.url, node.operator) as operator,
    ):
        node.mint(trader.address)
        for one in trader, operator:
            one.confirm(one.authorize(~Scope(0)))
        contract = journey.deploy_link(node.evm, trader.wallet)
        trader.confirm(trader.tokens.propose("LINK", contract))
        number = journey.tried(trader)["LINK"].number
        operator.confirm(operator.batch([operator.tokens.admission(number, contract, size="0.01")]))
        journey.deposit_link(trader, node.evm)


def test_a_false_token_is_neither_listed_nor_voted_for(node, proven, monkeypatch):
    admit_link(node)
    with LyingNode(node, altering_link(contract=THIEF)) as liar:
        monkeypatch.setenv("OUTCRY_NODE", liar.url)
        assert TermsContradicted.code in proven("add-token", FILE, "LINK", "--yes", code=1)
        liar.script = honest
        assert proven("add-token", FILE, "LINK", "--yes") == {"tokens": ["XOM", "USD", "LINK"]}

        FILE.write_text(FILE.read_text().replace("}]", '}, {symbol = "LINK", fee = "0.01"}]'))
        liar.script = altering_link(decimals=8)
        assert TermsContradicted.code in proven("vote", FILE, "--yes", code=1)
        assert not liar.captured
        liar.script = honest
        proven("vote", FILE, "--yes")
    assert operated(node).state == 1
