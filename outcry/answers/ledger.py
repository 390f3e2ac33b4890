"""An owner's ledger: everything that has changed its holdings, in whole tokens."""

from collections.abc import Iterator
from decimal import Decimal
from typing import Annotated, Final, Literal, Self

import msgspec
from msgspec.structs import replace

from outcry.answers.parameters import GivenHex20, Limit
from outcry.answers.queries import Query
from outcry.answers.texts import ALWAYS, Number, one_of

LedgerCategory = Literal[
    "trade",
    "transfer",
    "internal",
    "payment",
    "income",
    "staking",
    "rebate",
    "fee",
    "futures",
    "futures fee",
    "loan",
    "unrealised",
    "unrecorded",
]
"""How tax programs treat an entry; `outcry.client.ledger.formats` has their words for it."""

_DECIMAL: Final = r"[0-9]{1,80}(\.[0-9]{1,140})?"
_Amount = Annotated[str, msgspec.Meta(pattern=f"^({_DECIMAL})?$"), ALWAYS]
_Text = Annotated[str, ALWAYS]
_Cursor = Annotated[
    str,
    msgspec.Meta(
        pattern="^[0-9]{1,18}-[0-9]{1,18}-[0-9]{1,9}$", description="the `next` of the last page"
    ),
]


class LedgerEntry(msgspec.Struct, frozen=True):
    """One change of an owner's holdings. Amounts are exact decimals, or empty.

    `account` is the number of an account, or a place such as `pool`. If the entry has `received`,
    the fee is taken from that amount; otherwise `sent` includes it.

    The `type` says what happened, and `reference` names the trade, the other account, the
    transaction on the chain, or the position, purchase or swap. In accounts it is `trade`, `private
    trade` (an offer), `deposit`, `withdrawal`, `payment sent`, `payment received`, or `transfer in`
    and `transfer out` between the owner's places. Shares of fees are `fee returned`, `referral
    reward` and `fee income`; bonds are `bond lost` and `bond received`; services are `service fee`
    and `service income`. Staking has `stake bonded`, `stake unbonded`, `stake released`, `stake
    slashed`, `validator reward`, `stake delegated`, `delegation released`, `delegation slashed` and
    `delegation reward`. After the network's end come `emergency exit`, and `refund` for a deposit
    that was not final. An `outside swap` is cancelled out by two transfers, because tokens on the
    chain are not holdings.

    The proven ledger adds `cancellation fee`, and its types begin with `pending` until they are
    final. Futures have `realised profit` and `realised loss` without the `futures fee`, `funding
    received`, `funding paid`, `collateral sale` (a real sale), `debt cancelled`, and `shared loss`
    for a part of another's debt. Outcome markets have `outcome purchase`, which realises nothing,
    `outcome profit` and `outcome loss` against the average cost, `outcome fee` and `outcome opening
    fee`.

    Pools have the internal moves `liquidity added` and `liquidity removed`, and `position result`:
    what came out, less what was paid for it. Their earnings are `liquidity fees`, `liquidity
    reward` and `cover received`, and `pool price move` is a new position's trade of less than a
    lot. Sponsors have `reward funded`, `reward returned`, `cover funded` and `cover returned`;
    tickets of funds have `fund shares bought` and `ticket fee`.

    The marketplace has `shop purchase`, `shop refund`, `shop sale` with the commission as its fee,
    `arbiter fee`, `appeal deposit`, `appeal deposit returned`, and `paid to itself`, which offsets
    a lost bond that went to its own account. The fee of a `cross-chain deposit` or `cross-chain
    withdrawal` is what the solver kept, if the owner's device can tell; an undone swap has no
    entry.

    Public entries about notes are `shielding`, `unshielding`, `carrier fee` (a relayer's earnings),
    `pledge purchase` (of seized collateral) and `liquidation reward`. The owner's device adds
    `private payment sent`, `private payment received`, `private fee`, `shares bought`, `shares
    redeemed`, `shares received`, `borrowed`, `repaid` with its interest, and `collateral seized`.
    """

    time_ms: Number
    type: str
    category: Annotated[str, one_of(LedgerCategory)]
    account: str
    market: _Text = ""
    side: _Text = ""
    price: _Amount = ""
    received: _Amount = ""
    received_token: _Text = ""
    sent: _Amount = ""
    sent_token: _Text = ""
    fee: _Amount = ""
    fee_token: _Text = ""
    reference: _Text = ""

    def changes(self) -> Iterator[tuple[str, Decimal]]:
        """Yield each token's symbol with the signed amount that this entry adds to the holdings."""
        if self.received:
            yield self.received_token, Decimal(self.received)
        if self.sent:
            yield self.sent_token, Decimal(f"-{self.sent}")
        if self.received and self.fee:
            yield self.fee_token, Decimal(f"-{self.fee}")

    def with_change(self, amount: str, token: str) -> Self:
        """Return a copy that has received a signed amount, or has sent it if it is negative."""
        if amount.startswith("-"):
            return replace(self, sent=amount[1:], sent_token=token)
        return replace(self, received=amount, received_token=token)

    def with_fee(self, amount: str, token: str) -> Self:
        """Return a copy with this fee."""
        return replace(self, fee=amount, fee_token=token)


def own_transfer(
    time_ms: int, account: str, amount: str, token: str, reference: str
) -> LedgerEntry:
    """Return one side of a move between an owner's places, with a signed amount."""
    kind = "transfer out" if amount.startswith("-") else "transfer in"
    entry = LedgerEntry(time_ms, kind, "internal", account, reference=reference)
    return entry.with_change(amount, token)


def unrealised_entry(time_ms: int, place: str, amount: str, token: str, item: str) -> LedgerEntry:
    """Return the entry for a signed amount that an owner holds beyond what is booked."""
    entry = LedgerEntry(time_ms, "unrealised", "unrealised", place, reference=item)
    return entry.with_change(amount, token)


class TokenTotal(msgspec.Struct, frozen=True):
    """An owner's holdings of one token, as a signed decimal."""

    token: str
    amount: Annotated[str, msgspec.Meta(pattern=f"^-?{_DECIMAL}$")]


class LedgerPage(msgspec.Struct, frozen=True):
    """A page of an owner's `entries` up to the block at `height`, newest first.

    Only the first page has `unrealised` entries and `totals`. The entries of all pages and the
    unrealised ones sum to the totals, which are the owner's holdings at that height. If
    `complete_from_ms` is not 0, entries before that time may be missing: the node has pruned them,
    has joined later, or ran a release that recorded less. `next` is null on the last page.
    """

    height: Number
    time_ms: Number
    complete_from_ms: Number
    totals: list[TokenTotal]
    unrealised: list[LedgerEntry]
    entries: list[LedgerEntry]
    next: _Cursor | None


class LedgerQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects a page of an owner's ledger by the `address` of any of its accounts."""

    address: GivenHex20
    limit: Limit = 100
    cursor: _Cursor | None = None


LEDGER: Final = Query(
    "/v1/owners/{address}/ledger",
    "Everything that has changed an owner's holdings, newest first",
    LedgerPage,
    LedgerQuery,
)
