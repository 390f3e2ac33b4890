"""Trades a part on Outcry: one conversion, whose envelope is stored before it is sent.

An envelope has no deadline in seconds. If it must not trade any more, one without an effect takes
its nonce.
"""

from contextlib import suppress
from functools import partial
from http import HTTPStatus

import msgspec
import trio

from outcry.client.envelopes.submission import EXECUTED, LIFETIME_BLOCKS
from outcry.client.faults import ClientFault, NodeUnreachable, RefusedByNode
from outcry.client.store import RecordStore
from outcry.client.transport.http import BUSY
from outcry.client.views import EnvelopeView, OrderView
from outcry.exchange.envelope import envelope_id, sign_envelope
from outcry.exchange.types.actions import Together
from outcry.exchange.types.faults import Expired, NonceUsed
from outcry.features.amm.types.actions import Convert
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.liquidity.arithmetic import ceil_div
from outcry.routing.chain import to_hex
from outcry.routing.execution.place import PartContext
from outcry.routing.execution.swap import SwapFill, SwapPart
from outcry.routing.faults import (
    NoLiquidity,
    PriceBeyondLimit,
    SwapEnding,
    SwapsPaused,
    TradeFailed,
    TradePending,
)
from outcry.routing.intent import SwapOrder
from outcry.routing.venues.outcry import OutcryVenue

PATIENCE_S = 120.0  # without an outcome; then the swap stays open
POLL_S_MIN, POLL_S_MAX = 0.01, 1.0


class SignedConversion(msgspec.Struct, frozen=True):
    """An envelope that may have been sent. `signer` is its network, account and trading key."""

    signer: tuple[bytes, bytes, bytes]
    wire: bytes
    nonce: int
    last_valid: int

    @property
    def id(self) -> bytes:
        """The envelope's id."""
        return envelope_id(self.wire, self.signer[0])


class OutcryExecutor:
    """Trades from the free balance of the trader's account."""

    def __init__(self, venue: OutcryVenue, records: RecordStore) -> None:
        self._venue, self._records = venue, records
        self._trader = trader = venue.trader
        self._signer = trader.network, trader.address, trader.wallet.trading.public

    def has_signed(self, part: SwapPart) -> bool:
        """Whether the part has an envelope."""
        return self._records.get(_key(part), SignedConversion) is not None

    async def trade(self, context: PartContext) -> SwapFill:
        """See `PartExecutor`."""
        while (signed := self._records.get(_key(context.part), SignedConversion)) is None:
            await self._send(context)
        name = f"envelope {to_hex(signed.id)}"
        if signed.signer != self._signer:
            raise TradePending(
                f"{name} is of another network, account or key; resume the swap with those"
            )
        reason, pause_s = "no block has it yet", POLL_S_MIN
        with trio.move_on_after(PATIENCE_S):
            while True:
                try:
                    if fill := await self._outcome(signed, context):
                        return fill
                except TradeFailed:
                    raise
                except ClientFault as fault:
                    reason = fault.told()[0]
                context.notify(f"{name}: {reason}")
                await trio.sleep(pause_s)
                pause_s = min(2 * pause_s, POLL_S_MAX)
        raise TradePending(f"{name} is still open: {reason}")

    async def _send(self, context: PartContext) -> None:
        """Sign and send the conversion. Its record stays, unless no node can have taken it."""

        def store(wire: bytes, nonce: int, last_valid: int) -> None:
            context.check()
            self._records.put(key, SignedConversion(self._signer, wire, nonce, last_valid))

        context.check()
        key, actions = _key(context.part), [await self._conversion(context.part.order)]
        submit = partial(self._trader._submitter.submit, actions, LIFETIME_BLOCKS, on_signed=store)
        try:
            await self._trader._renewing(submit)
        except (NodeUnreachable, RefusedByNode) as fault:
            self._records.remove(key)
            if fault.code in BUSY:
                raise TradeFailed(str(fault)) from None
            raise
        except ClientFault:
            if not self.has_signed(context.part):
                raise

    async def _conversion(self, order: SwapOrder) -> Convert:
        """The best route now, with the order's bounds."""
        pool, quote = await self._venue.pool(order.sell, order.buy), None
        if pool is not None:
            give = min(order.sold_max // pool.scales[0], AMOUNT_MAX)
            get = max(1, ceil_div(order.bought_min, pool.scales[1]))
            exact_input, exact_output = pool.router.exact_input, pool.router.exact_output
            quote = exact_output(get, 0) if order.is_exact_output else exact_input(give, 0)
        if pool is None or quote is None or quote.given * pool.scales[0] > pool.funds:
            raise NoLiquidity("the offers or the free balance on Outcry have become too small")
        if quote.given > give or quote.got < get:
            sold, bought = quote.given * pool.scales[0], quote.got * pool.scales[1]
            raise PriceBeyondLimit(
                f"{order.sell.text(sold)} bring only {order.buy.text(bought)} on Outcry now"
            )
        return msgspec.structs.replace(quote.action, give=give, get=get)

    async def _outcome(self, signed: SignedConversion, context: PartContext) -> SwapFill | None:
        """The fill, or None while there may yet be one. Errors: `TradeFailed`."""
        status = await self._status(signed.id)
        if status is not None and status.state in EXECUTED and not status.rejections:
            return await self._fill(signed)
        if status is not None and status.state in {*EXECUTED, "rejected"}:
            failure = f"was rejected: {status.message}"
        elif status is not None and (await self._trader.status()).height <= signed.last_valid:
            return None
        elif (node := await self._offer(signed, context)) and await self._is_absent(signed, node):
            failure = "has expired, or another one has taken its nonce"
        else:
            return None
        if await self._has_traded_elsewhere(signed):
            return None
        raise TradeFailed(f"envelope {to_hex(signed.id)} {failure}")

    async def _status(self, identity: bytes) -> EnvelopeView | None:
        try:
            return await self._trader.envelope(identity)
        except RefusedByNode as fault:
            if fault.status != HTTPStatus.NOT_FOUND:
                raise
            return None

    async def _has_traded_elsewhere(self, signed: SignedConversion) -> bool:
        """Whether any of the trader's nodes contradicts a failure."""
        path = f"/v1/envelopes/{to_hex(signed.id)}"
        views = (await self._trader._nodes.get_each(path, EnvelopeView)).values()
        return any(view.state in EXECUTED and not view.rejections for view in views)

    async def _offer(self, signed: SignedConversion, context: PartContext) -> str | None:
        """Send the envelope again; if the swap or the node refuses, an empty group with its nonce.

        The result is the node that says that no further block can have either, if one does.
        """
        trader = self._trader
        with suppress(RefusedByNode, SwapEnding, SwapsPaused):
            context.check()
            await trader._submitter.deliver(signed.wire, signed.last_valid)
            return None
        signer = trader.wallet.trading, trader.network, trader.address
        empty = sign_envelope(*signer, signed.nonce, signed.last_valid, [Together()])
        try:
            await trader._submitter.deliver(empty, signed.last_valid)
        except RefusedByNode as fault:
            if fault.code not in (Expired.code, NonceUsed.code):
                raise
            return fault.endpoint
        status = await self._status(envelope_id(empty, trader.network))
        return trader.endpoints[0] if status and status.state in EXECUTED else None

    async def _is_absent(self, signed: SignedConversion, node: str) -> bool:
        """Whether a node has all blocks of the envelope's life so far, and none has executed it."""
        trader = self._trader
        newest = (await trader.account(trader.address)).height
        for height in signed.last_valid - LIFETIME_BLOCKS + 1, signed.last_valid:
            await trader._nodes.ask("GET", f"/v1/blocks/{min(height, newest)}")  # or it is refused
        status = await self._status(signed.id)
        return (status is None or status.state == "accepted") and trader.endpoints[0] == node

    async def _fill(self, signed: SignedConversion) -> SwapFill | None:
        """What the first order of the conversion gave, and what the last one got."""
        if not (orders := await self._trader.placed_by(signed.id)):
            return None  # the node that has answered is behind
        sold, bought = self._amounts(orders[0])[0], self._amounts(orders[-1])[1]
        time_s = orders[-1].time_ms // 1000
        return SwapFill("outcry", self._trader.address, sold, bought, signed.id, time_s)

    def _amounts(self, order: OrderView) -> tuple[int, int]:
        market, scale = self._trader._known.find(order.market)[1], self._venue.scale
        base, quote = order.traded * market.lot_units, order.quote_volume
        if order.side == "buy":
            return quote * scale(market.quote), (base - order.fee) * scale(market.base)
        return base * scale(market.base), (quote - order.fee) * scale(market.quote)


def _key(part: SwapPart) -> str:
    return f"envelopes/{part.key}"
