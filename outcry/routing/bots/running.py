"""Runs a bot from its stored record, and ends it cleanly."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, nullcontext, suppress
from functools import partial
from pathlib import Path
from secrets import token_hex

import trio

from outcry.client.faults import ClientFault
from outcry.client.store import RecordStore
from outcry.client.trader import Trader
from outcry.routing.bots.account import BotAccount
from outcry.routing.bots.faults import InvalidBotFile
from outcry.routing.bots.record import BotRecord
from outcry.routing.bots.rounds import EventSink, repeat
from outcry.routing.bots.settings import BotSettings
from outcry.routing.bots.strategies import BotStrategy
from outcry.routing.faults import BalanceTooLow

FINISH_S_MAX = 20  # then orders are left to expire, and a hedge to the next start


@asynccontextmanager
async def open_account(
    trader: Trader,
    settings: BotSettings,
    name: str,
    folder: Path,
    report: EventSink,
    *,
    dry_run: bool = False,
    reset: bool = False,
) -> AsyncIterator[BotAccount]:
    """The account of the bot with this name. Errors: `AlreadyRunning`, `InvalidBotFile`."""
    records = RecordStore(folder / f"{trader.network.hex()[:16]}-0x{trader.address.hex()}")
    purpose = f"{settings.__struct_config__.tag} in {trader.grid(settings.market).symbol}"
    key = f"bots/{name}"
    async with nullcontext() if dry_run else records.lock(key):
        record = records.get(key, BotRecord)
        if record and record.swap and reset:
            raise InvalidBotFile(f"{name} has a swap under way; run it once without --reset")
        if record is None or reset:
            height = (await trader.status()).height
            record = BotRecord(purpose=purpose, prefix=f"bot-{token_hex(4)}-", height=height)
        if record.purpose != purpose:
            raise InvalidBotFile(
                f"{name} has run as {record.purpose}; rename the file, or forget its position and "
                "loss with --reset"
            )
        store = None if dry_run else partial(records.put, key)
        account = BotAccount(trader, settings, record, store, report)
        account.report_result("started", strategy=purpose, dry_run=dry_run)
        yield account


async def run_round(strategy: BotStrategy) -> None:
    """Look at the market once, and trade. Errors: `LossLimitReached`, and any of a node."""
    account = strategy.account
    view = await strategy.view()
    if not account.record.swap:  # else the result is not known yet, and the round only hedges
        account.check_loss()
    if not account.record.pending:
        await strategy.trade(view)
    if view.base_funds < 1 and view.quote_funds < view.price:
        raise BalanceTooLow(
            f"the account has no free token of {account.grid.symbol}; run outcry wallet deposit"
        )


async def run_bot(strategy: BotStrategy, interval_s: float, rounds: int | None = None) -> None:
    """Run some rounds, or until cancelled. However they end, the strategy gets time to finish."""
    account, is_finished = strategy.account, False
    try:
        await repeat(partial(run_round, strategy), interval_s, rounds, account.report)
    finally:
        deadline = trio.current_time() + FINISH_S_MAX
        with trio.CancelScope(deadline=deadline, shield=True), suppress(ClientFault):
            await strategy.finish()
            is_finished = account.is_dry or not (account.record.pending or account.resting)
        if not is_finished:
            account.report("unfinished", reason="orders expire; the next start counts and hedges")
        account.report_result("stopped")
