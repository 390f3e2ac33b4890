"""Founding a third vault: interruptions, its verification, and the choice of `blocks_min`."""

from contextlib import closing

import pytest
from msgspec.structs import replace

from outcry.primitives.bls import AnchorKey
from outcry.primitives.evm.guard import Terms
from outcry.settlement import (
    Deployer,
    Endpoints,
    GuardPlan,
    Order,
    TokenDeployment,
    dev_key,
    inspect,
)
from outcry.settlement.deploying import block_rate, estimates
from outcry.settlement.deploying.discovery import THE_COIN
from outcry.settlement.faults import BlocksTooMany, TransactionReverted
from outcry.settlement.sender import Sender
from tests.providers import Manners
from tests.settlement.conftest import CHAIN_ID

WINDOW_S = 7_200
SIGNERS = [(AnchorKey(bytes(32)).public, 1)]
TERMS = Terms(b"t" * 32, {0: 500})
GUARD = GuardPlan(*TERMS[:2], extension_s=9_000, tree_age_s=9_001, grace_s=8_000, blocks_min=3)
COIN = TokenDeployment("ETH", THE_COIN, 8, 10**10)
ORDER = Order(SIGNERS, [COIN], window_s=WINDOW_S, version=3, guard=GUARD)


@pytest.fixture
def deployer(evm):
    with Deployer(evm.url, dev_key(3)) as made:
        yield made


@pytest.mark.long
@pytest.mark.parametrize("is_overtaken", [False, True])
@pytest.mark.parametrize(("sent", "missing"), [(1, ["guard", "pool"]), (2, ["pool"])])
def test_an_interrupted_founding_goes_on(evm, deployer, sent, missing, is_overtaken):
    prepared = deployer.prepare(ORDER)
    begun = deployer.carry_out(replace(prepared, transactions=prepared.transactions[:sent]))
    found = inspect([evm.url], begun.vault_bytes, SIGNERS, TERMS)
    assert (found.missing, found.is_genuine) == (missing, False)
    if is_overtaken:
        data = bytes.fromhex(prepared.transactions[sent].fields["data"][2:])
        with closing(Endpoints([evm.url])) as endpoints:
            stranger = Sender(endpoints, dev_key(4), CHAIN_ID)
            assert stranger.receipt(stranger.submit(begun.vault_bytes, data))
    assert deployer.carry_out(prepared) == deployer.carry_out(prepared) == begun
    found = inspect([evm.url], begun.vault_bytes, SIGNERS, TERMS)
    assert (found.missing, found.is_genuine, found.guard) == ([], True, GUARD)


@pytest.mark.long
def test_a_founding_fails_if_nobody_has_created_a_part(deployer, monkeypatch):
    estimate = estimates.vault_gas

    def too_little(sender, code):
        return estimate(sender, code) // (2 if code in GUARD.codes() else 1)

    monkeypatch.setattr(estimates, "vault_gas", too_little)
    prepared = deployer.prepare(ORDER)
    with pytest.raises(TransactionReverted):
        deployer.carry_out(prepared)


@pytest.mark.long
def test_a_vault_with_another_first_tree_or_allowance_is_found_out(evm, deployer):
    vault = deployer.carry_out(deployer.prepare(ORDER)).vault_bytes
    for other in (TERMS._replace(validators=b"u" * 32), TERMS._replace(allowances={0: 499}), None):
        assert not inspect([evm.url], vault, SIGNERS, other).is_genuine


class Timed(Manners):
    """Shows blocks with times, and numbers of parent blocks, that are functions of their number."""

    def __init__(self, time_of, parent_of=None):
        super().__init__()
        self._fields = {"number": int, "timestamp": time_of, "l1BlockNumber": parent_of}

    def answer(self, chain, method, params):
        if method != "eth_getBlockByNumber" or params[0] == "latest":
            return chain(method, *params)
        return {name: hex(of(int(params[0], 16))) for name, of in self._fields.items() if of}


@pytest.mark.parametrize(
    ("chain", "chain_id", "last", "recommended"),
    [
        pytest.param(Timed(lambda n: 12 * n), 1, 10**6, 450, id="ethereum"),
        pytest.param(Timed(lambda n: n // 4, lambda n: n // 48), 42_161, 10**6, 442, id="arbitrum"),
        pytest.param(Timed(lambda n: 600 * min(n, 990_000) + n), 5, 10**6, 8, id="on-demand"),
        pytest.param(Timed(lambda n: 12 * n), 1, 1_024, 0, id="young"),
        pytest.param(Timed(lambda n: 12 * n), CHAIN_ID, 10**6, 0, id="development"),
    ],
)
def test_a_window_needs_three_quarters_of_the_blocks(served, chain, chain_id, last, recommended):
    with closing(Endpoints([served(chain)])) as endpoints:
        blocks = block_rate.window_blocks(endpoints.web3(), chain_id, WINDOW_S, last)
    assert blocks.recommended == recommended


def test_a_number_of_blocks_that_would_freeze_money_is_refused(deployer):
    with pytest.raises(BlocksTooMany):
        deployer.prepare(replace(ORDER, guard=replace(GUARD, blocks_min=10**9)))
