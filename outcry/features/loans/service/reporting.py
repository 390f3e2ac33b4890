"""A validator's part in the watch: it sends what its keeper owes, and the secrets that are due.

One envelope is under way at a time. What it was to say follows from the state, so nothing is lost
with it.
"""

from collections.abc import Callable
from functools import partial
from typing import Final

import structlog
import trio

from outcry.exchange.types.actions import Action
from outcry.features.loans.lib.keeper import Keeper
from outcry.features.loans.rules import Loans
from outcry.features.loans.service.blocks import Blocks
from outcry.features.loans.types.actions import Expose
from outcry.features.notes.service.account import CarryingAccount
from outcry.primitives.faults import RemoteFault

log = structlog.get_logger(__name__)

RETRY_S: Final = 5.0  # after its own envelope was refused
EXPOSED_ITEMS_MAX: Final = 64  # in one envelope; the others follow


async def report(
    loans: Loans,
    keeper: Keeper,
    account: CarryingAccount,
    blocks: Blocks,
    overdue: Callable[[], list[bytes]],
    is_ready: Callable[[], bool],
) -> None:
    """Until cancelled. `overdue` gives the secrets that are to be exposed."""
    secrets: list[bytes] = []
    while True:
        next_block, just_exposed = blocks.upcoming, secrets  # `overdue` lags behind their block
        actions: list[Action] = keeper.duties(loans.watch) if is_ready() else []
        due = overdue() if is_ready() else []
        if secrets := [one for one in due if one not in just_exposed][:EXPOSED_ITEMS_MAX]:
            log.warning("positions_exposed", count=len(secrets), meaning="nobody liquidated them")
            actions.append(Expose(secrets))
        try:
            if actions:
                sent = await account.announce(actions)
                await blocks.until_executed(partial(account.is_over, sent))
        except RemoteFault as fault:
            log.warning(
                "watch_report_refused",
                code=fault.code,
                reason=fault.sentence,
                meaning=f"the node's account 0x{account.address.hex()} needs a deposit, or time",
            )
            await trio.sleep(RETRY_S)
        await next_block.wait()
