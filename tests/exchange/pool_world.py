"""An exchange with an open pool, whose keys have known secrets: any claim can be "proved"."""

from dataclasses import replace
from functools import cache
from random import Random

from msgspec import structs
from py_ecc import optimized_bn128 as curve

from outcry.exchange import BlockInput
from outcry.exchange.money.rollups import SILENCE_MS_MAX
from outcry.exchange.types.genesis import PoolTerms, Token
from outcry.features.notes.rules import Check
from outcry.features.notes.types.actions import Shield, Spend
from outcry.primitives import codec, groth16
from outcry.primitives.bn254.field import ORDER, to_word
from outcry.primitives.notes.claims import (
    PROOF_BYTES,
    AssociationClaim,
    LiquidationClaim,
    OpeningClaim,
    TransactionClaim,
)
from outcry.primitives.notes.entries import BOX_BYTES, NO_RECIPIENT, SHIELD_BOX_BYTES
from outcry.primitives.notes.keys import NO_CEREMONY, VerifyingKeys
from tests.exchange.world import BASE, NETWORK, World, codes

FEE, BOND, DAY_UNITS = 10, 100, 1_000
TOKENS = [Token("BASE", 6, BOND), Token("QUOTE", 6)]
STRANGER = b"\x57" * 20
RIGHT, WRONG = b"r" * PROOF_BYTES, b"w" * PROOF_BYTES
"""No proofs: the world hands in a verdict on each."""
ALPHA, BETA, GAMMA, DELTA = 2, 3, 5, 7


def _g1(scalar):
    return b"".join(to_word(part.n) for part in curve.normalize(curve.multiply(curve.G1, scalar)))


def _g2(scalar):
    point = curve.normalize(curve.multiply(curve.G2, scalar))
    return b"".join(to_word(int(half)) for part in point for half in reversed(part.coeffs))


@cache
def known_key(inputs, delta=DELTA):
    """A verifying key whose point for input `i`, from 1, is `i + 1` times the generator."""
    points = map(_g1, range(1, inputs + 2))
    return b"".join([_g1(ALPHA), _g2(BETA), _g2(GAMMA), _g2(delta), *points])


def forge(claim):
    """A proof that holds for a claim with its `known_key`."""
    public = sum(weight * value for weight, value in enumerate([1, *claim], 1))
    last = (1 - ALPHA * BETA - GAMMA * public) * pow(DELTA, -1, ORDER) % ORDER
    return groth16.compress(_g1(1) + _g2(1) + _g1(last))


CLAIMS = TransactionClaim, LiquidationClaim, OpeningClaim, AssociationClaim
KEYS = VerifyingKeys(NO_CEREMONY, bytes(32), *(known_key(len(one._fields)) for one in CLAIMS))
TERMS = PoolTerms(KEYS, [FEE, 2 * FEE], [DAY_UNITS, DAY_UNITS])


class PoolWorld(World):
    """Alice shields, Bob carries. Proofs other than `RIGHT` and `WRONG` are checked in earnest."""

    def __init__(self, **changes):
        self._dice = Random(1)
        super().__init__(**{"tokens": TOKENS, "pool": TERMS} | changes)

    @property
    def notes(self):
        return self.exchange.notes

    def scalar(self):
        """One that nobody has used."""
        return to_word(self._dice.randrange(1, ORDER))

    def shield(self, units, token=BASE):
        return Shield(token, units, self.scalar(), bytes(SHIELD_BOX_BYTES))

    def fill(self, units=100_000, token=BASE):
        """Let Alice shield."""
        return self.run(self.alice.envelope(self.shield(units, token)))

    def spend(self, units=0, to=NO_RECIPIENT, fee=FEE, **changes):
        """A payment within the pool, or of `units` out of it."""
        nullifiers, leaves = (tuple(self.scalar() for _ in range(3)) for _ in range(2))
        made = nullifiers, leaves, self.scalar(), self.scalar(), bytes(BOX_BYTES)
        root, last_valid = self.notes.view().root, self.exchange.height + 1_000
        usual = Spend(root, BASE, units + fee, fee, to, last_valid, *made, RIGHT)
        return structs.replace(usual, **changes)

    def proved(self, spend, carrier=None):
        """The spend with a proof that holds if Bob, or this carrier, brings it."""
        claim = spend.claim(NETWORK, (carrier or self.bob).address)
        return structs.replace(spend, proof=forge(claim))

    def carry(self, *spends, **told):
        """Let Bob bring them in one envelope."""
        return self.run(self.bob.envelope(*spends, last_valid=self.exchange.height + 1), **told)

    def cut(self):
        """The rollup block that a long silence brings."""
        return self.run(time_ms=self.exchange.time_ms + SILENCE_MS_MAX).rollup

    def use_up_proofs(self):
        """As if the last block had checked all that it may."""
        self.notes.verifier.rate.used_ms = self.exchange.time_ms

    def state(self):
        """The pool and all balances, but for what time alone changes."""
        accounts = self.exchange.accounts.by_index
        wallets = [(one.free, one.reserved) for account in accounts for one in account.wallets]
        return codec.encode(self.notes.record()), self.notes.view(), wallets

    def refuses(self, trader, action, fault):
        """An action is refused so, and changes nothing."""
        before = self.state()
        result = self.run(trader.envelope(action), time_ms=self.exchange.time_ms)
        assert codes(result) == [fault.code]
        assert self.state() == before

    def carry_out(self, block: BlockInput):
        return super().carry_out(replace(block, proofs=self.verdicts(block)))

    def verdicts(self, block):
        key = KEYS.transaction
        said = [
            (item.transaction.account, action)
            for item in block.transactions
            for action in getattr(item, "actions", ())
            if isinstance(action, Spend) and action.proof in (RIGHT, WRONG)
        ]
        checks = (Check.of(key, one.proof, one.claim(NETWORK, carrier)) for carrier, one in said)
        return {check.name: check.proof == RIGHT for check in checks}


def filled(units=100_000, **changes):
    """A world whose pool has one note."""
    world = PoolWorld(**changes)
    world.fill(units)
    return world
