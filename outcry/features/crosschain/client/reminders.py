"""Reminds traders of swaps that take longer than usual, and again before a turn of theirs ends.

    for reminder in reminders.due(await viewer.crosschain.pending_locks(address)):
        await reminders.send(reminder, sender, device)

It reads only public locks, so a solver, a friend or another machine of the trader can run it.
"""

from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Final, NamedTuple

from outcry.client.trader import Trader
from outcry.exchange.types.faults import KeyNotAuthorized
from outcry.features.crosschain.client.answers import SeenLock
from outcry.features.crosschain.client.chains.base import ChainSettings
from outcry.primitives.seen import SeenKeys
from outcry.primitives.text.wording import duration_text

LATE_MS: Final = 300_000  # after the terms' expiry and the chain's finality
TOLD_ITEMS_MAX: Final = 100_000  # older reminders can come again
_NEXT_STEP: Final = "Run outcry crosschain resume, or open the trading page"


class SwapReminder(NamedTuple):
    """A `text` for the `trader` of a `lock`, in `turn` 1 to 4, or 0 after the lock's end."""

    lock: bytes
    turn: int
    is_urgent: bool
    trader: bytes
    text: str


class SwapReminders:
    """At most two reminders for each turn of a lock, as long as this program runs."""

    def __init__(self, chains: Sequence[ChainSettings]) -> None:
        self._finality_ms = {chain.id: 1_000 * chain.finality_s for chain in chains}
        self._told = SeenKeys(TOLD_ITEMS_MAX)

    def due(self, locks: Iterable[SeenLock]) -> list[SwapReminder]:
        """The reminders for these locks that have not been told."""
        return [one for one in map(self._reminder, locks) if one and not self._told.has(one[:3])]

    def told(self, reminder: SwapReminder) -> None:
        """Leave a reminder out from now on."""
        self._told.add(reminder[:3])

    async def send(self, reminder: SwapReminder, sender: Trader, device: Path) -> None:
        """Tell a reminder by direct message; `device` is the file of the sender's private rooms.

        Errors: `KeyNotAuthorized` if the trader cannot read messages; after others it stays due.
        """
        await sender._renew(sender.key_renewals)
        async with sender.private(device) as private:
            try:
                await private.say(f"0x{reminder.trader.hex()}", reminder.text)
            except KeyNotAuthorized:
                self.told(reminder)
                raise
        self.told(reminder)

    def _reminder(self, seen: SeenLock) -> SwapReminder | None:
        lock, terms, turn = seen.lock, seen.lock.terms, seen.turn
        left_ms, is_open = turn.ends_ms - seen.clock_ms, lock.status == "open"
        can_miss = is_open and terms.account(turn.side) == terms.trader and turn.length_ms > 0
        is_urgent = can_miss and 2 * left_ms <= turn.length_ms
        is_late = seen.time_ms > terms.expires_ms + self._finality_ms.get(terms.chain, 0) + LATE_MS
        if terms.trader not in lock.pending_for or not (is_late or is_urgent):
            return None
        state = "is still open" if is_open else "may have left money at its joint address"
        text = f"Your {terms.direction} 0x{lock.id.hex()} {state}. {_NEXT_STEP}"
        if can_miss:
            safe_ms = left_ms - turn.length_ms // 4  # nobody takes a lock in a turn's last quarter
            why = "while you can still take the lock safely"
            text += f", within {duration_text(safe_ms)}, {why}" if safe_ms > 0 else ", now"
            is_owner = turn.side == "owner"
            risk = "take your money without paying" if is_owner else "undo the swap"
            text += f": in {duration_text(left_ms)} the solver can {risk}"
        return SwapReminder(lock.id, turn.number * is_open, is_urgent, terms.trader, f"{text}.")
