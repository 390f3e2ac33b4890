"""A log of the pool and what Python reads in it: web/protocol has to find the same positions."""

import json
import random
from functools import reduce

import msgspec

from outcry.features.loans.lib.positions import health_percent
from outcry.features.loans.lib.sealing import NOTHING_SEALED
from outcry.features.notes.lib.changes import Basis, largest_loan, rounded_shares
from outcry.features.notes.lib.keys import SpendingKey, ViewingKey
from outcry.features.notes.lib.positions import OwnPositions, new_opening
from outcry.features.notes.types.actions import PoolCounters
from outcry.primitives import codec
from outcry.primitives.bn254.field import ORDER, to_word
from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.hashing import digest
from outcry.primitives.notes import cover
from outcry.primitives.notes import entries as e
from outcry.primitives.notes.operations import NO_COLLATERAL, Change, Conversion, Quote
from outcry.primitives.statement import statement
from outcry.primitives.validator_set import CHECKPOINT_DOMAIN
from outcry.privacy.statements import Position, seizure
from tests.page.vectors import NODES, SOMEBODY, geneses, shown

KEYS = [SpendingKey.of(bytes([number]) * 32).viewing for number in (1, 2, 3)]
DOLLAR, TIME_MS = 10**6, 1_800_000_000_000
QUOTE = Quote((600 * cover.ONE + 7, 30 * cover.ONE // 7, 0, 0), cover.ONE * 103 // 100)


class Story:
    """A log whose entries have no proofs, and the positions of each of `KEYS` after each entry."""

    def __init__(self):
        self.source = random.Random(5)
        self.readers = [OwnPositions(key) for key in KEYS]
        self.wires, self.states, self.leaves = [], [], 0

    def word(self):
        return to_word(self.source.randrange(ORDER))

    def add(self, entry):
        for reader in self.readers:
            reader.read(entry, self.leaves)
        self.leaves += len(e.leaves_of(entry))
        self.wires.append(codec.encode(entry))
        self.states.append([" | ".join(map(line, reader.all())) for reader in self.readers])

    def now(self, who, number):
        return self.readers[who].all()[number - 1].now

    def spending(self, used=None, told=None, box=bytes(e.BOX_BYTES)):
        nullifiers = self.word(), self.word(), used or self.word()
        leaves = self.word(), self.word(), self.word()
        return (
            TIME_MS,
            0,
            9,
            9,
            e.NO_RECIPIENT,
            nullifiers,
            leaves,
            self.word(),
            told or self.word(),
            box,
        )

    def deal(self, deed, **parts):
        self.add(e.Dealing(*self.spending(**parts), SOMEBODY, deed, 0, 7))

    def open(self, who):
        opening = new_opening(KEYS[who], self.word(), self.source.randbytes(16))
        opening = msgspec.structs.replace(opening, sealed=NOTHING_SEALED)  # a box is random
        self.deal(opening)
        self.add(e.Opened(TIME_MS, opening))
        return opening

    def change(self, who, number, slot=None, units=0, debt=0):
        before = self.now(who, number)
        told = (poseidon(before.secret, before.nullifier) + units) % ORDER
        change = Change(slot, units >= 0, debt, debt, 1, NO_COLLATERAL)
        self.deal(change, used=to_word(before.nullifier), told=to_word(told))

    def round(self, *positions):
        taken = [(to_word(self.now(*one).nullifier), self.word()) for one in positions]
        self.add(e.Round(TIME_MS, SOMEBODY, QUOTE, taken, [1, 2], NO_COLLATERAL, 1, 97))


def line(own):
    now = own.now
    numbers = own.number, *now.pledges, now.debt, now.place, own.liquidations, int(own.is_exposed)
    return " ".join(map(str, numbers))


def story():
    """Every kind of entry comes before a change of a position, whose place depends on it."""
    told = Story()
    told.add(e.Shielding(TIME_MS, SOMEBODY, 0, 2**60, told.word(), bytes(e.SHIELD_BOX_BYTES)))
    told.deal(Conversion(4))
    first = told.open(0)
    told.open(1)
    told.add(e.Opened(TIME_MS, first))  # a copy
    told.add(e.Spending(*told.spending()))
    told.add(e.Spending(*told.spending(box=e.NO_NOTES)))
    told.change(0, 1, slot=1, units=10**9)
    told.change(0, 1, slot=0, units=2**60 + 1)
    told.change(0, 1, slot=0, units=-(2**60) + 10**6)
    told.change(0, 1, debt=5_000 * DOLLAR)
    told.change(0, 1, debt=-1_000 * DOLLAR)
    told.change(1, 1, slot=1, units=10**6)
    told.change(1, 1, debt=20_000 * DOLLAR)
    told.change(1, 1, debt=-10_000 * DOLLAR)
    told.open(0)
    told.add(e.Exposed(TIME_MS, to_word(told.now(0, 1).secret)))
    told.round((1, 1), (0, 1))
    told.add(e.Purchase(TIME_MS, SOMEBODY, 2, 5, 0, 6))
    told.add(e.Reward(TIME_MS, SOMEBODY, 0, 1))
    told.add(e.Sold(TIME_MS, 5, 6, 1, 0))
    told.change(0, 2, slot=0, units=3)
    told.change(0, 2, slot=0, units=4)
    told.change(0, 1, slot=1, units=5)
    told.change(1, 1, slot=1, units=6)
    return told


def signed_proof(wires):
    running, zeros = reduce(e.continued, wires, e.EMPTY_LOG), bytes(32)
    return signed_state(PoolCounters(len(wires), running, zeros, [], zeros, []))


def signed_state(counter):
    """By the founders of the second network of the other vectors, who never change."""
    network, zeros = geneses()[1].network_id(), bytes(32)
    counters = codec.encode([3, zeros, [1], counter])
    said = statement(0, 40, digest("outcry/state/1", network, zeros, zeros, counters))
    signatures = [
        {
            "place": place,
            "signature": shown(keys.signing().sign(digest(CHECKPOINT_DOMAIN, network, said))),
        }
        for place, keys in enumerate(NODES[:2])
    ]
    parts = {"accounts_root": zeros, "history": zeros, "counters": counters}
    proof = {"height": 40} | {name: shown(part) for name, part in parts.items()}
    return {"proof": proof, "epoch": 0, "signatures": signatures}


def standing(pledges, debt, is_good):
    position, basis = Position((*pledges, 0, 0), debt, 1, 0, 0, ()), Basis.of(QUOTE, is_good)
    taken = seizure(position, QUOTE.prices, cover.seizure_factor(QUOTE.index)).taken
    answers = (
        health_percent(position, QUOTE),
        -cover.debt_units(-debt, QUOTE.index),
        largest_loan(basis.borrowable(position), basis.index, DOLLAR),
        basis.removable(position, 0),
        basis.removable(position, 1),
        basis.spare(position) >= 0,
        basis.spare(position, is_relief=True) >= 0,
        *(units - gone for units, gone in zip(pledges, taken, strict=False)),
    )
    return {
        "position": " ".join(map(str, (*pledges, debt))),
        "isGood": is_good,
        "answers": " ".join(json.dumps(answer) for answer in answers),
    }


def vectors():
    told = story()
    pledges = (0, 0), (0, 10**9), (10**7 + 1, 10**9 + 3), (2**55 + 1, 0)
    debts = 0, 2_000 * DOLLAR, 3_100 * DOLLAR, 3_320 * DOLLAR, 9_000 * DOLLAR
    money = 0, 499_999, 500_000, 999 * DOLLAR, 1_005 * DOLLAR, 1_015 * DOLLAR, 2**62
    return {
        "keys": [key.text() for key in KEYS],
        "address": KEYS[0].address.text(),
        "noScalar": ViewingKey(ORDER, 1).text(),
        "entries": [shown(wire) for wire in told.wires],
        "states": told.states,
        "signed": {str(count): signed_proof(told.wires[:count]) for count in (10, len(told.wires))},
        "later": signed_proof([codec.encode([99, TIME_MS])]),
        "quote": " ".join(map(str, (QUOTE.index, *QUOTE.prices))),
        "standings": [standing(held, debt, True) for held in pledges for debt in debts]
        + [standing(pledges[2], debt, False) for debt in debts[:2]],
        "roundings": [
            f"{units} {index} {rounded_shares(units, index, DOLLAR)}"
            for units in money
            for index in (cover.ONE, QUOTE.index)
        ],
    }
