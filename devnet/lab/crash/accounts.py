"""The accounts of a development network by their names, and what a crash has done to them."""

from collections import Counter
from collections.abc import Iterable, Sequence

from outcry.client import RefusedByNode, Viewer, parse_address, text
from outcry.devnet.cluster import Cluster
from outcry.devnet.lab.crash.crowd import crowd_names
from outcry.devnet.lab.crash.report import Fate
from outcry.devnet.lab.crash.sizes import CROWD_TRADERS_MAX
from outcry.devnet.live.session import bot_names
from outcry.devnet.traders import wallet_of
from outcry.features.perpetuals.types.responses import MarginEntryView, MarginView, PerpetualView

FOLLOWED_TRADERS_MAX = 32  # of the funded accounts; the others appear only if they are liquidated
PAGE_ROWS = 100
HISTORY_PAGES_MAX = 50  # of one account; older entries are not counted

_UNKNOWN_ACCOUNT = "E108"
_SHARES = ("profit share", "socialised")


class Accounts:
    """The accounts that a crash reports on.

    They are those that the network's directory names, the bots of these `markets`, and the crowd.
    """

    def __init__(self, cluster: Cluster, viewer: Viewer, markets: Sequence[PerpetualView]) -> None:
        self._viewer = viewer
        self._markets = {view.symbol for view in markets}
        self._names = {one.address.lower(): one.name for one in cluster.state.traders}
        self._people = list(self._names)[:FOLLOWED_TRADERS_MAX]
        bots = [name for view in markets for name in bot_names(view.symbol)]
        self._programs = {
            "0x" + wallet_of(name, viewer.network).account.hex(): name
            for name in [*crowd_names(CROWD_TRADERS_MAX), *bots]
        }
        self._names |= self._programs
        self._before: dict[str, MarginView] = {}

    async def is_anybody_in(self) -> bool:
        """Whether somebody holds a position in the markets who is no bot, and not of the crowd."""
        markets = await self._viewer.perpetuals()
        held = 2 * sum(view.open_interest for view in markets if view.symbol in self._markets)
        if not held:
            return False
        if any(map(self._sizes, await self._margins(self._people))):
            return True
        own = [self._sizes(margin) for margin in await self._margins(self._programs)]
        # The bots trade while this counts, so only a clear excess shows a stranger.
        return held > 2 * sum(abs(size) for sizes in own for size in sizes.values())

    async def note(self) -> None:
        """Remember the margins as they are before the crash."""
        found = await self._margins([*self._people, *self._programs])
        self._before = {margin.address.lower(): margin for margin in found}

    async def name(self, address: str) -> str:
        """The name of an account, such as "alice" or "alice/2" for a subaccount, or its address."""
        address = address.lower()
        if address not in self._names:
            account = await self._viewer.account(parse_address(address))
            owner = self._names.get(account.owner.lower()) or account.name
            number = f"/{account.subaccount}" if account.subaccount else ""
            self._names[address] = owner + number if owner else address
        return self._names[address]

    async def fates(self) -> list[Fate]:
        """Those of the accounts that were noted, and held a position before or hold one now."""
        found = []
        for address, before in self._before.items():
            after = (await self._viewer.perpetuals.account_margins(parse_address(address)))[0]
            if self._sizes(before) or self._sizes(after):
                found.append(await self._fate(address, before, after))
        return found

    async def _fate(self, address: str, before: MarginView, after: MarginView) -> Fate:
        token = self._viewer.genesis.exchange.tokens[before.token]
        entries = await self._entries(address, before.height)
        given_up: Counter[str] = Counter()
        for entry in entries:
            if entry.kind == "counterparty" and entry.market is not None:
                given_up[entry.market] += abs(entry.size)
        return Fate(
            name=await self.name(address),
            account=address,
            positions_before=self._texts(self._sizes(before)),
            positions_after=self._texts(self._sizes(after)),
            value_before=text(before.value, token),
            value_after=text(after.value, token),
            given_up=self._texts(given_up),
            debt=text(sum(abs(one.units) for one in entries if one.kind == "debt"), token),
            shared=text(sum(abs(one.units) for one in entries if one.kind in _SHARES), token),
        )

    async def _entries(self, address: str, height: int) -> list[MarginEntryView]:
        """What has changed an account's margin after the block at `height`."""
        found: list[MarginEntryView] = []
        for _ in range(HISTORY_PAGES_MAX):
            page = await self._viewer.perpetuals.account_margin_history(
                parse_address(address), limit=PAGE_ROWS, before=found[-1].number if found else None
            )
            newer = [entry for entry in page if entry.height > height]
            found += newer
            if len(newer) < PAGE_ROWS:
                break
        return found

    async def _margins(self, addresses: Iterable[str]) -> list[MarginView]:
        """Those of these accounts and their isolated subaccounts, as far as they exist."""
        found: list[MarginView] = []
        for address in addresses:
            try:
                found += await self._viewer.perpetuals.account_margins(parse_address(address))
            except RefusedByNode as fault:
                if fault.code != _UNKNOWN_ACCOUNT:
                    raise
        return found

    def _sizes(self, margin: MarginView) -> dict[str, int]:
        return {one.market: one.size for one in margin.positions if one.market in self._markets}

    def _texts(self, sizes: dict[str, int]) -> dict[str, str]:
        return {market: self._viewer.grid(market).size_text(lots) for market, lots in sizes.items()}
