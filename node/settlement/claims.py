"""Claims on the chain: withdrawals to an account, and those that its owner gave to others.

    claims = await claims_of(index, anchor.schedule, exchange, address, Page(limit=50))

Anybody can withdraw to anybody. So the index finds an owner's own withdrawals, and those that are
not dust, without reading the dust. Only the chain knows whether a withdrawal is paid.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from itertools import groupby
from operator import attrgetter
from typing import NamedTuple, Protocol

from msgspec.structs import replace

from outcry.answers.settlement import Claims, ClaimView, WithdrawalState
from outcry.exchange import Exchange
from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.withdrawals import ROLLUP_WITHDRAWALS_MAX, dust_units
from outcry.node.reading import read
from outcry.primitives.evm.anchors import withdrawal_leaf
from outcry.primitives.evm.keccak_tree import KeccakTree
from outcry.storage import Index, WithdrawalRow

WITHDRAWALS_ITEMS_MAX = 200  # of a page, or of each list of an overview
LOOKED_AT_ITEMS_MAX = 1_000  # the newest of each kind, of which an overview is chosen
NEWEST_OWN_ITEMS = 64  # an overview has these, paid or not: programs wait for them


class Outlook(NamedTuple):
    """Whether a withdrawal fits the vault's allowance, and when its rollup block will be final."""

    fits_allowance: bool = False
    final_ms: int | None = None


class Payments(Protocol):
    """Says which withdrawals the vault can pay, and has paid; see `PayoutSchedule`."""

    @property
    def committed(self) -> int: ...

    @property
    def payable(self) -> int: ...

    async def claimed(self, numbers: Collection[int]) -> dict[int, int]: ...

    async def outlook(self, row: WithdrawalRow) -> Outlook: ...


@dataclass(frozen=True)
class Page:
    """The newest `limit` withdrawals below the cursor `before`, with `dust` or without."""

    limit: int = WITHDRAWALS_ITEMS_MAX
    before: int | None = None
    dust: bool = True


async def claims_of(
    index: Index, vault: Payments | None, exchange: Exchange, address: bytes, page: Page | None
) -> Claims:
    """A page of an account's withdrawals, or else an overview; newest first, with proofs.

    Errors: those of `settlement.Chain`.
    """
    later = exchange.context.later_tokens
    listing = _Listing(index, vault, _dust_by_token(exchange.context), address)
    found = await (listing.overview() if page is None else listing.page(page))
    return Claims(
        [item for item in found.withdrawals if item.token not in later],
        [item for item in found.given if item.token not in later],
        found.next,
        [item for item in found.withdrawals if item.token in later],
        [item for item in found.given if item.token in later],
    )


def _dust_by_token(context: ExchangeContext) -> list[int]:
    """A later token has no void bond; its size amount stands for one."""
    tokens = context.tokens | {
        number: replace(context.tokens[number], void_bond_units=one.size_units)
        for number, one in context.later_tokens.items()
    }
    return [dust_units(tokens[one]) if one in tokens else 1 for one in range(len(context.supply))]


class _Listing:
    """The making of one answer."""

    def __init__(
        self, index: Index, vault: Payments | None, dust: Sequence[int], address: bytes
    ) -> None:
        self._index = index
        self._vault = vault
        self._dust = dust
        self._address = address
        self._committed, self._payable = (vault.committed, vault.payable) if vault else (0, 0)
        self._claimed: dict[int, int] = {}
        self._requested: set[WithdrawalRow] = set()  # by the owner

    async def page(self, page: Page) -> Claims:
        index, before = self._index, None
        if page.before is not None:
            before = divmod(page.before, ROLLUP_WITHDRAWALS_MAX)
        arguments = self._address, page.limit + 1, before
        own = await read(index.own_withdrawals, *arguments)
        given = await read(index.given_withdrawals, *arguments)
        if page.dust:
            others = await read(index.withdrawals, *arguments)
        else:
            others = await read(index.withdrawals_above, self._dust, *arguments)
        self._requested = {*own, *given}
        found = sorted({*self._requested, *others}, reverse=True)
        rows = found[: page.limit]
        await self._ask_chain(rows)
        return await self._answer(rows, _cursor(rows[-1]) if len(found) > len(rows) else None)

    async def overview(self) -> Claims:
        """Those that matter most, for programs that know no cursor. If that leaves any out, the
        cursor begins at the newest."""
        index, arguments = self._index, (self._address, LOOKED_AT_ITEMS_MAX)
        own = await read(index.own_withdrawals, *arguments)
        given = await read(index.given_withdrawals, *arguments)
        large = await read(index.withdrawals_above, self._dust, *arguments)
        newest = await read(index.withdrawals, self._address, WITHDRAWALS_ITEMS_MAX + 1)
        self._requested, awaited = {*own, *given}, set(own[:NEWEST_OWN_ITEMS])
        received, given = {*own, *large, *newest}, given[: WITHDRAWALS_ITEMS_MAX + 1]
        found = [*received, *given]
        await self._ask_chain(found)

        def rank(row: WithdrawalRow) -> tuple[int, ...]:
            if self._is_paid(row):
                return row in awaited, not self._is_dust(row), False, _cursor(row)
            worth = row.units // self._dust[row.token]
            return row in awaited, not self._is_dust(row), True, row in self._requested, worth

        chosen = sorted(received, key=lambda row: (rank(row), row), reverse=True)
        rows = [*chosen[:WITHDRAWALS_ITEMS_MAX], *given[:WITHDRAWALS_ITEMS_MAX]]
        following = _cursor(max(found)) + 1 if len(found) > len(rows) else None
        return await self._answer(sorted(rows, reverse=True), following)

    async def _ask_chain(self, rows: Iterable[WithdrawalRow]) -> None:
        numbers = {row.rollup for row in rows if row.rollup <= max(self._payable, self._committed)}
        if self._vault is not None and numbers:
            self._claimed = await self._vault.claimed(numbers)

    def _is_dust(self, row: WithdrawalRow) -> bool:
        return row.units <= self._dust[row.token] and row not in self._requested

    def _is_paid(self, row: WithdrawalRow) -> bool:
        return bool(self._claimed.get(row.rollup, 0) >> row.leaf & 1)

    async def _outlook(self, row: WithdrawalRow) -> Outlook:
        if self._vault and self._payable < row.rollup <= self._committed and not self._is_paid(row):
            return await self._vault.outlook(row)
        return Outlook()

    def _state(self, row: WithdrawalRow, outlook: Outlook) -> WithdrawalState:
        if self._is_paid(row):
            return "paid"
        if row.rollup <= self._payable or outlook.fits_allowance:
            return "payable"
        return "committed" if row.rollup <= self._committed else "signed"

    async def _answer(self, rows: list[WithdrawalRow], following: int | None) -> Claims:
        claims = Claims([], [], following)
        for row, siblings in zip(rows, await read(_proofs, self._index, rows), strict=True):
            proof = ["0x" + item.hex() for item in siblings]
            fields = row.rollup, row.leaf, "0x" + row.account.hex(), row.token, row.units, row.fee
            outlook = await self._outlook(row)
            state = self._state(row, outlook)
            view = ClaimView(*fields, proof, state, self._is_dust(row), outlook.final_ms)
            (claims.withdrawals if row.account == self._address else claims.given).append(view)
        return claims


def _cursor(row: WithdrawalRow) -> int:
    """The same on every node."""
    return int(row.rollup * ROLLUP_WITHDRAWALS_MAX + row.leaf)


def _proofs(index: Index, rows: list[WithdrawalRow]) -> list[list[bytes]]:
    """The siblings of each; `rows` are sorted by their rollup block."""
    found = []
    for number, mine in groupby(rows, key=attrgetter("rollup")):
        tree, leaves = KeccakTree(), index.rollup_withdrawals(number, ROLLUP_WITHDRAWALS_MAX)
        tree.update({row.leaf: withdrawal_leaf(*row) for row in leaves})
        found += [tree.proof(row.leaf) for row in mine]
    return found
