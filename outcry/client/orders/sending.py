"""The part of `Trader` that signs actions as envelopes, and sends them."""

from abc import abstractmethod
from collections.abc import Callable, Sequence
from functools import partial
from typing import TYPE_CHECKING

from outcry.client.envelopes.intents import Intent
from outcry.client.envelopes.submission import LIFETIME_BLOCKS, Submission
from outcry.client.faults import RefusedByNode
from outcry.client.orders.payments import Payments
from outcry.client.terms.guard import TermsGuard
from outcry.exchange.types.actions import Action, Cancel
from outcry.exchange.types.faults import UnknownOrder

if TYPE_CHECKING:
    pass


class Sending(Payments):
    """The methods of `Trader` that take any actions."""

    _terms: TermsGuard
    _on_signed: Callable[[Sequence[Action], bytes], None] | None

    @abstractmethod
    async def insist(self, actions: Sequence[Action]) -> Submission:
        """Send actions through the vault."""

    async def batch(
        self, actions: Sequence[Action], *, lifetime_blocks: int = LIFETIME_BLOCKS
    ) -> Submission:
        """Sign up to 64 actions as one envelope, and submit it to a node.

        The actions are executed in order, or expire after `lifetime_blocks` blocks. A rejected
        action does not affect the others, unless the envelope contains `Together`. Each market
        order is signed with a limit; see `worst_price`.

        All signatures for this call have one nonce, so it is executed at most once. A second call
        is a second intent; use `once` if you need to retry safely.

        Errors: after `MalformedEnvelope` and `NotSent`, nothing was sent. `RefusedByNode` and
        `NodeUnreachable` mean that nothing was executed, if the node is honest. After
        `OutcomeUnknown` or `ReceiptInvalid`, the envelope may still be executed.
        """
        if self._command is not None:
            return await self._send_noted(actions, self._command[0])
        if self._is_insisting:
            return await self.insist(actions)
        actions = await self._prepared(actions)
        if self._joiner is None:
            return await self._send_envelope(actions, lifetime_blocks)
        return await self._joiner.submit(
            self.address, actions, lifetime_blocks, self._send_envelope
        )

    async def batch_with_nonce(self, actions: Sequence[Action], nonce: int) -> Submission:
        """Like `batch`, but with the nonce of an earlier envelope, so at most one is executed."""
        return await self._submit(await self._prepared(actions), LIFETIME_BLOCKS, nonce)

    async def sign(
        self, actions: Sequence[Action], *, lifetime_blocks: int = LIFETIME_BLOCKS
    ) -> bytes:
        """Sign an envelope with the next nonce, and return its bytes for `send_many`."""
        return await self._submitter.sign(await self._prepared(actions), lifetime_blocks)

    async def send_many(self, wires: Sequence[bytes]) -> list[Submission | RefusedByNode]:
        """Send signed envelopes in as few requests as possible, and return a result for each.

        To retry after an error, resend the same bytes. Never sign the actions again.
        """
        return await self._submitter.delivery.post_many(wires)

    async def expire_pending(self) -> int:
        """Make sure that no envelope which the trading key has signed so far is executed later.

        Call this after a crash or `OutcomeUnknown`. An order that the history lacks at the returned
        height will never be placed, so you can safely send it again. Unlike `fence`, this leaves
        open orders alone. It sends cancellations of no order, which appear as rejected.

        Errors: any error from `batch` or `confirm`; then call it again.
        """

        async def cancel_nothing(market: int) -> int:
            done = await self.wait_executed(await self.batch([Cancel(market, 0)]))
            is_refused = any(code != UnknownOrder.code for _, code in done.rejections)
            if is_refused and self._known[market].rules.reveal_ms:
                self.check_actions(done, 1)  # it has not queued behind the orders that wait
            return done.height or 0

        await cancel_nothing(0)  # now earlier calls have their nonces, and ours are up to date
        await (
            self._submitter.nonces.fence()
        )  # the next one pushes all earlier ones out of the window
        for number, market in self._known.spot_markets().items():
            if market.rules.reveal_ms:  # its actions can wait for an auction after their turn
                await cancel_nothing(number)
        return await cancel_nothing(0)

    async def _prepared(self, actions: Sequence[Action]) -> Sequence[Action]:
        await self._terms.check(actions)  # before a limit is shown in them, or calls are joined
        return await self._limits.limited(actions, self.address)

    async def _send_envelope(
        self, actions: Sequence[Action], lifetime_blocks: int, refused: bytes = b""
    ) -> Submission:
        earlier = self._submitter.lately.find(refused)
        return await self._submit(actions, lifetime_blocks, earlier.nonce if earlier else None)

    async def _submit(
        self, actions: Sequence[Action], lifetime_blocks: int, nonce: int | None
    ) -> Submission:
        intent = Intent(self._submitter, tuple(actions), lifetime_blocks, nonce)
        intent.on_signed = self._on_signed and partial(self._on_signed, actions)
        return await self._submit_intent(intent)
