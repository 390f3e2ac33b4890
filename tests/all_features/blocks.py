"""The blocks of a history: time, prices, epochs, observations and pauses."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import cache

from outcry.exchange import (
    Accusation,
    BlockInput,
    EpochInput,
    Observation,
    Reported,
    SignedRollup,
    VerdictInput,
    WeightInput,
)
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.recovery import possible_pauses
from outcry.exchange.types.actions import PRICE_TICKS_MAX
from outcry.exchange.types.block import ENTRIES_PER_OBSERVATION_ITEMS_MAX
from outcry.exchange.types.genesis import PPM
from outcry.exchange.types.pauses import Pause
from outcry.features.perpetuals.rules.guards import ENDING_TICKS_MIN
from outcry.features.perpetuals.rules.oracle import MARK_TICKS_MAX
from outcry.primitives.bls import AnchorKey
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.evm.anchors import OBJECTION, rollup_digest
from outcry.primitives.prices import Price
from tests.all_features.generators.credential_actions import showing_reports
from tests.all_features.generators.key_reports import key_reports
from tests.all_features.generators.moderation_actions import declines
from tests.all_features.generators.outcome_actions import feed_reports, voters_clocks
from tests.all_features.generators.proven_chain import StateChain
from tests.all_features.generators.shop_actions import review_keys
from tests.all_features.generators.stake_actions import scores_and_length
from tests.all_features.generators.token_actions import trials
from tests.all_features.traffic import Traffic, Transaction
from tests.all_features.values import Draw, within
from tests.exchange.staking.staking_world import VAULT
from tests.exchange.world import DOMAIN

DAY_BLOCKS = 25  # in histories about money with small limits, so that withdrawals reach theirs
QUIET_BLOCKS = 15  # after a flood nobody sends anything, so that its lasting cost shows


class Verdicts(Mapping[bytes, bool]):
    """A verdict on every proof: one in sixteen is wrong, whatever it claims."""

    def __getitem__(self, name: bytes) -> bool:
        return name[0] >= 16

    def __iter__(self) -> Iterator[bytes]:
        return iter(())

    def __len__(self) -> int:
        return 0


class Blocks:
    """Draws each block from the state that the one before it has left."""

    def __init__(self, draw: Draw) -> None:
        self._draw, self._exchange, self._scenario = draw, draw.exchange, draw.scenario
        self.traffic, self.state_chain = Traffic(draw), StateChain(draw)
        self._quiet_until = 0
        self._epochs = 1
        self._trouble: tuple[str, str] | None = None  # with the reports of a market, by its symbol

    def next(self) -> BlockInput:
        """The block after the last one that was executed."""
        draw, exchange, scenario = self._draw, self._exchange, self._scenario
        height = exchange.height + 1
        time_ms = max(scenario.first_ms, exchange.time_ms + self._pause_ms())
        transactions = tuple(self._transactions(height))
        has_epochs = height > 1 and exchange.staking is not None
        epoch = self._epoch() if has_epochs and self._begins_epoch(time_ms) else None
        powers = exchange.inbox.powers if epoch is None else epoch.powers
        places = [place for place, power in enumerate(powers) if power and draw.chance(0.97)]
        if height == 1:
            places = list(range(len(powers)))
        observations, prices = self._observations(places), self._prices(places, time_ms)
        found = *trials(draw, places), *showing_reports(draw, places), *review_keys(draw)
        found += declines(draw, places) + key_reports(draw, places) + feed_reports(draw, places)
        found += self.state_chain.reports(places, epoch)
        clocks = voters_clocks(draw, places, time_ms)
        links = {"observations": observations, "prices": prices, "reports": found, "clocks": clocks}
        block = BlockInput(height, time_ms, transactions, epoch=epoch, proofs=Verdicts(), **links)
        if height > 1 and scenario.rates.pause and draw.chance(scenario.rates.pause):
            return replace(block, pauses=(self._any_pause(block),))
        return block

    def _any_pause(self, block: BlockInput) -> Pause:
        """One that a recovery could choose; markets and features as often as actions."""
        kind = self._draw.one("action", "market", "feature")
        found = possible_pauses(self._exchange, block)
        return self._draw.one(*(pause for pause in found if pause.kind == kind))

    def _pause_ms(self) -> int:
        draw = self._draw
        if self._scenario.topics[0] == "shop" and draw.chance(0.025):
            return draw.one(3, 14, 30) * DAY_MS
        if self._scenario.topics[0] == "funds" and draw.chance(0.02):
            return draw.one(60_000, 60_000, 3_600_000)
        has_days = self._scenario.topics[0] == "money" and self._scenario.has_small_limits
        if has_days and self._exchange.height % DAY_BLOCKS == DAY_BLOCKS - 1:
            return DAY_MS
        if draw.chance(0.005):
            return draw.one(4_000, 15_000, DAY_MS, 31 * DAY_MS, 10_000 * DAY_MS)
        return draw.one(0, 1, 300, 1_000, 1_000, 1_000, 1_000, 2_500)

    def _transactions(self, height: int) -> list[Transaction]:
        if height == 1:
            return self.traffic.open_accounts()
        if height <= self._quiet_until:
            return []
        if self._draw.chance(self._scenario.rates.flood):
            self._quiet_until = height + QUIET_BLOCKS
            return self.traffic.flood()
        return self.traffic.next_batch()

    # ---- validators ---------------------------------------------------------------------------

    def _begins_epoch(self, _time_ms: int) -> bool:
        return self._draw.chance(self._scenario.rates.epoch)

    def _epoch(self) -> EpochInput:
        """Some validators are slashed, jailed or released, and those who may are elected."""
        draw, staking = self._draw, self._exchange.staking
        registered, before = staking.registrations(), self._exchange.inbox.holders
        verdicts = [
            VerdictInput(holder, draw.one(0, 1, 50_000, PPM), draw.chance(0.6))
            for holder in before
            if holder and draw.chance(0.1)
        ]
        released = [one.operator for one in registered if one.unjail and draw.chance(0.7)]
        weights = [WeightInput(one, draw.one(0, 1, 7, AMOUNT_MAX)) for one in before if one]
        fit = [one.operator for one in registered if not one.leaving and not one.jailed]
        fit = [one for one in fit if draw.chance(0.93 if one in before else 0.3)]  # others attest
        holders = [holder if holder in fit or not fit else b"" for holder in before]
        for newcomer in (operator for operator in fit if operator not in before):
            place = holders.index(b"") if b"" in holders else len(holders)
            holders[place : place + 1] = [newcomer]
        scale = draw.one(1, 1, 2**32)
        powers = [draw.one(1, 1, 2, 5) * scale if holder else 0 for holder in holders]
        judged = verdicts, released, weights
        self._epochs += 1
        scored = scores_and_length(draw, verdicts)
        return EpochInput(self._epochs, *judged, holders, powers, bytes(32), *scored)

    def _observations(self, places: list[int]) -> tuple[tuple[int, Observation], ...]:
        """What validators see of the inbox and of rollup blocks, and now and then an accusation."""
        draw, entries = self._draw, self.traffic.inbox.entries
        fresh = entries[self._exchange.inbox.next_index :][:ENTRIES_PER_OBSERVATION_ITEMS_MAX]
        if not fresh and draw.chance(0.7):
            return ()
        accusation = (
            _accusation(draw.randint(1, 4), draw.chance(0.7)) if draw.chance(0.003) else None
        )
        inbox = len(entries), entries[-1].accumulator, fresh
        seen = Observation(7, bytes(32), *inbox, self._exchange.rollups.number, accusation)
        return tuple((place, seen) for place in places)

    # ---- prices -------------------------------------------------------------------------------

    def _prices(self, places: list[int], time_ms: int) -> tuple[Reported, ...]:
        """The reports of the validators. At times those of one market are missing, or disagree."""
        draw = self._draw
        self._move_prices()
        if draw.chance(0.15 if self._trouble else 0.01):
            trouble = draw.one("missing", "disputed"), draw.one(*draw.prices)
            self._trouble = None if self._trouble else trouble
        markets = [
            (number, market.symbol, draw.prices[market.symbol])
            for number, market in enumerate(self._exchange.markets)
            if market.is_perpetual and self._trouble != ("missing", market.symbol)
        ]
        usual = [Price(number, ticks, 0, 3) for number, _, ticks in markets]
        other = [
            Price(number, ticks * 97 // 100 if self._trouble == ("disputed", name) else ticks, 0, 3)
            for number, name, ticks in markets
        ]
        return tuple(Reported(place, time_ms, other if place % 2 else usual) for place in places)

    def _move_prices(self) -> None:
        """A random walk, with jumps towards the ends of the range and steps to liquidations."""
        draw, scenario, number = self._draw, self._scenario, self._draw.any_market()
        if draw.chance(0.2):
            draw.spot = within(draw.spot * draw.randint(985, 1_016) // 1_000, PRICE_TICKS_MAX)
        book = self._exchange.engine.books[number]
        symbol = book.symbol if book.order_entry else draw.one(*draw.prices)
        is_trading = book.order_entry is not None and not book.is_calling
        ticks, move = draw.prices[symbol], draw.one(*scenario.moves) if draw.chance(0.1) else 1
        if is_trading and draw.chance(scenario.rates.crash) and ticks > 2 * ENDING_TICKS_MIN:
            ending = ENDING_TICKS_MIN * draw.randint(1_005, 1_030) // 1_000
            ticks = draw.one(*[ending] * 6, ticks // 2, ticks * 3, 1, MARK_TICKS_MAX)
        elif is_trading and draw.chance(0.15):
            ticks = self._liquidating_price(number) or ticks
        else:
            ticks = round(ticks * draw.randint(1_000 - move, 1_000 + move) / 1_000)
        draw.prices[symbol] = within(ticks, MARK_TICKS_MAX)

    def _liquidating_price(self, market: int) -> int:
        """A price at or just beyond which a position is liquidated, if that is near; else 0."""
        draw, perpetuals = self._draw, self._exchange.perpetuals
        holders = sorted(
            one.account.address for one in perpetuals.clearing.contracts[market].holders
        )
        for address in draw.sample(holders, min(3, len(holders))):
            for position in perpetuals.margin(address).positions:
                price, mark = position.liquidation_price or 0, position.mark
                if position.market == market and abs(price - mark) * 10 < mark:
                    beyond = draw.one(0, 5, 20, 40, 100) * (-1 if position.size > 0 else 1)
                    return price * (10_000 + beyond) // 10_000
        return 0


@cache
def _accusation(validator: int, is_true: bool) -> Accusation:
    """That a validator of the genesis, counted from 1, has signed two rollup blocks as number 7."""
    key = AnchorKey(validator.to_bytes(32, "big"))
    signed = [
        SignedRollup(content, key.sign(rollup_digest(DOMAIN.chain_id, VAULT, 7, content)))
        for content in (b"a" * 32, b"b" * 32 if is_true or validator % 2 else OBJECTION)
    ]
    return Accusation(key.public, 7 if is_true else 8, *signed)
