"""What admission needs of the exchange's state, in the exchange's process or in another one.

Envelopes that validators push never wait for execution, because votes need them: only the owner and
the sequence of their account are looked up, and another process has a copy of those. What a client
sends is checked against the state where it arrives, and the results travel with it.
"""

from collections.abc import Awaitable, Callable, Iterable, Iterator, Sequence
from typing import Protocol, Self

import trio

from outcry.exchange import Admitted, Exchange, Refused, SealedEnvelope, claimed
from outcry.exchange.money.void_bonds import VoidBonds, check_covered
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX
from outcry.exchange.work.pacing import Pace, is_paced
from outcry.exchange.work.scheduler import check_under_way
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.faults import RemoteFault

UPDATE_ACCOUNTS_MAX = 4_096  # in one update of a copy; more take several, with votes in between
TURN_ITEMS_MAX = 1_024  # envelopes and their actions that are checked before other tasks run
NOBODY = b""  # owns all accounts that do not exist: they cost nothing to make up

AccountFacts = tuple[bytes, int]
"""The main account of an account's owner, and the sequence of its newest authorization."""

_UNKNOWN: AccountFacts = NOBODY, -1


class Checks(Protocol):
    """Whether the exchange would take an envelope now; see `Exchange`, which satisfies this."""

    def check(self, verdict: Admitted, height: int, under_way: int = 0, /) -> None: ...
    def check_registering(self, verdict: Admitted, height: int, /) -> None: ...
    def pace(self, address: bytes, /) -> Pace | None: ...


class AdmissionState(Protocol):
    """The exchange's state as admission sees it."""

    @property
    def height(self) -> int: ...

    def account(self, address: bytes) -> AccountFacts:
        """The facts of an account; one that does not exist belongs to `NOBODY`."""

    async def checks(self, wires: Sequence[bytes], /) -> Checks:
        """The checks for these envelopes; may wait for execution."""


class LocalState:
    """The `AdmissionState` of an exchange in this process."""

    def __init__(self, exchange: Exchange) -> None:
        self._exchange = exchange

    @property
    def height(self) -> int:
        return self._exchange.height

    def account(self, address: bytes) -> AccountFacts:
        account = self._exchange.accounts.get(address)
        return _UNKNOWN if account is None else (account.owner.address, account.sequence)

    async def checks(self, _wires: Sequence[bytes]) -> Checks:
        return self._exchange


class CopiedState:
    """The `AdmissionState` of an exchange in another process, which `ask` asks for checks."""

    def __init__(self, ask: Callable[[Sequence[bytes]], Awaitable[Checks]]) -> None:
        self._ask = ask
        self.height = 0
        self._accounts: dict[bytes, AccountFacts] = {}

    def account(self, address: bytes) -> AccountFacts:
        return self._accounts.get(address, _UNKNOWN)

    async def checks(self, wires: Sequence[bytes]) -> Checks:
        return await self._ask(wires)

    def update(self, height: int, accounts: dict[bytes, AccountFacts]) -> None:
        """Take one of `StateUpdates.after`."""
        self.height = height
        self._accounts.update(accounts)


class StateUpdates:
    """Finds the updates that keep a `CopiedState` in step with an exchange."""

    def __init__(self, exchange: Exchange) -> None:
        self._exchange = exchange
        self._copied = 0

    def after(self, batch: Iterable[Admitted | Refused]) -> Iterator[dict[bytes, AccountFacts]]:
        """The facts of new accounts and of an executed batch's senders, in at least one part."""
        accounts = self._exchange.accounts
        senders = {
            verdict.transaction.account for verdict in batch if isinstance(verdict, Admitted)
        }
        changed = [*accounts.by_index[self._copied :], *filter(None, map(accounts.get, senders))]
        self._copied = len(accounts)
        for start in range(0, len(changed) or 1, UPDATE_ACCOUNTS_MAX):
            part = changed[start : start + UPDATE_ACCOUNTS_MAX]
            yield {item.address: (item.owner.address, item.sequence) for item in part}


class Prechecked:
    """The `Checks` of some envelopes, made before anybody has verified their signatures."""

    def __init__(self) -> None:
        self._faults: dict[bytes, RemoteFault] = {}
        self._bonds: dict[bytes, int | None] = {}  # by account
        self._sealed_max: dict[bytes, int | None] = {}
        self._paces: dict[bytes, Pace | None] = {}

    @classmethod
    async def of(cls, exchange: Exchange, domain: Domain, wires: Iterable[bytes]) -> Self:
        """Check envelopes in short turns: anybody may have sent them, and blocks must go on."""
        checks, items = cls(), 0
        for wire in wires:
            if items >= TURN_ITEMS_MAX:
                items = 0
                await trio.lowlevel.checkpoint()
            try:
                claim = claimed(wire, domain)
            except RemoteFault:  # screening finds the same
                items += ACTIONS_ITEMS_MAX
            else:
                items += 1 + len(claim.actions)
                checks._add(exchange, claim)
        return checks

    def _add(self, exchange: Exchange, claim: Admitted) -> None:
        address = claim.transaction.account
        try:
            if any(action.is_slow for action in claim.actions):
                exchange.check_registering(claim, exchange.height + 1)
            else:
                exchange.check(claim, exchange.height + 1)
        except RemoteFault as fault:
            self._faults[claim.id] = fault
            return
        if is_paced(claim) and address not in self._paces:
            self._paces[address] = exchange.pace(address)
        if isinstance(claim.transaction, SealedEnvelope) and address not in self._bonds:
            account = exchange.accounts.known(address)
            self._bonds[address] = exchange.context.the(VoidBonds).covered(account)
            self._sealed_max[address] = exchange.scheduler.sealed_max(account)

    def check(self, verdict: Admitted, _height: int, under_way: int = 0) -> None:
        if verdict.id in self._faults:
            raise self._faults[verdict.id]
        if isinstance(verdict.transaction, SealedEnvelope):
            check_covered(self._bonds[verdict.transaction.account], under_way)
            check_under_way(self._sealed_max[verdict.transaction.account], under_way)

    check_registering = check

    def pace(self, address: bytes) -> Pace | None:
        return self._paces[address]
