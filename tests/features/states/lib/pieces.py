"""True pieces, for tests and benchmarks of provers."""

from functools import cache

from outcry.features.states.types.blocks import (
    AuthorizedSlot,
    PieceClaim,
    PieceSecrets,
    build_block,
)
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.slots import Slot, Source, StateOrder, Target, account_key
from outcry.primitives.bn254.babyjubjub import JubjubKey

DOMAIN, NOW = 7, 1_800_000_000


@cache
def fills(pieces: int, size: int = 1) -> tuple[list[PieceClaim], list[PieceSecrets]]:
    """A block in which each slot fills a signed order of another account."""
    ledger, slots = StateLedger(), []
    for account in range(1, 1 + pieces * size):
        key = JubjubKey(account.to_bytes(32))
        ledger.apply(Slot(Source.INBOX, Target.REKEY, account), account_key(key.public))
        ledger.apply(Slot(Source.INBOX, Target.OWN, account, got=1_000))
        order = StateOrder(account, 0, 1, most=100, least=50, number=account, until=NOW)
        slot, signature = order.slot(Source.KEY, 60, 30), key.sign(order.hash(DOMAIN))
        slots.append(AuthorizedSlot(slot, 0, order.terms, signature, may_move=True))
    block, secrets = build_block(ledger, DOMAIN, NOW, slots, size)
    return block.claims(), secrets
