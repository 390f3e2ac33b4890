"""Predicts which proofs of the next block will reach the pool, from the state before it.

It is a guess, and no result depends on it: an earlier transaction of the block can authorize a key,
or revoke it.
"""

from collections.abc import Container, Iterable, Iterator

from outcry.exchange.context import ExchangeContext
from outcry.exchange.envelope import Admitted, Envelope, Refused, SealedEnvelope, Void
from outcry.exchange.types.actions import Action, Together
from outcry.exchange.types.faults import EnvelopeFault
from outcry.features.notes.types.actions import Spend


def actions_in(
    items: Iterable[Admitted | Refused], kinds: Container[type[Action]], context: ExchangeContext
) -> Iterator[tuple[bytes, Action]]:
    """Those of some kinds in envelopes that would be executed, in order, each with its account."""
    nonces: set[tuple[bytes, int]] = set()
    for item in items:
        admitted = item.admitted if isinstance(item, Void) else item
        if isinstance(admitted, Refused):
            continue
        envelope, actions = admitted.transaction, admitted.actions
        if not isinstance(envelope, Envelope | SealedEnvelope):
            continue
        if (envelope.key, envelope.nonce) in nonces:
            continue
        nonces.add((envelope.key, envelope.nonce))
        found = [action for action in actions if type(action) in kinds]
        if found and Together not in map(type, actions) and _is_valid(envelope, context):
            yield from ((envelope.account, action) for action in found)


def _is_valid(envelope: Envelope | SealedEnvelope, context: ExchangeContext) -> bool:
    try:
        key = context.accounts.known(envelope.account).key(envelope.key)
        key.check(Spend.scope, context.time_ms)
        key.nonces.check(envelope.nonce)
    except EnvelopeFault:
        return False
    return envelope.last_valid > context.height
