"""A cache of the keys that may chat for accounts, as the chain last reported them."""

from collections.abc import Awaitable, Callable, Iterable
from typing import Final

import msgspec
import trio

from outcry.client.faults import ClientFault
from outcry.client.logs import get_logger
from outcry.client.private_chat._traffic import now_ms
from outcry.exchange.envelope import NOBODY, Scope
from outcry.exchange.money.accounts import KeyRecord

log = get_logger(__name__)

KNOWN_MS_MAX: Final = 600_000  # older knowledge is renewed, so that a revoked key is ignored
REFETCH_MS_MIN: Final = 10_000  # so long nobody is asked for again, whatever others write
ACCOUNTS_ITEMS_MAX: Final = 4_096  # more: the one known longest is forgotten, and asked for again


Ask = Callable[[bytes], Awaitable[list[KeyRecord] | None]]
"""Tells the keys of an account, None where there is no such account."""


class Known(msgspec.Struct):
    """An account's chat keys, each with the time until which it may speak, or could."""

    asked_ms: int
    until_ms: dict[bytes, int] = {}


class Keys:
    """A cache of accounts' chat keys, which serves as the `Authorize` of a device."""

    def __init__(self, known: dict[bytes, Known], ask: Ask) -> None:
        self.known = known
        self._ask = ask
        self._wanted: set[bytes] = set()

    def authorize(self, account: bytes, key: bytes, time_ms: int) -> bool | None:
        """See `chat.private.Authorize`. Where it says no, `is_due` may advise to look it up."""
        known = self.known.get(account)
        if known is not None and time_ms < known.until_ms.get(key, 0):
            return True
        if known is None or now_ms() - known.asked_ms >= REFETCH_MS_MIN:
            self._wanted.add(account)
        return False if known is not None and known.until_ms else None

    @property
    def is_due(self) -> bool:
        """Whether there are accounts that were asked for in vain."""
        return bool(self._wanted)

    def of(self, account: bytes) -> list[bytes]:
        """The keys that may chat for an account now."""
        ends = self.known.get(account, Known(0)).until_ms
        return [key for key, end in ends.items() if end > now_ms()]

    def end(self, account: bytes, key: bytes) -> int:
        """Until when a key may chat (Unix, ms), 0 if it never could."""
        return self.known.get(account, Known(0)).until_ms.get(key, 0)

    async def renew(self, accounts: Iterable[bytes]) -> None:
        """Look up the keys of accounts that were not looked up for long. Failures are left for
        later.
        """
        for account in accounts:
            known = self.known.get(account)
            if known is None or now_ms() - known.asked_ms >= KNOWN_MS_MAX:
                self._wanted.add(account)
        await self.look_up()

    async def look_up(self) -> None:
        """Look up all accounts whose keys were missing. Failures are left for later.

        All at once, because each waits for the same state to be signed, which takes some seconds on
        a quiet network.
        """
        wanted, self._wanted = self._wanted, set()
        async with trio.open_nursery() as nursery:
            for account in wanted:
                nursery.start_soon(self._try, account)

    async def _try(self, account: bytes) -> None:
        try:
            await self.learn(account)
        except ClientFault as fault:
            log.warning("keys_unknown", account=account.hex(), reason=fault.sentence)
            self.known.setdefault(account, Known(0)).asked_ms = now_ms()

    async def learn(self, account: bytes) -> None:
        """Look up an account.

        Errors: `AccountUnproven`, `KeysUnproven`, `RefusedByNode`, `NodeUnreachable`.
        """
        keys = await self._ask(account)
        now, known = now_ms(), self.known.pop(account, Known(0))
        self.known[account] = known
        known.asked_ms = now
        if keys is None:
            return  # nobody can prove that there is none
        ended = {key: min(end, now) for key, end in known.until_ms.items()}
        known.until_ms = ended | {one.key: one.expires_ms for one in keys if _may_chat(one)}
        while len(self.known) > ACCOUNTS_ITEMS_MAX:
            del self.known[next(iter(self.known))]


def _may_chat(key: KeyRecord) -> bool:
    """Whether it speaks for its owner everywhere, and is no broker's."""
    return bool(key.scope & Scope.CHAT) and key.broker == NOBODY and not key.subaccount
