"""The check that the contract takes each block of the proven ledger, and that it can be proved."""

from collections import Counter
from collections.abc import Iterator
from functools import lru_cache

from outcry.features.states.lib.statements import piece_statement
from outcry.features.states.rules.netting import BlockDraft
from outcry.features.states.types.blocks import EXTRAS_MAX, AuthorizedSlot, build_block
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.slots import (
    HEAD,
    Slot,
    Source,
    StateOrder,
    Target,
    account_key,
    pack,
)
from outcry.primitives.bn254.babyjubjub import JubjubSignature, verify
from tests.all_features.findings import require
from tests.all_features.generators.proven_chain import StateChain


class RestatedBlocks:
    """The `trees` after all blocks that stand. The circuit's rules are restated without hashes."""

    def __init__(self, chain: StateChain) -> None:
        self._chain = chain
        self._standing: list[BlockDraft] = []
        self._consumed = 0
        self.trees = StateLedger()

    def commit(self, draft: BlockDraft, domain: int, slots_max: int, now_s: int) -> None:
        """Check a block as contract and circuit do, and add it. Errors: `Violation`, `Untrue`."""
        last = self._standing[-1] if self._standing else BlockDraft(0)
        require(draft.number == last.number + 1, f"block {draft.number} follows {last.number}")
        require(last.time_s <= draft.time_s <= now_s, "a block's time goes back, or is ahead")
        require(0 < len(draft.slots) <= slots_max, f"a block has {len(draft.slots)} slots")
        require(sum(one.slot.has_extra for one in draft.slots) <= EXTRAS_MAX, "too many keys")
        self._check_words(draft)
        self._prove(draft, domain)
        self._standing.append(draft)

    def revert(self, number: int) -> None:
        """Drop a block and all later ones."""
        del self._standing[number - 1 :]
        self.trees, self._consumed = StateLedger(), 0
        for one in (one for draft in self._standing for one in draft.slots):
            self.trees.apply(one.slot, one.extra)
            self._consumed += one.slot.source == Source.INBOX

    def _check_words(self, draft: BlockDraft) -> None:
        """As `slots.vy`, for an operator without authors, registered orders or credits."""
        fees, words = Counter[int](), ((Slot.of(one.slot.word), one.extra) for one in draft.slots)
        for slot, extra in words:
            if slot.source == Source.INBOX:
                require(self._consumed < len(self._chain.entries), "the chain has not received it")
                entry, key = self._chain.entries[self._consumed]
                if entry.target == Target.WALLET:
                    entry = entry._replace(sold=slot.sold, got=slot.sold)
                require((slot, extra) == (entry, key), "not the next entry")
                self._consumed += 1
                continue
            require(slot.source == Source.KEY and slot.target != Target.REKEY, "unknown kind")
            fees[slot.sells] += slot.sold
            fees[slot.buys] -= slot.got
            if slot.target == Target.PAYEE:
                credit = Slot(account=slot.other, buys=slot.buys, got=slot.got)
                require(next(words, None) == (credit, 0), "payee not paid")
                require(slot.other < len(self._chain.owners), "no such payee")
            else:
                require(not slot.other, "author has not signed")
        require(min(fees.values(), default=0) >= 0, "money out of nothing")

    def _prove(self, draft: BlockDraft, domain: int) -> None:
        for one in draft.slots:
            for guard, holds in self._guards(one, domain, draft.time_s):
                require(holds, f"it is untrue that {guard}")
            self.trees.apply(one.slot, one.extra)

    def _guards(self, one: AuthorizedSlot, domain: int, time_s: int) -> Iterator[tuple[str, bool]]:
        """Those of `features.states.lib.slot`, by their names there."""
        slot, account = one.slot, self.trees.account(one.slot.account)
        left = account.balances[slot.sells] - slot.sold
        yield "the balance suffices", left >= 0
        if not slot.is_order:
            yield "a forced withdrawal takes all", slot.target != Target.WALLET or not left
            return
        order = StateOrder.of(pack(slot, HEAD), one.terms)
        rank, filled = account.order_at(slot.number)
        key = account_key(one.signature.key, may_move=one.may_move)
        yield "the signature holds", _is_signed(order, domain, one.signature)
        yield "the key is the account's", key == account.key
        yield "a broker moves no money", one.may_move or slot.target == Target.OWN
        yield "the order has begun", order.since <= time_s
        yield "the order has not expired", time_s <= order.until
        yield "the price is within the limit", slot.got * order.most >= slot.sold * order.least
        yield "all or none is all", not order.whole or slot.got >= order.least
        yield "the order is not behind the fence", slot.fence >= account.fence
        yield "no newer order has its place", slot.rank >= rank
        yield "the order is not overfilled", slot.sold + filled * (rank == slot.rank) <= order.most


class CircuitBlocks(RestatedBlocks):
    """Solves the real circuit for each slot, as a piece of its own."""

    def _prove(self, draft: BlockDraft, domain: int) -> None:
        statement = piece_statement(1)
        block, pieces = build_block(self.trees, domain, draft.time_s, draft.slots, 1)
        for claim, piece in zip(block.claims(), pieces, strict=True):
            statement.witness(statement.compile(), claim, piece)


@lru_cache
def _is_signed(order: StateOrder, domain: int, signature: JubjubSignature) -> bool:
    return verify(order.hash(domain), signature)
