"""Random days in a pool, followed by somebody who knows all secrets and by a reader of the chain.

conserved   accounts and the pool hold what came in less what went out, for each token
hidden      what all notes hold is `hidden`
refused     a refused action changes nothing, but for the bond of a wrong proof
daily       beside the usual fees, a day ends with three quarters of the least that the pool
            held on the day before, or with that less the daily amount; and nothing else is refused
published   the rollup blocks alone give the tree, the nullifiers and all that the vault owes
"""

from dataclasses import dataclass
from random import Random

from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types.actions import Withdraw
from outcry.exchange.types.faults import StateCorrupt
from outcry.features.notes.types.errors import DayLimitReached, NoteSpent, ProofWrong
from outcry.primitives.bn254.field import to_word
from outcry.primitives.notes.entries import (
    BOX_BYTES,
    NO_NOTES,
    NO_RECIPIENT,
    decode_entry,
    leaves_of,
    nullifiers_of,
)
from outcry.primitives.notes.nullifiers import Nullifiers
from outcry.primitives.notes.tree import NoteTree
from tests.exchange.pool_world import BOND, DAY_UNITS, STRANGER, TERMS, WRONG, PoolWorld
from tests.exchange.world import BASE, FEES, QUOTE, codes, restored

STEPS = 40
TOKENS = BASE, QUOTE
WITHDRAWN = 100 * BOND  # no dust, so it causes a rollup block


class Broken(AssertionError):
    """An invariant does not hold."""


def invariant(name, holds):
    if not holds:
        raise Broken(name)


@dataclass(frozen=True)
class Note:
    token: int
    units: int
    nullifier: bytes


class History:
    """`notes` are those that are not spent, `room` is what may still leave today, and `lowest`
    the least that all notes have held today."""

    def __init__(self, seed):
        self.dice, self.world = Random(seed), PoolWorld()
        self.notes, self.carried, self.refusals = [], [], set()
        self.supply, self.room = [2_000_000] * 2, [DAY_UNITS] * 2
        self.lowest = [0] * 2

    def step(self):
        steps = [self.shield, self.pay, self.pay, self.pay, self.lie, self.sleep, self.publish]
        self.dice.choice(steps if self.notes else [self.shield])()
        view, accounts = self.world.notes.view(), self.world.exchange.accounts.by_index
        invariant("hidden", view.hidden == tuple(map(self.hidden, TOKENS)))
        for token in TOKENS:
            self.lowest[token] = min(self.lowest[token], self.hidden(token))
            held = sum(account.wallets[token].free for account in accounts)
            invariant("conserved", held + view.hidden[token] == self.supply[token])
            invariant("daily", view.may_leave[token] == min(self.room[token], view.hidden[token]))

    def hidden(self, token):
        return sum(note.units for note in self.notes if note.token == token)

    def make(self, token, units):
        if units:
            self.notes.append(Note(token, units, self.world.scalar()))

    def shield(self):
        token, units = self.dice.choice(TOKENS), self.dice.randint(1, 20_000)
        assert codes(self.world.fill(units, token)) == []
        self.make(token, units)
        self.room[token] += units

    def pay(self):
        """Spend one or two notes, as an honest owner would."""
        dice, world, token = self.dice, self.world, self.dice.choice(self.notes).token
        own = [note for note in self.notes if note.token == token]
        spent = dice.sample(own, min(len(own), dice.randint(1, 2)))
        total, network_fee = sum(note.units for note in spent), TERMS.fee_units[token]
        fee = network_fee + dice.choice([0, 7, 27])
        if total < fee:
            return
        units = dice.choice([0, dice.randint(0, total - fee), total - fee])
        to = dice.choice([STRANGER, FEES, world.bob.address]) if units else NO_RECIPIENT
        box = NO_NOTES if units + fee == total and dice.random() < 0.5 else bytes(BOX_BYTES)
        nullifiers = (*(note.nullifier for note in spent), world.scalar(), world.scalar())[:3]
        spend = world.spend(units, to, fee, token=token, nullifiers=nullifiers, box=box)
        leaving = spend.out - min(fee, 2 * network_fee)
        if leaving > self.room[token]:
            self.refuse(spend, DayLimitReached)
            return
        invariant("daily", codes(world.carry(spend)) == [])
        self.room[token] -= leaving
        self.notes = [note for note in self.notes if note not in spent]
        paid = dice.randint(0, total - spend.out)
        self.make(token, paid)
        self.make(token, total - spend.out - paid)
        self.carried.append(spend)

    def lie(self):
        world, note = self.world, self.dice.choice(self.notes)
        if self.carried and self.dice.random() < 0.5:
            again = world.spend(nullifiers=self.dice.choice(self.carried).nullifiers)
            self.refuse(again, NoteSpent)
        elif note.units >= (fee := TERMS.fee_units[note.token]):
            nullifiers = note.nullifier, world.scalar(), world.scalar()
            wrong = world.spend(fee=fee, token=note.token, nullifiers=nullifiers, proof=WRONG)
            before = list(world.notes.entries)
            invariant("refused", codes(world.carry(wrong)) == [ProofWrong.code])
            invariant("refused", world.notes.entries == before)
            self.refusals.add(ProofWrong)

    def refuse(self, spend, fault):
        world = self.world
        before = world.state()
        invariant(
            "refused", codes(world.carry(spend, time_ms=world.exchange.time_ms)) == [fault.code]
        )
        invariant("refused", world.state() == before)
        self.refusals.add(fault)

    def sleep(self):
        """A day passes, and the node starts again."""
        world = self.world
        world.exchange = restored(world.exchange)
        world.run(time_ms=(world.exchange.time_ms // DAY_MS + 1) * DAY_MS)
        for token, lowest in enumerate(self.lowest):
            self.room[token] = self.hidden(token) - lowest + max(lowest // 4, DAY_UNITS)
        self.lowest = list(map(self.hidden, TOKENS))

    def publish(self):
        world, known = self.world, self.world.balances
        withdrawal = world.alice.envelope(Withdraw(BASE, WITHDRAWN, STRANGER))
        assert world.run(withdrawal, time_ms=world.exchange.time_ms + 1_000).rollup is not None
        self.supply[BASE] -= WITHDRAWN
        entries, tree = list(map(decode_entry, known.entries)), NoteTree()
        tree.append([leaf for entry in entries for leaf in leaves_of(entry)])
        used = Nullifiers(item for entry in entries for item in nullifiers_of(entry))
        invariant("published", known.annex.notes == to_word(tree.root))
        invariant("published", known.annex.nullifiers == used.root)
        invariant("published", not any(note.nullifier in used for note in self.notes))
        for token in TOKENS:
            held = sum(known.leaf(index)[1][token] for index in range(len(known)))
            invariant("published", held + known.annex.hidden[token] == self.supply[token])


def play(seed):
    """Run the random history for a seed and return it.

    Errors: `Broken`.
    """
    history = History(seed)
    try:
        for _ in range(STEPS):
            history.step()
    except StateCorrupt as fault:
        raise Broken(f"conserved: {fault}") from None
    return history
