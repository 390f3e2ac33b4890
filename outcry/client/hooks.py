"""What the SDK asks of all features. A namespace overrides the hooks that concern it."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from outcry.answers.ledger import LedgerEntry
    from outcry.client.amounts import Grid
    from outcry.client.envelopes.refusals import Removable
    from outcry.client.holdings.device import DevicePart
    from outcry.client.ledger.parts import LedgerOwner, LedgerPart
    from outcry.client.wallet import Wallet
    from outcry.exchange.types.actions import Action


@dataclass(frozen=True)
class Staying:
    """Money that a move does not take along, and the `commands` that make notes of it."""

    what: str
    commands: list[str]


class Hooks:
    """The answers of a feature that has nothing to add."""

    async def _explain(self, _action: Action, _code: str, /) -> tuple[str, str] | None:
        """Why an action was rejected, and the next step; None if the feature has nothing to add."""
        return None

    async def _removable(self, _token: int, /) -> Removable | None:
        """The account's tokens in this feature that can become free at once, if there are any."""
        return None

    async def _ledger_part(self, _owner: LedgerOwner, /) -> LedgerPart | None:
        """What the device adds to an owner's ledger for this feature, if anything."""
        return None

    async def _earlier_entries(self, _owner: LedgerOwner, /) -> list[LedgerEntry]:
        """Public ledger entries from other sources, for the time before a node's postings."""
        return []

    async def _trigger_price(self, _grid: Grid, /) -> int | None:
        """The price in ticks that conditional orders watch, if the market is this feature's."""
        return None

    def _holdings(self) -> list[DevicePart]:
        """The parts of an owner's holdings in this feature that no node can list."""
        return []

    async def _bond_witnesses(self, _account: bytes, /) -> set[str]:
        """The nodes that say that this feature holds money which covers the bond for a seal."""
        return set()

    async def _staying(self, _wallet: Wallet, /) -> list[Staying]:
        """A wallet's money in this feature that a move to the successor leaves behind."""
        return []
