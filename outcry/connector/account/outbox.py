"""Gives each intent one nonce, whatever nodes answer and wherever the connector is killed.

No answer proves that an envelope was not executed: a node can deny it, and hide it from history. So
an envelope is stored before it leaves, and an intent that it carries never gets another nonce.

| if its envelope | then the intent |
|---|---|
| has no known outcome | goes on with the same bytes, in `finish` |
| was refused by a node | is signed with the same nonce when the bot repeats it |
| has expired, and a signed state shows its nonce unused | is new again |
| has ended in any other way | is *spent*: the bot needs a new request |
"""

from collections.abc import Hashable, Sequence
from contextlib import suppress
from functools import partial

import trio

from outcry.client import faults
from outcry.client.envelopes.submission import EXECUTED, Submission
from outcry.client.trader import Trader
from outcry.client.transport.http import BUSY
from outcry.connector.account.intents import Intent, Intents, Pending
from outcry.connector.api import now_ms
from outcry.connector.errors import SERVER_ERRORS, ApiError, Code, translate
from outcry.exchange.envelope import envelope_id
from outcry.exchange.types.actions import Action, Place
from outcry.exchange.types.faults import MalformedEnvelope

RESEND_MS_MAX = 120_000  # an older envelope is not sent again, because its orders are stale
PROOF_S_MAX = 5.0  # to prove that expired envelopes were never executed; else they are spent
SPARE_NONCES_ITEMS_MAX = 4_096  # the intents of older refusals are spent

_PASSING = BUSY | {"E490", "E491", "E494", "E496"}  # refusals that say nothing about the envelope
_UNANSWERED = (
    *(faults.OutcomeUnknown, faults.Unanswered),
    *(faults.ReceiptInvalid, faults.NodeMisbehaved),
)
_SPENT = (
    "This request was sent before, so it is not sent again, although the node shows no effect of "
    "it. Check your account. To try again, send a new request, and give an order a new client id."
)


class Outbox:
    """Sends the envelopes of the connector's key."""

    def __init__(self, trader: Trader, intents: Intents) -> None:
        self.intents = intents
        self._trader = trader.noting(self._note)
        self._signing: dict[Hashable, tuple[Action, Intent]] = {}  # by `_key`
        self._spare: dict[str, int] = {}  # the nonces of refused envelopes, by intent

    async def send(self, action: Action, intent: Intent | None, *, is_futures: bool) -> int:
        """Have an action executed, and return the height of its block.

        Without an `intent`, it must do no harm if it is executed twice. If a call with one is
        cancelled or its outcome is unknown, call `finish` before you send another.

        Errors: `ApiError`.
        """
        trader = self._trader
        try:
            sent = await (self._submit(action, intent) if intent else self._submit_freely(action))
            try:
                done = await trader.wait_executed(sent)
            except faults.ClientFault:
                raise ApiError(Code.OUTCOME_UNKNOWN) from None
            if intent:
                self.intents.end(intent, 0 if done.rejections else done.height or 0)
            trader.check_actions(done, 1)
        except (faults.ClientFault, MalformedEnvelope) as fault:
            raise translate(fault, is_futures=is_futures, usual=Code.ORDER_REJECTED) from None
        return done.height or 0

    async def finish(self) -> int:
        """Make all earlier envelopes final or void, and return the block by which they were.

        Errors: `ClientFault`; then call it again.
        """
        pending = self.intents.pending()
        if recent := [one.wire for one in pending if now_ms() - one.noted_ms <= RESEND_MS_MAX]:
            for result in await self._trader.send_many(recent):
                if isinstance(result, faults.RefusedByNode) and result.code in _PASSING:
                    raise result
        if pending:  # now, because the proof is gone once their nonces are out of the window
            with trio.move_on_after(PROOF_S_MAX), suppress(faults.ClientFault):
                await self._release_expired(pending)
        self._spare.clear()
        height = await self._trader.expire_pending()
        self._signing.clear()
        for one in self.intents.pending():
            self.intents.end_untold(one, await self._heights(one))
        return height

    async def _submit_freely(self, action: Action) -> Submission:
        try:
            return await self._trader.batch([action])
        except _UNANSWERED:
            raise ApiError(Code.OUTCOME_UNKNOWN) from None

    async def _submit(self, action: Action, intent: Intent) -> Submission:
        """Have an intent's envelope accepted. Any fault that it raises is a refusal."""
        if (nonce := self._spare.get(intent.name)) is not None:  # of those that shared it, one wins
            self._spare = {name: one for name, one in self._spare.items() if one != nonce}
        elif self.intents.height(intent.name) is not None:
            raise ApiError(Code.ORDER_REJECTED, _SPENT)
        # The entry outlasts a cancellation, since a joined envelope may be signed after that.
        self._signing[key := _key(action)] = action, intent
        send = (
            self._trader.batch
            if nonce is None
            else partial(self._trader.batch_with_nonce, nonce=nonce)
        )
        try:
            sent = await send([action])
        except (faults.ClientFault, MalformedEnvelope) as fault:
            del self._signing[key]
            if intent.nonce is not None:
                if not isinstance(fault, faults.RefusedByNode) or fault.status >= SERVER_ERRORS:
                    raise ApiError(Code.OUTCOME_UNKNOWN) from None
                self.intents.end(intent, 0)
                nonce = intent.nonce
            if nonce is not None:
                self._keep_spare(intent, nonce)
            raise
        del self._signing[key]
        return sent

    def _note(self, actions: Sequence[Action], wire: bytes) -> None:
        """Store an envelope that is about to leave, unless it carries no intent."""
        entries = map(self._signing.get, map(_key, actions))
        intents = [entry[1] if entry else None for entry in entries]
        if any(intents):
            self.intents.note(intents, wire)

    def _keep_spare(self, intent: Intent, nonce: int) -> None:
        self._spare[intent.name] = nonce
        if len(self._spare) > SPARE_NONCES_ITEMS_MAX:
            del self._spare[next(iter(self._spare))]

    async def _release_expired(self, pending: list[Pending]) -> None:
        trader = self._trader
        if (await trader.status()).height <= min(one.envelope.last_valid for one in pending):
            return
        owner = await trader.proven_account(trader.address)
        if owner and owner.subaccount:
            owner = await trader.proven_account(owner.owner)
        for one in pending:
            key, nonce = one.envelope.key, one.envelope.nonce
            if owner and owner.key(key) and not owner.has_used(key, nonce):
                self.intents.release(one, owner.height)

    async def _heights(self, pending: Pending) -> dict[str, int]:
        """Return the block of each intent in an envelope that a node says has succeeded."""
        try:
            found = await self._trader.envelope(envelope_id(pending.wire, self._trader.network))
        except faults.RefusedByNode:
            return {}
        rejected = dict(found.rejections)
        names = enumerate(pending.names) if found.state in EXECUTED else ()
        return {name: found.height or 0 for at, name in names if name and at not in rejected}


def _key(action: Action) -> Hashable:
    """Identify an action that is being signed. The SDK copies an order to give it a limit."""
    order = getattr(action, "order", action)
    return (order.market, order.client_id) if isinstance(order, Place) else id(action)
