"""The steps that free an owner's escrows, bonds and bids in the marketplace."""

from outcry.client.trader import Trader
from outcry.client.unwinding.draft import NOTHING, Draft, Planner, Stage
from outcry.exchange.types.actions import Action
from outcry.features.marketplace.types.actions import (
    CancelPurchase,
    CloseListing,
    RetireArbiter,
    SetProfile,
)
from outcry.features.marketplace.types.featured import CancelPlacementBid
from outcry.features.marketplace.types.terms import DAY_MS, UNBONDING_MS

_BONDS = "shop listings and profile"


async def _plan(draft: Draft[Trader]) -> None:
    for number, trader in draft.holders("escrow", "bond"):
        own, selling = f"0x{trader.address.hex()}", set[int]()
        for one in await trader.marketplace.all_purchases_of(trader.address, only="open"):
            if one.seller.address == own:
                selling.add(one.listing)
            elif one.buyer.address == own and "cancel" in one.buyer.steps:
                item = f"purchase {one.number}"
                units = draft.take(number, "escrow", item, locked=True)
                draft.release(number, "escrow", f"cancel {item}", units, CancelPurchase(one.number))
        await _close_shop(draft, number, trader, len(selling))
        await _retire(draft, number, trader)


async def _close_shop(draft: Draft[Trader], number: int, trader: Trader, selling: int) -> None:
    """Close listings and profile. The bonds of `selling` listings stay for their open sales."""
    shop, bonds = trader.marketplace, draft.take(number, "bond", _BONDS)
    if draft.has_all_rows and not bonds:
        return
    own = f"0x{trader.address.hex()}"
    listings = [one.number for one in await shop.listings_of(trader.address) if one.seller == own]
    if units := draft.take(number, "orders", "bids for featured places"):
        bids = [one.listing for one in (await shop.placements()).bids if one.listing in listings]
        what = "cancel the bids for featured places"
        draft.release(number, "orders", what, units, *map(CancelPlacementBid, bids))
    if selling:
        bound = {trader.staking.token: selling * (await shop.overview()).listing_bond}
        draft.wait(number, "bond", "shop listings", bound, "until their sales have ended")
        bonds.subtract(bound)
    actions: list[Action] = [*map(CloseListing, listings)]
    if not number and (await shop.member(trader.address)).profile:
        actions.append(SetProfile(None))
    if actions:
        draft.release(number, "bond", f"close the {_BONDS}", +bonds, *actions)
    elif +bonds:
        draft.wait(number, "bond", _BONDS, bonds, "until the listings have ended")


async def _retire(draft: Draft[Trader], number: int, trader: Trader) -> None:
    for own in await trader.marketplace.arbiters():
        if own.address != f"0x{trader.address.hex()}":
            continue
        until_ms = own.free_ms
        if own.is_active:
            draft.release(number, "bond", "retire as an arbiter", NOTHING, RetireArbiter())
            until_ms = None if own.cases else draft.time_ms + UNBONDING_MS
        units = draft.take(number, "bond", "arbiter", locked=True)
        reason = f"free {UNBONDING_MS // DAY_MS} days after retiring and the last case"
        draft.wait(number, "bond", "arbiter", units, reason, until_ms)


PLANNERS = [Planner(Stage.RELEASE, ("escrow", "bond"), _plan)]
