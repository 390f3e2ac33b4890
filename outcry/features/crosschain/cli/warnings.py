"""The warnings of all commands about unfinished swaps: what is at stake, and for how long."""

import time
from collections.abc import Sequence
from typing import TYPE_CHECKING

from outcry.features.crosschain.cli.pending import stored_swaps, told_locks
from outcry.primitives.text.wording import duration_text

if TYPE_CHECKING:
    from outcry.client import Viewer, Wallet
    from outcry.features.crosschain.client.answers import SeenLock
    from outcry.features.crosschain.client.journal import SwapEntry

SHORT_ID_BYTES = 4
_RESUME = "run now: outcry crosschain resume"
_WITHOUT_NODES = "if the network has ended, docs/trading/crosschain.md says which side has the lock"
_STAKES = {  # by direction and turn
    ("withdrawal", 1): "in {left} the solver can take it, even without paying",
    ("withdrawal", 2): "the solver can take it now, and you can take it back in {left}",
    ("withdrawal", 3): "you have {left} to take it back, then only the solver can take it",
    ("withdrawal", 4): "only the solver can take it now, and any payment is yours after that",
    ("deposit", 1): "the solver has {left} to confirm your payment, or to take the lock back",
    ("deposit", 2): "you have {left} to take it, then the solver can take it back",
    ("deposit", 3): "the solver can take it back now, and you can take it in {left}",
    ("deposit", 4): "you can take it at any time",
}


async def warnings_by_node(viewer: "Viewer", wallet: "Wallet") -> list[str]:
    """A line for each unfinished swap that the node or the wallet's journal knows."""
    return swap_warnings(viewer, wallet, await told_locks(viewer, wallet.account))


def warnings_by_journal(wallet: "Wallet") -> list[str]:
    """A line for each unfinished swap in the wallet's journal."""
    lines = _unseen_lines(stored_swaps(wallet))
    return [*lines, _WITHOUT_NODES] if lines else []


def swap_warnings(viewer: "Viewer", wallet: "Wallet", locks: "Sequence[SeenLock]") -> list[str]:
    """A line for each of these pending locks, and for the journal's other unfinished swaps."""
    stored, lines = stored_swaps(wallet), []
    own = [seen for seen in locks if seen.lock.terms.trader == wallet.account]
    for seen in own:
        lock, entry = seen.lock, stored.pop(seen.lock.id, None)
        is_empty = entry and entry.ended_s and not entry.signed  # a sweep has found nothing
        if lock.status == "open" or not is_empty:
            name = f"cross-chain {lock.terms.direction} {short_id(lock.id)}"
            lines.append(f"{name} {_standing(viewer, seen)}; {_RESUME}")
    if solved := sum(seen.lock.status == "open" for seen in locks if seen not in own):
        lines.append(f"open locks of your solver: {solved}; keep this running: outcry solver run")
    return lines + _unseen_lines(stored)


def short_id(lock_id: bytes) -> str:
    """The beginning of a swap's id, which commands accept for the whole."""
    return f"0x{lock_id[:SHORT_ID_BYTES].hex()}"


def time_text(ms: float) -> str:
    """A time span in whole seconds or larger units, never below 0."""
    return duration_text(max(0, int(ms // 1_000)) * 1_000)


def stake_text(seen: "SeenLock") -> str:
    """What can happen to a trader's open lock, and when."""
    left = time_text(seen.turn.ends_ms - seen.clock_ms)
    stake = _STAKES[seen.lock.terms.direction, seen.turn.number].format(left=left)
    return stake + (" (deadlines stand still at present)" if seen.is_clock_stopped else "")


def _standing(viewer: "Viewer", seen: "SeenLock") -> str:
    from outcry.features.crosschain.client.swaps import CrosschainAmount, kinds_of

    if seen.lock.status != "open":
        left = time_text(seen.lock.kept_until_ms - seen.time_ms)
        return f"may have your money at its joint address: the exchange keeps the key for {left}"
    token, _ = kinds_of(seen.lock.terms, viewer.known_tokens, None)
    amount = CrosschainAmount.of(seen.lock.terms.units, token)
    return f"has an open lock of {amount}: {stake_text(seen)}"


def _unseen_lines(stored: "dict[bytes, SwapEntry]") -> list[str]:
    return [
        f"cross-chain {entry.terms.direction} {short_id(lock_id)} {_unseen(entry)}; {_RESUME}"
        for lock_id, entry in stored.items()
        if not entry.ended_s
    ]


def _unseen(entry: "SwapEntry") -> str:
    """What is at stake in a swap whose lock no node has shown to this command."""
    from outcry.features.crosschain.types.terms import REQUEST_MS_MAX, TRADER_TURN_FACTOR

    terms = entry.terms
    if terms.direction == "deposit":
        return "is unfinished" + (", and you have sent its payment" if entry.signed else "")
    valid_ms = terms.expires_ms - time.time() * 1_000
    safe_ms = valid_ms - REQUEST_MS_MAX + TRADER_TURN_FACTOR * terms.turn_ms
    when = f"in {time_text(safe_ms)}" if safe_ms > 0 else "by now"
    risk = f"{when} the solver could take it, even without paying"
    if valid_ms > 0 and not entry.is_opened:
        return f"is requested, and can get a lock for {time_text(valid_ms)} more: {risk}"
    return f"may have an open lock: {risk}"
