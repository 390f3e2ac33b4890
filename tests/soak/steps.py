"""The customers' steps, which use the features that orders and bots do not.

A kill can interrupt a step anywhere, so each one also ends what an earlier attempt has left open.
"""

import os
from collections.abc import Awaitable

import trio

from outcry.client import Trader
from outcry.client.envelopes.submission import Submission
from outcry.devnet import membership
from outcry.devnet.cluster import Cluster
from outcry.devnet.live.fund import open_fund
from outcry.exchange.types.actions import Lifetime, Trigger
from outcry.exchange.types.tokens import FIRST_FUND_ID
from outcry.features.credentials.types.actions import AdmitIssuer
from outcry.features.marketplace.client.drafts import DraftVariant, ListingDraft
from tests.features.credentials.world import ISSUER, credential
from tests.soak.report import say
from tests.soak.users import MARKET, STEP_S_MAX, Step
from tests.soak.validator import NAME

AUCTION_MARKET, COMMIT_MARKET = "CALL-USD", "BLIND-USD"
MARKET_RULES = f"{AUCTION_MARKET}:auction=1000", f"{COMMIT_MARKET}:auction=10000,reveal=5000,bond=1"
FILE_BYTES = 20_000
LEASE_S = 60
LISTING = ListingDraft(
    "Tuning", "USD", [DraftVariant("", "3", 100_000)], kind="service", category="services"
)


class _Steps:
    def __init__(self, cluster: Cluster, trader: Trader) -> None:
        self._cluster, self._trader = cluster, trader

    async def _confirm(self, sending: Awaitable[Submission]) -> None:
        await self._trader.confirm(await sending)


class PublicSteps(_Steps):
    """Steps that need no proof and no other chain. The `partner` is the other side of a deal."""

    def __init__(self, cluster: Cluster, trader: Trader, partner: Trader) -> None:
        super().__init__(cluster, trader)
        self._partner = partner
        self._file = cluster.layout.root / "upload"
        self._listing: int | None = None

    def all(self) -> list[Step]:
        return [
            *(self.shield, self.chat, self.transfer, self.withdraw, self.lease, self.query),
            *(self.stop_orders, self.parent_orders, self.auction, self.offer, self.convert),
            *(self.flash_loan, self.provide_liquidity, self.purchase, self.buy_credit, self.stake),
        ]

    async def shield(self) -> None:
        await self._confirm(self._trader.notes.shield("USD", "10"))

    async def chat(self) -> None:
        await self._confirm(self._trader.rooms.set_room("soak"))
        for room in MARKET, "#soak":
            await self._trader.say(room, f"it is {trio.current_time():.0f}")

    async def transfer(self) -> None:
        await self._confirm(self._trader.transfer("USD", "10", 1))

    async def withdraw(self) -> None:
        await self._confirm(self._trader.withdraw("USD", "10"))

    async def lease(self) -> None:
        self._file.write_bytes(os.urandom(FILE_BYTES))
        await self._trader.put_file(self._file)
        await self._confirm(self._trader.leases.lease_file(self._file, LEASE_S))

    async def query(self) -> None:
        await self._trader.orders(closed=True, limit=5)
        await self._trader.market_statistics()
        await self._trader.marketplace.search("sample")

    async def stop_orders(self) -> None:
        """The trailing stop is triggered soon, and the other one is cancelled later."""
        trader = self._trader
        await self._confirm(trader.cancel_all(MARKET))
        stop = trader.when(trader.order(MARKET, "sell", "1"), Trigger.FALLS, "0.5")
        await self._confirm(trader.batch([stop]))
        await self._confirm(trader.trail(MARKET, "sell", "1", "0.0005"))

    async def parent_orders(self) -> None:
        trader = self._trader
        order = trader.order(MARKET, "buy", "4", "1.01")
        parents = trader.twap(order, 20), trader.iceberg(order, "2")
        await self._confirm(trader.batch([*parents, trader.participate(order, "10", 20)]))

    async def auction(self) -> None:
        for trader, place in (self._trader, Trader.buy), (self._partner, Trader.sell):
            await trader.confirm(await place(trader, AUCTION_MARKET, "5", "1", good_for_s=60))

    async def offer(self) -> None:
        partner = self._partner
        await self._confirm(self._trader.offer(MARKET, "sell", "5", "1", partner.address))
        for offer in await partner.offers():
            await partner.confirm(await partner.accept(offer))

    async def convert(self) -> None:
        """Sells about as much as the parent orders buy, so that the price stays."""
        pools = self._trader.liquidity
        await self._confirm(pools.convert(await pools.quote("10", "XOM", "USD")))

    async def flash_loan(self) -> None:
        pools = self._trader.liquidity
        quote = await pools.quote("1", "XOM", "USD")
        await self._confirm(pools.group([quote.action], borrow={"XOM": "100"}))

    async def provide_liquidity(self) -> None:
        pools = self._trader.liquidity
        for held in await pools.positions():
            await self._confirm(pools.remove(held.position))
        plan = await pools.plan(MARKET, "0.8", "1.25", {"XOM": "100", "USD": "100"})
        await self._confirm(pools.add(plan))

    async def purchase(self) -> None:
        shop, seller = self._trader.marketplace, self._partner
        self._listing = self._listing or await seller.marketplace.publish(LISTING)
        await shop.buy(await shop.quote(self._listing), another=True)
        for purchase in await shop.all_purchases_of(self._trader.address, only="open"):
            if purchase.state != "shipped":
                await seller.confirm(await seller.marketplace.ship(purchase.number, "Done."))
            await self._confirm(shop.confirm(purchase.number))
            await self._confirm(shop.review(purchase.number, 5))

    async def buy_credit(self) -> None:
        await self._confirm(self._trader.pricing.buy_downloads(1))

    async def stake(self) -> None:
        async with membership.operator(self._cluster, NAME, self._trader.endpoints[0]) as operator:
            await self._confirm(self._trader.pay("XOM", "0.01", operator.address))
            await _authorize_staking(operator)
            await operator.confirm(await operator.validators.top_up("0.01"))


class ShieldedSteps(_Steps):
    """Steps that spend private notes. Repeating an interrupted call finishes it."""

    def __init__(self, cluster: Cluster, trader: Trader) -> None:
        super().__init__(cluster, trader)
        self._wallet = trader.notes.wallet(trader.wallet)

    def all(self) -> list[Step]:
        return [self.pay_privately, self.lend, self.borrow, self.invest, self.queue_for_fund]

    async def pay_privately(self) -> None:
        await self._shield_once("USD")
        await self._wallet.pay("USD", "1", self._wallet.address)

    async def lend(self) -> None:
        await self._shield_once("USD")
        if (await self._wallet.lent()).shares:
            await self._wallet.redeem("1")
        else:
            await self._wallet.lend("10000")

    async def borrow(self) -> None:
        wallet = self._wallet
        await self._shield_once("ETH")
        position, *_ = await wallet.positions() or [await wallet.open_position()]
        if not position.pledges:
            await wallet.add_collateral("ETH", "1", position=position.number)
        if not position.debt:
            await wallet.borrow("10", position=position.number)
        await wallet.repay("all", position=position.number)

    async def invest(self) -> None:
        await open_fund(self._cluster, self._trader, say)  # if a kill has kept the bots from it
        await self._shield_once("XOM")
        if not await self._wallet.fund_holdings():
            await self._wallet.buy_shares(FIRST_FUND_ID, "100", token="USD")
        await self._wallet.redeem_shares(FIRST_FUND_ID, "all", pause_s=0)

    async def queue_for_fund(self) -> None:
        funds = self._trader.funds
        for waiting in await funds.tickets():
            await self._confirm(funds.cancel(waiting.ticket))
        await funds.join(FIRST_FUND_ID, "100", 10, token="USD")

    async def _shield_once(self, symbol: str) -> None:
        if all(held.symbol != symbol for held in await self._wallet.balances()):
            await self._confirm(self._trader.notes.shield(symbol, "100000"))


class SlowSteps(_Steps):
    """Steps that wait for a chain, for the check of a credential, or for an auction."""

    def __init__(self, cluster: Cluster, trader: Trader) -> None:
        super().__init__(cluster, trader)
        self._credential = credential()
        self._group = ""

    def all(self) -> list[Step]:
        return [
            *(self.swap_with_base, self.show_credential, self.swap_with_solana),
            *(self.commit_order, self.use_vault, self.chat_privately),
        ]

    async def swap_with_base(self) -> None:
        await self._swap("base")

    async def swap_with_solana(self) -> None:
        await self._swap("solana")

    async def show_credential(self) -> None:
        credentials, api = self._trader.credentials, self._trader.endpoints[0]
        for node in self._cluster.state.nodes:
            if node.role == "validator" and not await credentials.issuers():
                async with membership.operator(self._cluster, node.name, api) as operator:
                    await _authorize_staking(operator)
                    await operator.confirm(await operator.batch([AdmitIssuer(ISSUER)]))
        await self._confirm(credentials.show(self._credential, age=18))
        await credentials.wait_checked(STEP_S_MAX)

    async def commit_order(self) -> None:
        order = self._trader.order(COMMIT_MARKET, "buy", "5", "1", Lifetime.IOC)
        await self._trader.commit(order)

    async def use_vault(self) -> None:
        trader = self._trader
        await trader.wait_credited(await trader.deposit("USD", "10"))
        await self._confirm(trader.insist([trader.withdrawal("USD", "10")]))

    async def chat_privately(self) -> None:
        async with self._trader.private(self._cluster.layout.root / "device") as device:
            self._group = self._group or await device.found("soak")
            await device.say(self._group, "hello")

    async def _swap(self, chain: str) -> None:
        swaps = self._trader.crosschain.using(self._cluster.layout.chains)
        if await swaps.pending():
            await swaps.resume()
        await swaps.deposit("USDC", "200", chain)
        await swaps.withdraw("USD", "200", chain)


async def _authorize_staking(operator: Trader) -> None:
    if sent := await operator.validators.authorize_staking():
        await operator.confirm(sent)
