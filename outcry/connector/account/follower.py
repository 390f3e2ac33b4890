"""Keeps the mirror in step with the account's stream, through restarts and changes of nodes."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any, TypeVar

import msgspec
import trio

from outcry.answers.account_events import AccountSnapshot, EventView
from outcry.answers.accounts import BalanceView
from outcry.client.faults import ClientFault, HistoryIncomplete, NodeMisbehaved, StreamBroken
from outcry.client.stream import Update
from outcry.client.trader import Trader
from outcry.connector.account.blocks import apply_block
from outcry.connector.account.catch_up import adopt_open, catch_up, skip_quiet_time
from outcry.connector.account.mirror import Mirror
from outcry.connector.faults import ConnectorTooFarBehind

RECONNECT_PAUSE_S = 1.0
QUIET_S = 60.0  # after so long without an event, the journal's time is moved forward
BLOCK_EVENTS_MAX = 1_000_000  # of the account in one block; a node that sends more is left

T = TypeVar("T")
OnBlock = Callable[[list[BalanceView], Sequence[EventView] | None], None]
"""Gets the balances after a block with its events, or with None after a gap."""


class _Block(msgspec.Struct):
    time_ms: int
    balances: list[BalanceView]
    later_balances: list[BalanceView] = []


class Follower:
    """The only writer of the mirror."""

    def __init__(
        self, trader: Trader, mirror: Mirror, on_block: OnBlock, warn: Callable[[str], None]
    ) -> None:
        self._trader = trader
        self._mirror = mirror
        self._on_block = on_block
        self._warn = warn
        self._has_started = False
        self._trouble = ""  # the code of the last warning, until the account is followed again

    async def run(self) -> None:
        """Follow the account until cancelled.

        Errors: `ConnectorJournalUnusable`, `ConnectorTooFarBehind`.
        """
        self._trader.on_outage(self._on_outage)
        while True:
            try:
                await self._follow()
            except ClientFault as fault:
                self._report(fault)
            self._mirror.is_live = False
            await trio.sleep(RECONNECT_PAUSE_S)

    def _on_outage(self, fault: StreamBroken) -> None:
        if fault.channel == "account":
            self._mirror.is_live = False
            self._report(fault)

    def _report(self, fault: ClientFault) -> None:
        reason = self._explain(fault)
        if fault.code != self._trouble:
            self._warn(f"cannot follow the account, still trying: {fault.code} {reason}")
        self._trouble = fault.code

    async def run_clock(self) -> None:
        """Keep the journal's time recent while nothing happens to the account, until cancelled."""
        mirror = self._mirror
        while True:
            height = mirror.height
            await trio.sleep(QUIET_S)
            if mirror.is_live and mirror.height == height:
                with suppress(ClientFault):  # trading needs no history, so this can wait
                    await skip_quiet_time(self._trader, mirror)

    def _explain(self, fault: ClientFault) -> str:
        """Return a fault's words. Errors: `ConnectorTooFarBehind` for a gap at the start."""
        if isinstance(fault, StreamBroken):  # its next step is the one that `run` takes
            return fault.told()[0]
        if not isinstance(fault, HistoryIncomplete):
            return str(fault)
        step = (
            f"name an archive in --node, or stop your bots and delete {self._mirror.journal.path}"
        )
        reason = f"{fault.told()[0]}; {step}"
        if not self._has_started:
            raise ConnectorTooFarBehind(reason) from None
        return reason

    async def _follow(self) -> None:
        trader, mirror = self._trader, self._mirror
        before_ms = (await trader.status()).time_ms
        events: list[EventView] = []
        async with trader.stream("account", account=trader.address) as updates:
            async for update in updates:
                events += update.events
                if len(events) > BLOCK_EVENTS_MAX:
                    raise NodeMisbehaved(trader.endpoints[0], "a block without an end")
                if update.more:
                    continue
                if update.is_snapshot:
                    await self._resume(update, before_ms)
                elif update.height > mirror.height:  # another node may be behind
                    await self._apply(update, events)
                events = []

    async def _resume(self, update: Update, before_ms: int) -> None:
        trader, mirror = self._trader, self._mirror
        snapshot = self._read(update.data, AccountSnapshot)
        mirror.is_live = False
        await trader.markets()
        if not mirror.height:
            await adopt_open(trader, mirror, snapshot, update.height, before_ms)
            mirror.journal.flush()  # a journal that is lost altogether would not catch up
        elif update.height > mirror.height:
            await catch_up(trader, mirror, snapshot, update.height)
        if (account := snapshot.account) and update.height == mirror.height:
            self._on_block([*account.balances, *account.later_balances], None)
        mirror.is_live = self._has_started = True
        mirror.changed.notify()
        if self._trouble:
            self._warn(f"following the account again, from block {mirror.height}")
            self._trouble = ""

    async def _apply(self, update: Update, events: list[EventView]) -> None:
        trader, block = self._trader, self._read(update.data, _Block)
        markets = {getattr(getattr(one, "waiting", one), "market", None) for one in events}
        has_new_token = any(one.token not in trader.known_tokens for one in block.later_balances)
        if has_new_token or markets - {None, *trader.symbols(), *trader.perpetuals.symbols()}:
            await trader.markets()
        with self._mirror.advancing(update.height, block.time_ms):
            apply_block(self._mirror, events, update.height, block.time_ms)
            self._on_block([*block.balances, *block.later_balances], events)

    def _read(self, data: dict[str, Any], shape: type[T]) -> T:
        try:
            return msgspec.convert(data, shape)
        except msgspec.ValidationError as error:
            problem = f"with something unreadable ({error})"
            raise NodeMisbehaved(self._trader.endpoints[0], problem) from None
