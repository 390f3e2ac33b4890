"""The commands of delegators and operators, and where else their money shows."""

import pytest

from outcry.client.synchronous import Trader
from outcry.features.staking.types.errors import BallotSize
from outcry.node.keys import create_keys
from outcry.testing import local_node
from tests.client.ledger.test_owner_ledger import entries_of, held_amounts, sums

pytestmark = pytest.mark.long

EPOCH_S = 86_400  # of a local node
XOM = 10**8
with_vault = pytest.mark.parametrize("node", [{"vault": True}], indirect=True)


@pytest.fixture
def node(request):
    with local_node(realtime=True, **getattr(request, "param", {})) as found:
        yield found


@pytest.fixture
def trader(node, wallet):
    with Trader.connect(node.url, wallet, evm=node.evm or ()) as found:
        yield found


def pass_epochs(node, count):
    node.advance(count * EPOCH_S, step=EPOCH_S / 8)


def register(trader, ballot):
    trader.confirm(trader.validators.authorize_staking())
    keys = create_keys().prove(trader.network, trader.address, "eve", "")
    trader.confirm(trader.validators.join(keys, 2_000, ballot=ballot))


def ledger_types(trader):
    """The types of the owner's ledger, which has to add up to its holdings."""
    entries = entries_of(trader, trader.address)
    assert sums(entries) == held_amounts(trader, trader.holdings(trader.address))
    return {entry.type for entry in entries}


def test_a_delegation_earns_unbonds_and_is_in_the_ledger(node, run, trader):
    assert "no delegations" in run("stake list")
    assert "E223" in run("stake delegate 99 --to v0", 1)
    assert "E470" in run("stake delegate 500 --to nobody", 1)
    assert "deposit 1000 XOM" in run("stake delegate 6000 --to v0", 1)
    run("stake delegate 500 XOM --to v0")
    pass_epochs(node, 3)
    (listed,) = run("stake validators --json")["validators"]
    assert (listed["delegated"], listed["delegators"]) == (500 * XOM, 1)
    assert "a delegation is 100 XOM or more" in run("stake validators")

    run("stake unbond 200 XOM --validator v0")
    assert "300 XOM are delegated and 200 XOM are unbonding" in run("account")
    assert all(amount in run("stake list") for amount in ("300 XOM", "200 XOM"))
    assert "delegation" in run("portfolio")
    assert {"stake delegated", "delegation reward"} <= ledger_types(trader)

    run("stake unbond all --validator v0")
    pass_epochs(node, 6)
    assert run("stake list --json") == {"delegations": []}
    assert "delegation released" in ledger_types(trader)


def test_an_operator_sets_ballot_and_commission_and_unbonds_a_part(run, trader):
    assert "E226" in run("validator ballot v0", 1)
    register(trader, ["eve"])
    assert "its ballot backs no voter" in run("validator status eve")
    assert "eve does not stand for a seat" in run("validator ballot v0")
    assert "attester" in run("score eve")
    assert "10.00%, 2.50% from" in run("validator commission 2.5")
    run("validator commission 101", 2)
    with pytest.raises(BallotSize):
        trader.validators.set_ballot([])

    run("validator unbond all")
    own = trader.validators.stake("eve")
    assert (own.stake, own.delegators) == (1_000 * XOM, 0)
    assert "1000 XOM" in run("stake list")
    assert "stake unbonded" in ledger_types(trader)
    assert "of all stake backs no voter" in run("status")


@with_vault
def test_a_delegation_through_the_vault_is_unbonded_by_withdrawing_everything(node, run, trader):
    node.mint(trader.address, XOM=1)  # with coins for gas
    run(f"--through-vault {node.evm} stake delegate 500 --to v0")
    report = trader.withdraw_all()  # its trading key may not stake
    assert report.failed == []
    (found,) = trader.validators.delegations(trader.address)
    assert (found.units, [one.units for one in found.unbonding]) == (0, [500 * XOM])
    assert "delegation" in [one.place for one in trader.plan_withdraw_all().waiting]
