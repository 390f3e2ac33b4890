"""The parts of a wallet's money that an emergency exit takes out, and what they share."""

from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any, TypeVar

from outcry.cli.exits.cost import VAULT_GAS, Cost
from outcry.cli.exits.vault import KIT_DEFAULT, amount_text, paid_tokens, pay, send
from outcry.primitives.faults import Fault

if TYPE_CHECKING:
    from outcry.client import Wallet
    from outcry.settlement import Chain, Exits, Payment, TokenDeployment
    from outcry.settlement.pool_exit import PoolExit

T = TypeVar("T")
Row = dict[str, Any]  # "amount", "token" and "from"; for a payment also "tx" and "refused"
Outcomes = dict["Payment", dict[str, Any]]
Send = Callable[[Callable[["Chain"], Awaitable[Outcomes]]], Outcomes]

POOL = "the vault's pool"
REPEAT = "repeat this command"


class Holdings(ABC):
    """One part of a wallet's money. `name` says where it is, as in "3 payments from <name>"."""

    name: str

    def __init__(self, request: "ExitRequest") -> None:
        self._request = request

    @abstractmethod
    def cost(self) -> Cost:
        """Estimate what `take_out` will cost."""

    @abstractmethod
    def take_out(self) -> None:
        """Send all payments that are possible now."""

    @abstractmethod
    def rows(self) -> list[Row]:
        """All payments that are owed, each with what was done about it."""

    @abstractmethod
    def dust(self) -> list[Row]:
        """The payments that are skipped, because they are not worth their gas."""

    @abstractmethod
    def advice(self) -> str:
        """The next step for payments that were not sent."""

    def has_pending_money(self) -> bool:
        """Whether money that is not final yet may come after the `rows`."""
        return False


class VaultHoldings(Holdings):
    """Holdings that the vault pays. While the exchange runs, `command` takes them out."""

    command: str
    _dust: "Sequence[Payment]" = ()

    @abstractmethod
    def payments(self) -> "list[tuple[Payment, dict[str, Any]]]":
        """All that is owed, each with what was done about it."""

    def planned(self) -> "list[Payment]":
        """The transactions that one run sends."""
        return [payment for payment, _ in self.payments()]

    def cost(self) -> Cost:
        return Cost(sum(VAULT_GAS[payment.way] for payment in self.planned()))

    def rows(self) -> list[Row]:
        return [self._row(payment) | outcome for payment, outcome in self.payments()]

    def dust(self) -> list[Row]:
        return list(map(self._row, self._dust))

    def advice(self) -> str:
        return REPEAT if self._request.has_ended else self.command

    def _row(self, payment: "Payment") -> Row:
        token = self._request.token_of(payment)
        amount = amount_text(payment.units, token)
        return {"amount": amount, "token": token.symbol, "from": payment.source}


class PoolHoldings(VaultHoldings):
    """One feature's holdings in the vault's pool, which pays only after the exchange has ended."""

    def prepare(self) -> None:
        """Send what has to reach the stopped vault before any holdings are taken out."""
        return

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
    """A wallet's emergency exit: the command's options, and what was found so far.

    has_ended    the exchange is stopped, or this run is about to stop it
    failures     the first error of each part, by its name
    connections  what has to be closed after the run
    """

    exits: "Exits"
    rpc: str
    wallet: "Wallet"
    recipient: bytes
    keys: Path | None
    kit: Path = KIT_DEFAULT
    repay: Sequence[str] = ()
    takes_dust: bool = True
    may_force: bool = False
    has_ended: bool = False
    pool: "PoolExit | None" = None
    holdings: list[PoolHoldings] = field(default_factory=list)
    failures: dict[str, Fault] = field(default_factory=dict)
    connections: ExitStack = field(default_factory=ExitStack)

    @contextmanager
    def attempt(self, name: str) -> Iterator[None]:
        """Record an error of this part instead of raising it, so that the other parts go on."""
        from outcry.cli.faults import PathUnusable

        try:
            yield
        except Fault as fault:
            self.fail(name, fault)
        except OSError as error:
            self.fail(name, PathUnusable(error))

    def fail(self, name: str, fault: Fault) -> None:
        """Record an error of a part."""
        if "insufficient funds" in fault.sentence.lower():  # usual for one who was only paid
            fault.advice = (
                f"send coins for gas to {self.wallet.address}, or, once the exchange is "
                "stopped, let somebody else pay for it: outcry exit-offer"
            )
        self.failures.setdefault(name, fault)

    def raise_failure(self) -> None:
        """Raise the first error that was recorded, if there is one."""
        if self.failures:
            raise next(iter(self.failures.values()))

    def send(self, work: "Callable[[Chain], Awaitable[T]]") -> T:
        """Run `work` with the chain on which the wallet pays for gas."""
        return send(self.exits, self.rpc, self.wallet, work)

    def pay(self, name: str, payments: "Sequence[Payment]") -> Outcomes:
        """Send the payments of a part, and record their errors."""
        work = partial(pay, payments=payments, on_fault=partial(self.fail, name))
        return self.send(work) if payments else {}

    def token_of(self, payment: "Payment") -> "TokenDeployment":
        """The token or the shares that a payment is in."""
        last = self.pool.last if self.pool else None
        known = paid_tokens(self.exits, last, ()).get(payment.token)
        return known or self.exits.tokens([payment.token])[payment.token]

    def skips(self, payment: "Payment") -> bool:
        """Whether a payment is left out as dust."""
        from outcry.settlement.exits import is_dust

        return is_dust(payment.units, self.token_of(payment).decimals) and not self.takes_dust
