"""One person with money in every feature, on a network in this process.

    with network(folder) as node, invested(node) as ann:    # a synchronous `Trader`
        ...

`invested(node, orders, pools)` runs only those parts, and `invested(node, wallet=...)` uses that
wallet. `Cluster(folder)` gives the page's tests the same network.
"""

import os
from contextlib import contextmanager
from unittest.mock import patch

from outcry.client import Scope, Wallet
from outcry.client.synchronous import Trader
from outcry.features.crosschain.lib.shares import KeyShare
from outcry.features.crosschain.types.actions import OpenLock, SetSolverBond
from outcry.features.crosschain.types.terms import REQUEST_MS_MAX, LockTerms
from outcry.features.loans.types.actions import Bid
from outcry.features.marketplace.client.drafts import DraftVariant, ListingDraft
from outcry.features.notes.client import cache, keys
from outcry.node.keys import create_keys
from outcry.primitives.codec import AMOUNT_MAX
from outcry.testing import local_node
from tests.client.notes.pool_network import Forger
from tests.client.terms.trusting import accept_any
from tests.features.funds.local_fund import FUND, MARKET, open_fund

FUNDS = {"USD": 20_000, "XOM": 50_000, "ETH": 2}
TURN_MS = 600_000


@contextmanager
def network(folder, *, proven=True):
    """A node with a vault and a fund. Proofs of notes use the development keys' trapdoor."""
    with (
        local_node(folder, vault=True, realtime=True, proven=proven) as node,
        patch.object(cache, "cache_folder", lambda: folder / "cache"),
        patch.object(keys, "kept_keys", lambda _: Forger()),
    ):
        open_fund(node)
        yield node


@contextmanager
def invested(node, *parts, wallet=None):
    """A trader who has deposited `FUNDS` and used these `parts`, by default `EVERYTHING`."""
    with _funded(node, wallet or Wallet.create()) as ann, _funded(node, Wallet.create()) as bob:
        for part in parts or EVERYTHING:
            part(node, ann, bob)
        yield ann


@contextmanager
def _funded(node, wallet):
    node.deposit(wallet.address, **FUNDS)
    node.mint(wallet.address)
    with Trader.connect(node.url, wallet, evm=node.evm, approve_terms=accept_any) as trader:
        trader.confirm(trader.authorize(~Scope(0)))
        yield trader


def orders(_node, ann, bob):
    """An order, a private offer, and a subaccount with an order."""
    ann.confirm(ann.buy(MARKET, 100, "0.9"))
    ann.confirm(ann.offer(MARKET, "sell", 50, "1.02", bob.address))
    ann.confirm(ann.transfer("USD", 500, 2))
    ann.confirm(ann.subaccount(2).buy(MARKET, 100, "0.8"))


def positions(_node, ann, bob):
    """A cross and an isolated position, and bids against which both can be closed."""
    bob.confirm(bob.perpetuals.add_margin("USD", 5_000))
    for market, size, price in (("BTC-PERP", "0.01", 60_000), ("ETH-PERP", "0.1", 3_000)):
        quotes = (("sell", price), ("buy", price * 999 // 1_000))
        bob.confirm(bob.batch([bob.order(market, side, size, at) for side, at in quotes]))
    ann.confirm(ann.perpetuals.add_margin("USD", 1_000))
    ann.confirm(ann.buy("BTC-PERP", "0.01", 60_000))
    ann.confirm(ann.perpetuals.isolate(ann.order("ETH-PERP", "buy", "0.1", 3_000), 100))


def pools(_node, ann, _bob):
    """A liquidity position, and cover for those of others."""
    ann.confirm(ann.liquidity.add(ann.liquidity.plan(MARKET, "0.5", 2, {"XOM": 500, "USD": 500})))
    ann.confirm(ann.liquidity.set_cover(MARKET, 200))


def notes(_node, ann, _bob):
    """Notes of three tokens, which `funds` and `loans` need."""
    for token, amount in (("USD", 3_000), ("XOM", 600), ("ETH", 1)):
        ann.confirm(ann.notes.shield(token, amount))


def funds(_node, ann, _bob):
    """Shares of a fund, and a ticket for more."""
    ann.notes.wallet(ann.wallet).buy_shares(FUND, 500, "USD")
    ann.funds.join(FUND, 500, 10, token="USD")


def loans(_node, ann, _bob):
    """Lent money, a loan, and a bid for seized collateral."""
    private = ann.notes.wallet(ann.wallet)
    private.lend(1_000)
    private.open_position()
    private.add_collateral("ETH", "0.5")
    private.borrow(200)
    ann.confirm(ann.loans.bid("ETH", 300, 2))


def other_lender(_node, _ann, bob):
    """So much more lent money that the pool has the cash for Ann's redemption."""
    bob.confirm(bob.notes.shield("USD", 3_000))
    bob.notes.wallet(bob.wallet).lend(2_000)


def small_loan(_node, ann, _bob):
    """A second loan, of 20 USD."""
    private = ann.notes.wallet(ann.wallet)
    private.open_position()
    private.add_collateral("ETH", "0.1", position=2)
    private.borrow(20, position=2)


def keep_too_little_to_repay(ann):
    """Leave 50 USD beside the lent money, which is less than the debt of `loans`."""
    ann.notes.wallet(ann.wallet).withdraw("USD", "all", ann.address)
    ann.confirm(ann.batch([Bid(one.token, 0, 0) for one in ann.loans.bids()]))
    free = next(one.free for one in ann.balances() if one.symbol == "USD")
    ann.confirm(ann.withdraw("USD", int(free) // 10**6 - 50))


def shop(_node, ann, bob):
    """The bonds of a listing and a profile, and a purchase that the seller has not accepted."""
    _publish(ann)
    ann.confirm(ann.marketplace.set_profile(about="Lessons"))
    ann.marketplace.buy(ann.marketplace.quote(_publish(bob)))


def bonds(_node, ann, _bob):
    """The bonds of a room and of a solver."""
    ann.confirm(ann.rooms.set_room(f"room-{ann.address.hex()[:8]}"))
    _become_solver(ann)


def proven(node, ann, _bob):
    """100 USD in the proven ledger, on top of `FUNDS`, and an order there."""
    node.mint(ann.wallet.address, USD=100)
    ann.proven.deposit("USD", 100)
    ann.confirm(ann.proven.buy(MARKET, 10, "0.9"))


def escrow(_node, ann, bob):
    """A purchase that the seller has accepted."""
    purchase = ann.marketplace.buy(ann.marketplace.quote(_publish(bob)))
    bob.confirm(bob.marketplace.accept(purchase.number))


def lock(node, ann, bob):
    """50 USD in a withdrawal to another chain, which the solver does not pay."""
    _become_solver(bob)
    number, token = ann.known_tokens.find("USD")
    swap = ann.address, bob.address, number, 50 * 10**token.decimals, "eip155:8453", "", "50", "0"
    times = TURN_MS, node.time_ms + REQUEST_MS_MAX // 2
    terms = LockTerms("withdrawal", *swap, ann.wallet.address, *times, os.urandom(32))
    own, solvers = (KeyShare(ann.network, one.wallet.evm, terms) for one in (ann, bob))
    request = own.request(ann.genesis.domain(), token)
    bob.confirm(bob.batch([OpenLock(request, solvers.proven(), AMOUNT_MAX)]))


def arbiter(_node, ann, _bob):
    """An arbiter's bond."""
    bond = ann.stake_text(ann.marketplace.overview().arbiter_bond_min)
    ann.confirm(ann.marketplace.register_arbiter(bond, 1, ["en"]))


def reward(_node, ann, _bob):
    """A reward for a pool, which shrinks with every block."""
    ann.confirm(ann.liquidity.fund_reward(MARKET, "USD", 1_000, 7))


def stake(_node, ann, _bob):
    """The stake of a candidate. No node runs for it, so do not skip to a later epoch."""
    name = f"v{ann.address.hex()[:8]}"
    ann.confirm(ann.validators.join(create_keys().prove(ann.network, ann.address, name, ""), 1_000))


def _publish(seller):
    draft = ListingDraft("A lesson", "USD", [DraftVariant("", 40, 5)], kind="service")
    return seller.marketplace.publish(draft)


def _become_solver(trader):
    trader.confirm(trader.batch([SetSolverBond(trader.crosschain.solvers().bond_min)]))


LIQUID = (orders, positions, pools, notes, funds, loans, shop, bonds, proven)
"""The parts whose money can leave at once."""
LOCKED = (escrow, lock, arbiter, reward, stake)
"""The parts whose money waits for a deadline, or for somebody else."""
EVERYTHING = (*LIQUID, *LOCKED)
