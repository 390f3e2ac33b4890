"""A sequencer with funded accounts, whose blocks meet the real circuit and the contract's sums."""

from collections import Counter
from functools import cache
from typing import Any

from outcry.exchange.types.actions import Side
from outcry.features.states.api import SignedStateOrder, StateLifetime
from outcry.features.states.lib.statements import piece_statement
from outcry.features.states.operator.desk import authorize
from outcry.features.states.rules.accounts import TakenOrder
from outcry.features.states.rules.netting import BlockDraft, Netting
from outcry.features.states.rules.sequencer import Sequencer
from outcry.features.states.types.blocks import EXTRAS_MAX, build_block
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.markets import OperatorTerms, StateMarket
from outcry.features.states.types.slots import Slot, Source, StateOrder, Target, account_key
from outcry.primitives.bn254.babyjubjub import JubjubKey

DOMAIN, START_S, FEE = 77, 1_000, 3
MARKET = StateMarket("A-B", 0, 1, 37, 7, 31_000, 73_000, 20)  # so that every fee is rounded
TERMS = OperatorTerms((MARKET,), (FEE, FEE), wallets=(3,), wallet_ppm=500_000)


@cache
def key(number: int) -> JubjubKey:
    return JubjubKey(number.to_bytes(32))


class Traffic:
    """The accounts 1 to 3 have keys, and `units` of both tokens."""

    def __init__(self, slots_max: int = 12, units: int = 100_000) -> None:
        self.ledger, self.keys = StateLedger(), {number: key(number) for number in (1, 2, 3)}
        for number, own in self.keys.items():
            self.ledger.apply(Slot(Source.INBOX, Target.REKEY, number), account_key(own.public))
            for token in 0, 1:
                self.ledger.apply(Slot(account=number, buys=token, got=units))
        self.netting = Netting(1, slots_max, START_S)
        self.sequencer = Sequencer(TERMS, DOMAIN, self.ledger, self.netting)
        self.sequencer.accounts = 4

    def order(self, account: int, *amounts: int, **fields: Any) -> StateOrder:
        fence, number = divmod(self.sequencer.account(account).next_rank(), 1 << 32)
        defaults = {"number": number, "fence": fence, "until": self.netting.time_s + 100}
        return StateOrder(account, *amounts, **defaults | fields)

    def send(self, order: StateOrder, lifetime: StateLifetime = "gtc") -> TakenOrder:
        request = SignedStateOrder.of(order, self.keys[order.account], DOMAIN, lifetime)
        self.sequencer.submit(taken := authorize(self.sequencer, request))
        return taken

    def place(self, account: int, side: Side, price: int, lots: int, **fields: Any) -> TakenOrder:
        return self.send(self.order(account, *MARKET.amounts(side, price, lots), **fields))

    def rekey(self, account: int, seed: int, *, may_move: bool = True) -> None:
        self.keys[account] = key(seed)
        stored = account_key(key(seed).public, may_move=may_move)
        self.sequencer.enter(Slot(Source.INBOX, Target.REKEY, account), stored)

    def force(self, account: int, token: int) -> None:
        self.sequencer.enter(Slot(Source.INBOX, Target.WALLET, account, token, token), 0)

    def blocks(self) -> list[BlockDraft]:
        """All new blocks, after the checks of the contract."""
        self.netting.cut()
        drafts = [draft for draft in self.netting.drain() if draft.slots]
        for draft in drafts:
            slots = [one.slot for one in draft.slots]
            assert len(slots) <= self.netting.slots_max
            assert sum(slot.has_extra for slot in slots) <= EXTRAS_MAX
            check_sums(slots)
        return drafts

    def proved(self) -> list[BlockDraft]:
        """All new blocks, after the circuit's checks too."""
        drafts, statement = self.blocks(), piece_statement(1)
        for draft in drafts:
            block, pieces = build_block(self.ledger, DOMAIN, draft.time_s, draft.slots, 1)
            for claim, piece in zip(block.claims(), pieces, strict=True):
                statement.witness(statement.compile(), claim, piece)
        for number, stored in self.ledger.accounts.items():
            for token in 0, 1:
                wallet = self.sequencer.account(number).wallet(token)
                assert wallet.free + wallet.reserved == stored.balances[token]
        return drafts


def check_sums(slots: list[Slot]) -> None:
    fees, credited, rest = Counter[int](), Counter[int](), iter(slots)
    for slot in rest:
        if slot.is_order:
            fees[slot.sells] += slot.sold
            fees[slot.buys] -= slot.got
        if slot.target == Target.PAYEE:
            assert next(rest) == Slot(account=slot.other, buys=slot.buys, got=slot.got)
        if slot.source == Source.NOBODY:
            credited[slot.buys] += slot.got
    assert all(2 * credited[token] <= fees[token] for token in (0, 1)), "up to half is burnt"
