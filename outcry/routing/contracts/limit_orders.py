"""Limit orders on the chain: a maker signs one, and any taker can fill it.

    order = await LimitOrders(routing).sign(1, "WETH", 3_100, "USDC", valid_s=3_600)
    await LimitOrders(takers_routing).fill(SignedOrder.from_json(order.to_json()), "0.25")

Both sides use their main address.

Signing and filling are refused at a price that loses more than `impact_percent_max` against the
pools. Fills are rounded in the maker's favour.
"""

import secrets
from fractions import Fraction
from typing import Annotated, Any, Self

import msgspec
from msgspec import Meta

from outcry.client.amounts import Amount
from outcry.client.evm.chain import COIN
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.liquidity.arithmetic import ceil_div
from outcry.routing.chain import ContractCall, EvmBlock, from_hex, to_hex
from outcry.routing.contracts.allowances import approvals
from outcry.routing.contracts.deployment import SharedContract
from outcry.routing.contracts.faults import InvalidLimitOrder
from outcry.routing.contracts.simulation import balance_changes
from outcry.routing.execution.finality import TransactionOutcome
from outcry.routing.execution.on_chain import VALID_S
from outcry.routing.execution.outbox import PATIENCE_S, Draft
from outcry.routing.faults import BalanceTooLow, LimitExceeded
from outcry.routing.session import Routing
from outcry.routing.tokens import ChainToken

VALID_S_MAX = 365 * 86_400  # of an order; longer is refused
UNITS_MAX = 2**128 - 1  # of each side; more is refused, because the contract multiplies them

_DOMAIN = {"name": "string", "chainId": "uint256", "verifyingContract": "address"}
_FIELDS = dict.fromkeys(("maker", "sell", "buy"), "address")
_FIELDS |= dict.fromkeys(("sold", "bought", "expiry", "salt"), "uint256")
_ORDER = f"({','.join(_FIELDS.values())})"
_RECORDS = "limit-orders"

_Address = Annotated[str, Meta(pattern=r"^0x[0-9a-fA-F]{40}\Z")]


class SignedOrder(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """An offer of `sold` units for `bought` units until `expiry`, in seconds since 1970."""

    maker: _Address
    sell: _Address
    buy: _Address
    sold: int
    bought: int
    expiry: int
    salt: int
    signature: Annotated[str, Meta(pattern=r"^0x[0-9a-fA-F]{130}\Z")]

    def __post_init__(self) -> None:
        if not all(0 < n <= UNITS_MAX for n in (self.sold, self.bought, self.expiry, self.salt)):
            raise InvalidLimitOrder("an order has a number out of range; give 1 to 2^128 - 1 units")

    @classmethod
    def from_json(cls, text: str | bytes) -> Self:
        """Read an order that `to_json` has written. Errors: `InvalidLimitOrder`."""
        try:
            return msgspec.json.decode(text, type=cls)
        except UNDECODABLE:
            raise InvalidLimitOrder(
                "this is not a signed order; ask its maker for it again"
            ) from None

    def to_json(self) -> str:
        """The order as a taker needs it."""
        return msgspec.json.encode(self).decode()

    @property
    def terms(self) -> tuple[Any, ...]:
        """The values that are signed."""
        addresses = map(from_hex, (self.maker, self.sell, self.buy))
        return *addresses, self.sold, self.bought, self.expiry, self.salt


class LimitOrders(SharedContract):
    """The signed orders of a wallet. Errors of all methods: those of `verify` and of `Outbox`."""

    def __init__(self, routing: Routing) -> None:
        super().__init__(routing.chain, "LimitOrders", routing.settings.limit_orders)
        self._routing, self._records, self._signer = routing, routing.records, routing.wallets.main

    async def sign(
        self, sold: Amount, sell: str, bought: Amount, buy: str, *, valid_s: int = 86_400
    ) -> SignedOrder:
        """Offer `sold` of one token for `bought` of another, and approve that much.

        Errors: `InvalidLimitOrder`, `BalanceTooLow`, `LimitExceeded`, `SwapsPaused`.
        """
        if type(valid_s) is not int or not 0 < valid_s <= VALID_S_MAX:
            raise InvalidLimitOrder(f"no order lasts that long; give 1 to {VALID_S_MAX} seconds")
        given, wanted = map(self._routing.tokens.find, (sell, buy))
        await self._head()
        order = SignedOrder(
            maker=to_hex(self._signer.address),
            sell=to_hex(given.address),
            buy=to_hex(wanted.address),
            sold=given.units(sold),
            bought=wanted.units(bought),
            expiry=int(self._chain.now_s()) + valid_s,
            salt=1 + secrets.randbelow(UNITS_MAX),
            signature="",
        )
        async with self._records.lock(_RECORDS, PATIENCE_S):
            await self._check(given, order.sold, wanted, order.bought)
            await self._approve(await self._approvals(given, order.sold))
            signature = await self._signer.sign_typed(self._typed(order))
            order = msgspec.structs.replace(order, signature=to_hex(signature))
            self._records.put(f"{_RECORDS}/{order.salt:x}", order)
        return order

    async def fill(
        self, order: SignedOrder, amount: Amount, *, fill_id: str = ""
    ) -> TransactionOutcome:
        """Take `amount` of what an order sells. Calls with one `fill_id` fill it only once.

        Errors: those of `sign`; `Reverted` with the contract's reason, before anything is sent.
        """
        wanted, given = (self._routing.tokens.at(from_hex(at)) for at in (order.sell, order.buy))
        units, signature = wanted.units(amount), from_hex(order.signature)
        cost = ceil_div(units * order.bought, order.sold)
        key = _key(fill_id and f"{order.signature}{fill_id}")

        def draft() -> Draft:
            expires_s = int(self._chain.now_s()) + VALID_S
            values = order.terms, signature[64], signature[:32], signature[32:64], units, expires_s
            data = calldata(f"fill({_ORDER},uint8,bytes32,bytes32,uint256,uint256)", *values)
            return Draft(ContractCall(self.address, data), expires_s)

        async with self._records.lock(_RECORDS, PATIENCE_S):
            if self._routing.outbox.find(key) is None:
                await self._check(given, cost, wanted, units)
                calls, taker = await self._approvals(given, cost), self._signer.address
                head = await self._head()
                await balance_changes(self._chain, head, taker, [*calls, draft().call], [])
                await self._approve(calls)
            return await self._routing.outbox.call(key, self._signer, draft())

    async def cancel(self, order: SignedOrder) -> TransactionOutcome:
        """End an order by a transaction, also during a pause. Errors: `Reverted` for another's."""
        await self._head()
        return await self._send(
            ContractCall(self.address, calldata(f"cancel({_ORDER})", order.terms))
        )

    async def remaining(self, order: SignedOrder) -> int:
        """The units that it still offers at the newest block, whether its maker has them or not."""
        question = self.address, f"remaining({_ORDER})", "uint256", order.terms
        return int((await self._chain.read(await self._head(), *question))[0])

    async def open(self) -> dict[SignedOrder, int]:
        """The orders that this wallet has signed here, with the units that they still offer."""
        keys = (f"{_RECORDS}/{name}" for name in self._records.names(_RECORDS))
        return {
            order: left
            for key in keys
            if (order := self._records.get(key, SignedOrder))
            and order.expiry >= self._chain.now_s()
            and (left := await self.remaining(order))
        }

    async def _check(self, sell: ChainToken, sold: int, buy: ChainToken, bought: int) -> None:
        """Hold this wallet's side of a trade to the controls of swaps."""
        if sell == buy or COIN in (sell.address, buy.address):
            raise InvalidLimitOrder("an order trades two ERC-20 tokens; name two, and not the coin")
        routing, head = self._routing, await self._head()
        routing.controls.check_pause()
        routing.controls.check_tokens(sell, buy)
        await routing.tokens.verify(self._chain, head, sell, buy)
        if (held := await self._chain.balance(head, sell.address, self._signer.address)) < sold:
            raise BalanceTooLow(f"the wallet has {sell.text(held)}, and needs {sell.text(sold)}")
        if await routing.needs_approvals(sell, sold):
            raise LimitExceeded(f"{sell.text(sold)} need the Safe's approvals; swap, or trade less")
        most, price = routing.settings.limits.impact_percent_max, await routing.price(sell, buy)
        if price and bought < sold * Fraction(price * (1 - most / 100)):
            raise LimitExceeded(
                f"{buy.text(bought)} for {sell.text(sold)} is further below the pools' price than "
                f"limits.impact_percent_max, which is {most:g}"
            )

    async def _approvals(self, token: ChainToken, units: int) -> list[ContractCall]:
        """The calls that allow `units` beside what the open orders need."""
        offers = await self.open()
        units += sum(offers[order] for order in offers if from_hex(order.sell) == token.address)
        head, owner = await self._head(), self._signer.address
        return await approvals(self._chain, head, token.address, owner, self.address, units)

    async def _approve(self, calls: list[ContractCall]) -> None:
        for call in calls:
            await self._send(call)
        self._routing.controls.check_pause()  # approvals can take minutes

    async def _send(self, call: ContractCall) -> TransactionOutcome:
        return await self._routing.outbox.call(_key(), self._signer, Draft(call))

    async def _head(self) -> EvmBlock:
        await self.verify(head := await self._chain.head())
        return head

    def _typed(self, order: SignedOrder) -> dict[str, Any]:
        domain = "Outcry limit orders", self._chain.chain_id, to_hex(self.address)
        return {
            "types": {
                struct: [{"name": name, "type": kind} for name, kind in fields.items()]
                for struct, fields in (("EIP712Domain", _DOMAIN), ("Order", _FIELDS))
            },
            "primaryType": "Order",
            "domain": dict(zip(_DOMAIN, domain, strict=True)),
            "message": {name: getattr(order, name) for name in _FIELDS},
        }


def _key(name: str = "") -> str:
    """The outbox's key for a named transaction, or a new one."""
    return f"{_RECORDS}/{keccak(name.encode() or secrets.token_bytes()).hex()}"
