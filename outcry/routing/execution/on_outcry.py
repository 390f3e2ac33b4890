"""Trades a part on Outcry: one conversion, whose envelope is stored before it is sent.

An envelope has no deadline in seconds. If it must not trade any more, one without an effect takes
its nonce. A part that has failed is traded again, so one node's word for that is not enough.
Later slices make up for what a part has not traded, so proofs also bound the amounts of its fill.
"""

from contextlib import suppress
from http import HTTPStatus

import msgspec
import trio
from msgspec.structs import replace

from outcry.client.envelopes.intents import Intent, read_envelope
from outcry.client.envelopes.proofs import ProvenAccount
from outcry.client.envelopes.submission import EXECUTED, LIFETIME_BLOCKS
from outcry.client.faults import ClientFault, OutcomeUnknown, RefusedByNode
from outcry.client.store import RecordStore
from outcry.client.transport.http import BUSY
from outcry.client.views import EnvelopeView, OrderView
from outcry.exchange.envelope import Scope, envelope_id, sign_envelope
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

_CONTRADICTED = "one node says that it has failed, but the account's balances have changed"


class SignedConversion(msgspec.Struct, frozen=True):
    """An envelope that may have been sent. `signer` is its network, account and trading key.

    A node may have kept earlier signatures with its `nonce`, so `last_valid` is the highest of all.
    `held` are the token that it sells, and the account's proven units of that before; `owned` are
    those of the token that it buys. It `is_given_up` if nobody could tell whether it has traded.
    """

    signer: tuple[bytes, bytes, bytes]
    wire: bytes
    nonce: int
    last_valid: int
    held: tuple[int, int] | None = None
    is_given_up: bool = False
    owned: tuple[int, int] | None = None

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
        signed = self._records.get(_key(part), SignedConversion)
        return signed is not None and not signed.is_given_up

    async def trade(self, context: PartContext) -> SwapFill:
        """See `PartExecutor`."""
        while (signed := self._records.get(_key(context.part), SignedConversion)) is None:
            await self._send(context)
        name = f"envelope {to_hex(signed.id)}"
        if signed.signer != self._signer:
            raise TradePending(
                f"{name} is of another network, account or key; resume the swap with those"
            )
        if signed.is_given_up:
            raise OutcomeUnknown(signed.id, _CONTRADICTED)
        reason, pause_s = "no block has it yet", POLL_S_MIN
        with trio.move_on_after(PATIENCE_S):
            while True:
                try:
                    if fill := await self._outcome(signed, context):
                        return fill
                except TradeFailed:
                    raise
                except ClientFault as fault:
                    if not self.has_signed(context.part):
                        raise
                    reason = fault.told()[0]
                context.notify(f"{name}: {reason}")
                await trio.sleep(pause_s)
                pause_s = min(2 * pause_s, POLL_S_MAX)
        raise TradePending(f"{name} is still open: {reason}")

    async def _send(self, context: PartContext) -> None:
        """Sign and send the conversion. Its record stays, unless the key cannot trade.

        A node can pass on what it refuses, so after any other refusal the nonce has to be taken.
        """

        def store(wire: bytes) -> None:
            context.check()
            signed = [read_envelope(one) for one in (wire, *intent.wires.values())]
            last_valid = max(one.last_valid for one in signed)
            record = SignedConversion(self._signer, wire, signed[0].nonce, last_valid, held)
            record = replace(record, owned=(bought, before.units(bought)))
            self._records.put(key, record)

        context.check()
        trader, key = self._trader, _key(context.part)
        before = await trader._proofs.existing(trader.address)  # it waits, so before the route
        owner = await trader._proofs.existing(before.owner) if before.subaccount else before
        action = await self._conversion(context.part.order)
        bought = self._venue.number(context.part.order.buy)
        held = action.token, before.units(action.token)
        intent = Intent(trader._submitter, [action], LIFETIME_BLOCKS, on_signed=store)
        try:
            sent = await trader._submit_intent(intent)
        except ClientFault as fault:
            known = owner.key(self._signer[2])
            can_trade = known is not None and bool(known.scope & Scope.TRADE)
            if isinstance(fault, RefusedByNode) and fault.code not in BUSY and not can_trade:
                self._records.remove(key)
            if not self.has_signed(context.part):
                raise
        else:
            if sent.receipt is None:  # it may be an earlier signature that a node has taken
                signed = self._records.get(key, SignedConversion)
                assert signed is not None, "it was stored"
                self._records.put(key, replace(signed, wire=intent.wires[sent.id]))

    async def _is_unspent(
        self, signed: SignedConversion, part: SwapPart, height: int | None
    ) -> bool:
        """Whether proofs show that a conversion has sold nothing, and never will.

        A node says that it had its turn at `height`, if at all. If its nonce is used, and the
        signed history shows no rejection, only the balances can tell.
        Errors: `OutcomeUnknown`, and the part is given up, if they have changed as by a trade.
        """
        proofs, address = self._trader._proofs, self._trader.address
        if height and (await proofs.rejections(signed.id, height)).cover(1):
            return True
        await proofs.existing(self._trader.genesis.exchange.fee_account)  # no later proof is older
        owner = await proofs.owner_of(address)
        if not owner.has_used(self._signer[2], signed.nonce):
            if owner.height <= signed.last_valid:
                return False
            if owner.key(self._signer[2]) is not None:  # else its nonces are forgotten
                return True
        account = owner if owner.address == address else await proofs.existing(address)
        has_bought = signed.owned is not None and self._change(account, *signed.owned) > 0
        if signed.held and self._change(account, *signed.held) >= 0 and not has_bought:
            return True
        self._records.put(_key(part), replace(signed, is_given_up=True))
        raise OutcomeUnknown(signed.id, _CONTRADICTED)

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
        return replace(quote.action, give=give, get=get)

    async def _outcome(self, signed: SignedConversion, context: PartContext) -> SwapFill | None:
        """The fill, or None while there may yet be one. Errors: `TradeFailed`."""
        status = await self._status(signed.id)
        if status is not None and status.state in EXECUTED and not status.rejections:
            return await self._fill(signed, context.part.order)
        if status is not None and status.state in {*EXECUTED, "rejected"}:
            failure = f"was rejected: {status.message}"
        elif status is not None and (await self._trader.status()).height <= signed.last_valid:
            return None
        elif (node := await self._offer(signed, context)) and await self._is_absent(signed, node):
            failure = "has expired, or another one has taken its nonce"
        else:
            return None
        views = await self._trader._submitter.delivery.views(signed.id)
        if any(view.state in EXECUTED and not view.rejections for view in views):
            return None
        if not await self._is_unspent(signed, context.part, status.height if status else None):
            return None
        raise TradeFailed(f"envelope {to_hex(signed.id)} {failure}")

    async def _status(self, identity: bytes) -> EnvelopeView | None:
        try:
            return await self._trader.envelope(identity)
        except RefusedByNode as fault:
            if fault.status != HTTPStatus.NOT_FOUND:
                raise
            return None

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

    async def _fill(self, signed: SignedConversion, order: SwapOrder) -> SwapFill | None:
        """What the first order of the conversion gave, and what the last one got.

        It is no better than the change of the proven balances, and no worse than the order.
        """
        if not (orders := await self._trader.placed_by(signed.id)):
            return None  # the node that has answered is behind
        proofs, address = self._trader._proofs, self._trader.address
        owner = await proofs.owner_of(address)
        if not owner.has_used(self._signer[2], signed.nonce):
            return None
        after = owner if owner.address == address else await proofs.existing(address)
        sold, bought = self._amounts(orders[0])[0], self._amounts(orders[-1])[1]
        if signed.held and signed.owned:
            lost, gained = -self._change(after, *signed.held), self._change(after, *signed.owned)
            sold, bought = max(sold, lost), min(bought, gained)
        sold, bought = min(sold, order.sold_max), max(bought, order.bought_min)
        time_s = orders[-1].time_ms // 1000
        return SwapFill("outcry", self._trader.address, sold, bought, signed.id, time_s)

    def _change(self, account: ProvenAccount, token: int, before: int) -> int:
        return (account.units(token) - before) * self._venue.scale(token)

    def _amounts(self, order: OrderView) -> tuple[int, int]:
        market, scale = self._trader._known.find(order.market)[1], self._venue.scale
        base, quote = order.traded * market.lot_units, order.quote_volume
        if order.side == "buy":
            return quote * scale(market.quote), (base - order.fee) * scale(market.base)
        return base * scale(market.base), (quote - order.fee) * scale(market.quote)


def _key(part: SwapPart) -> str:
    return f"envelopes/{part.key}"
