"""The generators of the actions of solvers and locks. Key shares are real."""

from typing import get_args

from outcry.exchange.types.actions import Action
from outcry.features.crosschain.lib.shares import KeyShare
from outcry.features.crosschain.rules import Locks
from outcry.features.crosschain.rules.feature import side_for
from outcry.features.crosschain.types import actions
from outcry.features.crosschain.types.quotes import QuoteSheet, SolverQuote
from outcry.features.crosschain.types.terms import LockTerms
from outcry.primitives.codec import AMOUNT_MAX
from tests.all_features.actions import generates
from tests.all_features.ledgers.lock_ledger import UnsignedWallet
from tests.all_features.scenario import OWNERS, XOM
from tests.all_features.values import Draw
from tests.exchange.world import DOMAIN, NETWORK

CHAINS = ("eip155:1", "solana:1")


def _share(terms: LockTerms, address: bytes) -> KeyShare:
    return KeyShare(NETWORK, UnsignedWallet(address), terms)


@generates(actions.SetSolverBond, "locks", 1)
def _bond(draw: Draw) -> Action:
    return actions.SetSolverBond(draw.one(0, 1_000, 10**12, 10**12, draw.units(XOM)))


@generates(actions.PublishQuotes, "locks", 0.3)
def _publish(draw: Draw) -> Action:
    quote = SolverQuote("deposit", draw.token(), draw.one(*CHAINS), "", 1, 100, "0", 1, "0")
    sheet = QuoteSheet(draw.account.address, [quote] * draw.one(0, 2), draw.later_ms(), bytes(65))
    return actions.PublishQuotes(sheet)


@generates(actions.OpenLock, "locks", 2)
def _open(draw: Draw) -> Action:
    trader, solver = draw.one(*draw.scenario.traders * 3, b"\x58" * 20), draw.account.address
    money = (token := draw.token()), draw.one(10**6, draw.units(token))
    elsewhere = draw.one(*CHAINS), "", "1", "0", ""
    times = draw.one(1_000, 1_000, 5_000), draw.later_ms(), draw.scalar()
    terms = LockTerms(draw.one("deposit", "withdrawal"), trader, solver, *money, *elsewhere, *times)
    request = _share(terms, trader).request(DOMAIN, draw.exchange.context.tokens[token])
    return actions.OpenLock(request, _share(terms, solver).proven(), AMOUNT_MAX)


def _newest(draw: Draw) -> list:
    locks = draw.exchange.context.get(Locks)
    return [one for one in (locks.table.slots if locks else ()) if one and one.pending_for][-4:]


@generates(actions.StepLock, "locks", 2)
def _step(draw: Draw) -> Action:
    if not (locks := _newest(draw)):
        return _open(draw)
    lock, step = draw.one(*locks), draw.one("confirm", "confirm", *get_args(actions.LockStep))
    side = side_for(step, lock, draw.exchange.context.the(Locks).clock_ms) or "owner"
    if (address := lock.terms.account(side)) in OWNERS and draw.chance(0.9):
        draw.account = draw.exchange.accounts.known(address)
    return _share(lock.terms, address).step(lock, step)


@generates(actions.TakeLock, "locks", 2)
def _take(draw: Draw) -> Action:
    if not (locks := _newest(draw)):
        return _open(draw)
    terms = draw.one(*locks).terms
    return _share(terms, draw.one(terms.owner, terms.payer, terms.payer, b"")).take()
