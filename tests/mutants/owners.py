"""Mistakes with the accounts of one owner.

apart      a key for one account does nothing in another
entrusted  a broker takes nothing out, whatever the owner has signed
emptied    nothing acts for an account that was closed
"""

from contextlib import AbstractContextManager
from dataclasses import dataclass

import outcry.exchange.money.accounts
from outcry.exchange.envelope import Scope
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.owners import Owners
from outcry.exchange.types.actions import CancelAll, CloseAccount, Transfer, Withdraw
from outcry.primitives.ed25519 import SigningKey
from tests.exchange.world import ALL, QUOTE, World, codes
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched

KEY = SigningKey(b"k" * 32)
BROKER = b"\xb0" * 20


@dataclass(frozen=True)
class Entrusting(BySeed):
    """Alice has two accounts and gives a key away for one; calm, she keeps it."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "owners"

    def run(self) -> Finding | None:
        return _reach() or _take_out() or _close()

    def calm(self) -> Finding | None:
        world = _world()
        world.run(world.alice.envelope(Transfer(QUOTE, 500, 0), subaccount=2))
        held = world.balance(world.alice, QUOTE)
        return None if held == (1_000_000, 0) else Finding("apart", f"{held} came back")


def _world() -> World:
    world = World()
    world.run(world.alice.authorize(ALL | Scope.TRANSFER))
    world.run(world.alice.envelope(Transfer(QUOTE, 500, 2)))
    return world


def _reach() -> Finding | None:
    world = _world()
    world.run(world.alice.authorize(key=KEY, subaccount=2))
    result = world.run(world.alice.envelope(Withdraw(QUOTE, 1, BROKER), key=KEY))
    return None if codes(result) else Finding("apart", "a key took money from another account")


def _take_out() -> Finding | None:
    world = _world()
    world.run(world.alice.authorize(Scope.TRADE, key=KEY, broker=BROKER))
    world.run(world.alice.authorize(key=KEY))
    result = world.run(world.alice.envelope(Withdraw(QUOTE, 1, BROKER), key=KEY))
    return None if codes(result) else Finding("entrusted", "a broker has withdrawn money")


def _close() -> Finding | None:
    world = _world()
    world.run(world.alice.authorize(key=KEY, subaccount=2))
    world.run(world.alice.envelope(CloseAccount(), subaccount=2))
    result = world.run(world.alice.envelope(CancelAll(None), key=KEY, subaccount=2))
    return None if codes(result) else Finding("emptied", "a key acts for a closed account")


def find_any_key() -> AbstractContextManager[None]:
    return patched((Account, "key", lambda self, public: self.owner.keys[public]))


def let_the_owner_decide() -> AbstractContextManager[None]:
    def believe(key, request):
        if key is not None:
            key.broker = request.broker

    return patched((outcry.exchange.money.accounts, "_check_restricted", believe))


def keep_the_keys() -> AbstractContextManager[None]:
    return patched((Owners, "_revoke_keys", lambda *_: []))


MUTANTS = [
    Mutant(
        "key-of-any-account",
        "A key that the owner has is taken for one that may act for this account.",
        "own",
        find_any_key,
        Entrusting(),
        "apart",
    ),
    Mutant(
        "broker-made-owner",
        "The owner's newest signature says whose key it is, and a broker's becomes his own.",
        "own",
        let_the_owner_decide,
        Entrusting(),
        "entrusted",
    ),
    Mutant(
        "closed-with-keys",
        "Closing an account leaves the keys that act for it.",
        "own",
        keep_the_keys,
        Entrusting(),
        "emptied",
    ),
]
