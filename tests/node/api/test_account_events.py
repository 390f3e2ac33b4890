"""Channel `account` tells of everything that changes a balance."""

from collections import Counter
from types import SimpleNamespace
from typing import Any, cast

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from outcry.answers import account_events as said
from outcry.exchange import BlockInput, BlockResult
from outcry.exchange.types.events import Event, Filled, Halted
from outcry.features.staking.types import event_views as staked
from outcry.node.api.channels.account import AccountChannel
from outcry.node.api.channels.event_table import complete, derived
from outcry.node.api.texts import hexed
from outcry.node.api.topics import Topic
from outcry.node.execution.fee_shares import fee_shares, fee_totals
from outcry.node.execution.feed import BlockUpdate
from tests.exchange.everything import MARKETS, POOLS, Everything
from tests.sizes import sized

BLOCKS = 60
STAKE_TOKEN = 0

STAKE = -1  # beside the tokens: all that an account has staked, as long as it is not free again

Balances = dict[bytes, dict[int, tuple[int, int]]]
"""By account and token: what is free and what is reserved."""


class Watched(Everything):
    """Every account is subscribed to; `heard` is what the last block told each of them."""

    def carry_out(self, block: BlockInput) -> BlockResult:
        exchange = self.exchange
        self.before, fees = self.balances_now(), fee_totals(exchange)
        result = super().carry_out(block)
        node = SimpleNamespace(
            genesis=SimpleNamespace(exchange=exchange.genesis), exchange=exchange
        )
        update = BlockUpdate(
            block.height,
            b"",
            block.time_ms,
            result,
            (),
            fee_shares(fees, fee_totals(exchange), exchange, result.events),
        )
        topics = [Topic("account", account=hexed(address)) for address in self.balances_now()]
        changes = AccountChannel(cast(Any, node)).changes(update, topics)
        self.heard = {change.topic.account: change.data for change in changes}
        self.check()
        return result

    def balances_now(self) -> Balances:
        return {
            account.address: {
                STAKE: (account.bonded, account.unbonding),
                **{
                    token: (wallet.free, wallet.reserved)
                    for token, wallet in enumerate(account.wallets)
                },
            }
            for account in self.exchange.accounts.by_index
        }

    def check(self) -> None:
        """What an account heard adds up to what happened to its balances."""
        for address, now in self.balances_now().items():
            before, name = self.before.get(address, dict.fromkeys(now, (0, 0))), hexed(address)
            if address in POOLS:
                continue  # they belong to nobody
            if now == before:
                continue
            assert name in self.heard, f"{name} heard nothing: {before} became {now}"
            told: Counter[int] = Counter()
            for view in self.heard[name].events:
                for token, units in moved(view, name):
                    told[token] += units
            for token, held in now.items():
                assert sum(held) - sum(before[token]) == told[token], self.heard[name].events


def moved(view: said.EventView, name: str) -> list[tuple[int, int]]:
    """Tokens and units that an event brings to the account, or below zero takes from it."""
    match view:
        case said.FilledView() | said.OfferTakenView():
            market = next(item for item in MARKETS if item.symbol == view.market)
            base, quote = view.size * market.lot_units, view.size * view.price * market.tick_units
            if view.side == "buy":
                return [(market.base, base - view.fee), (market.quote, -quote)]
            return [(market.base, -base), (market.quote, quote - view.fee)]
        case said.TransferredView():
            sign = (view.recipient == name) - (view.sender == name)
            return [(view.token, view.units * sign)]
        case said.DepositedView() | said.FeeSharedView():
            return [(view.token, view.units)]
        case staked.RewardedView() | staked.CollectedFeesView():
            return [(view.token, view.units)]
        case said.WithdrawnView() | said.ForfeitedView():
            return [(view.token, -view.units)]
        case said.LeasedView():
            return [(STAKE_TOKEN, -view.units)]
        case staked.StakeChangedView(change="bonded"):
            return [(STAKE_TOKEN, -view.units), (STAKE, view.units)]
        case staked.StakeChangedView(change="released"):
            return [(STAKE_TOKEN, view.units), (STAKE, -view.units)]
        case staked.SlashedView():
            return [(STAKE, -view.units)]
    return []


@settings(max_examples=sized(2, 50), deadline=None)
@given(st.integers(0, 2**64 - 1))
@pytest.mark.long
def test_whoever_listens_knows_why_a_balance_has_changed(seed):
    flow = Watched(seed)
    for _ in range(BLOCKS):
        flow.next_block()


def test_an_event_without_an_entry_stops_the_node_from_loading():
    entries = [(kind, lambda *_: ()) for kind in Event.__subclasses__()]
    assert complete(entries, Event.__subclasses__()).keys() == set(Event.__subclasses__())
    with pytest.raises(TypeError, match=r": Halted$"):
        complete([item for item in entries if item[0] is not Halted], Event.__subclasses__())
    with pytest.raises(TypeError, match=r": Filled$"):
        complete([*entries, (Filled, lambda *_: ())], Event.__subclasses__())


def test_a_view_is_not_derived_from_an_event_that_lacks_its_fields() -> None:
    with pytest.raises(TypeError, match="Halted lacks account, tier for TierChangedView"):
        derived(Halted, said.TierChangedView)
