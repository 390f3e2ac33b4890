"""The steps that withdraw a wallet's notes to its main account."""

from collections import Counter
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING, Final

from outcry.client.trader import Trader
from outcry.client.unwinding.draft import Draft, Planner, Stage
from outcry.client.unwinding.plans import BELOW_FEE
from outcry.features.notes.client.faults import AmountUnfit, NotesTooSmall
from outcry.features.notes.types.responses import PoolView

if TYPE_CHECKING:
    from outcry.features.notes.client.goals import Dealt
    from outcry.features.notes.client.shielded_wallet import Sent, ShieldedWallet

DAY_MS: Final = 86_400_000

_LINKED: Final = (
    "everybody sees how much your notes held, and that this account gets it; to avoid that, first "
    "use: outcry private withdraw"
)


@dataclass(frozen=True)
class PlannedNotes:
    """A shielded `wallet` with the notes that it will have after the steps planned so far.

    Their `inflow` into the pool raises what may leave it today.
    """

    wallet: "ShieldedWallet"
    pool: PoolView
    units: Counter[int]
    counts: Counter[int]
    inflow: Counter[int]

    def fee(self, token: int) -> int:
        """Return the fee for one proof."""
        return self.pool.carrier.fees[token] if self.pool.carrier else self.pool.tokens[token].fee

    def gain(self, token: int, units: int) -> None:
        """Expect another note."""
        self.units[token] += units
        self.counts[token] += 1


async def planned_notes(draft: Draft[Trader]) -> PlannedNotes | None:
    """Return the notes that all planners of a draft share; None if the pool has never had any."""
    trader = draft.trader
    if PlannedNotes not in draft.shared and trader.genesis.exchange.pays_notes:
        if not (pool := await trader.notes.pool()).entries:
            return None
        wallet = trader.notes.wallet(trader.wallet, progress=draft.progress)
        notes = PlannedNotes(wallet, pool, Counter(), Counter(), Counter())
        async with wallet._looking() as found:
            for note in found.notes():
                # Anybody can send tiny notes. No fee is spent on merging them.
                is_tiny = note.token < len(pool.tokens) and note.units <= notes.fee(note.token)
                notes.units[note.token] += note.units
                notes.counts[note.token] += not is_tiny
        draft.shared[PlannedNotes] = notes
    return draft.shared.get(PlannedNotes)


async def spend_all(send: "Callable[[], Awaitable[Sent | Dealt]]") -> None:
    """Send "all". If that only finishes an interrupted call, also send what has come since."""
    if (await send()).begun_ms is not None:
        with suppress(AmountUnfit, NotesTooSmall):
            await send()


async def _plan(draft: Draft[Trader]) -> None:
    if (notes := await planned_notes(draft)) is None:
        return
    for token, pooled in enumerate(notes.pool.tokens):
        if (held := notes.units[token]) <= 0:
            continue
        fees = notes.fee(token) * max(1, notes.counts[token] - 1)  # a proof spends two notes
        if held <= fees or not notes.counts[token]:
            draft.wait(0, "notes", "private notes", {token: held}, BELOW_FEE)
            continue
        units = min(held - fees, max(0, pooled.may_leave + notes.inflow[token]))
        symbol, amount = draft.amount(token, units)
        if rest := held - fees - units:
            reason, until_ms = "the pool's daily limit", (draft.time_ms // DAY_MS + 1) * DAY_MS
            draft.wait(0, "notes", "private notes", {token: rest}, reason, until_ms)
        if not units:
            continue
        send = partial(
            notes.wallet.withdraw, symbol, amount if rest else "all", draft.trader.address
        )
        draft.add(
            0,
            "notes",
            f"unshield {symbol} to the main account",
            send if rest else partial(spend_all, send),
            {token: units},
            costs={token: fees},
            privacy=_LINKED,
            pays=token,
        )
        draft.free[0][token] += units


PLANNERS = [Planner(Stage.NOTES, ("notes",), _plan)]
