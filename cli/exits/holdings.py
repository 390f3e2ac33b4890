"""The holdings of a wallet in the vault's pool, which an emergency exit takes out."""

from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

from outcry.cli.exits.vault import KIT_DEFAULT
from outcry.cli.extensions import exit_holdings

if TYPE_CHECKING:
    from outcry.client import Wallet
    from outcry.settlement import Chain, Exits, Payment
    from outcry.settlement.pool_exit import LastPool, PoolExit

Outcomes = dict["Payment", dict[str, Any]]
Send = Callable[[Callable[["Chain"], Awaitable[Outcomes]]], Outcomes]


class Holdings(ABC):
    """One feature's part of what the vault owes to a wallet."""

    @abstractmethod
    def payments(self) -> "list[tuple[Payment, dict[str, Any]]]":
        """All that is owed, each with what was done about it."""

    def prepare(self, _send: Send, /) -> None:
        """Send what has to reach the stopped vault before any holdings are taken out."""
        return

    @abstractmethod
    def take_out(self, send: Send) -> None:
        """Send the payments to the stopped vault."""

    @abstractmethod
    def offered(self, ppm: int, /) -> "list[Payment]":
        """The payments that anybody may send, for at most this part of each."""

    def for_programs(self) -> dict[str, Any]:
        """Further fields for `--json`."""
        return {}

    def for_people(self) -> Iterable[str]:
        """Further lines below the table of payments."""
        return ()


@dataclass
class ExitRequest:
    """A wallet's emergency exit: the command's options, and the `pool` and `holdings` found."""

    exits: "Exits"
    wallet: "Wallet"
    recipient: bytes
    keys: Path | None
    kit: Path = KIT_DEFAULT
    repay: Sequence[str] = ()
    pool: "PoolExit | None" = None
    holdings: list[Holdings] = field(default_factory=list)

    def find_holdings(self, saved: "LastPool | None" = None) -> None:
        """Search what was read of the chain, or a `saved` log. Each feature sees the holdings of
        those before it. Errors: those of `PoolExit` and of the features."""
        from outcry.settlement.pool_exit import LastPool, PoolExit

        if last := saved or LastPool.of(self.exits.balances):
            self.pool = PoolExit(self.exits, last)
            if saved is not None:
                self.pool.check_current()
        if self.pool or self.repay:  # else no prover has to be loaded
            for find in exit_holdings:
                self.holdings.extend(find(self))
