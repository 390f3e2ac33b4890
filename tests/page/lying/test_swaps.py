"""The page's swaps with another chain and a real solver, through a lying node."""

import msgspec
import pytest

from outcry.devnet.chains.evm import USDC
from outcry.features.crosschain.cli.page_chains import page_chains
from tests.lying.lies import SeededLies
from tests.lying.proxy import LyingNode
from tests.lying.truth import Truth
from tests.page.crosschain.conftest import base, folder, node, shared_base, solver  # noqa: F401
from tests.page.lying.scripts import Repeater
from tests.page.lying.tabs import open_tabs
from tests.sizes import sized

pytestmark = pytest.mark.process

STEPS = {"lied to": 8, "honest": 400}


@pytest.mark.parametrize("direction", ["deposit", "withdrawal"])
def test_a_swap_is_made_once_at_its_price_after_any_lies(node, base, solver, direction):  # noqa: F811
    wallet = node.wallet(USD=1_000)
    base.mint(wallet.address, "", 10**18)
    base.mint(wallet.address, USDC.address, 1_000 * 10**6)
    [chain] = page_chains([solver.chain.settings])
    words = ["swap", direction, msgspec.to_builtins(chain)]
    with LyingNode(node) as liar, open_tabs("ledgers.mjs", liar) as tabs:
        assert tabs.call(wallet, ["enable"]) == ""
        seeded = [
            SeededLies(liar, f"{direction} {seed}", solver.wallet.account, delay_s_max=0.1)
            for seed in range(sized(2, 4))
        ]
        for script in *seeded, Repeater("E104"):
            tabs.call(wallet, [*words, STEPS["lied to"]], script, has_stream=False, pace=1)
        assert tabs.call(wallet, [*words, STEPS["honest"]], pace=1) == ""
        liar.deliver_all()
    here = Truth(node).standing(wallet.account).free["USD"]
    there = base.balance(wallet.address, USDC.address) / 10**6
    given, got = (there, here) if direction == "deposit" else (here, there)
    assert given == 900
    assert got >= 1_095
