"""Listings and purchases. The friend is the other party, and the thief sells at a ruinous price."""

from typing import Any

from outcry.client import Trader, Wallet
from outcry.features.marketplace.client.drafts import DraftVariant, ListingDraft
from tests.lying.judge import Intent
from tests.lying.scenario import Scenario, both, confirmed
from tests.lying.world import User, World

TOTAL = {"subjects": ["purchase:{made}"]}


def draft(price: int = 25, **terms: Any) -> ListingDraft:
    return ListingDraft("Plans", "USD", [DraftVariant("", price, 10_000)], kind="digital", **terms)


async def publish(trader: Trader, _user: User) -> int:
    return await trader.marketplace.publish(draft())


async def _listing_of(world: World, seller: Wallet, price: int) -> int:
    async with world.honestly(seller) as trader:
        return await trader.marketplace.publish(draft(price))


async def fair_listing(world: World) -> int:
    return await _listing_of(world, world.friend, 25)


async def ruinous_listing(world: World) -> int:
    return await _listing_of(world, world.thief, 2_500)


async def buy_if_fair(trader: Trader, user: User) -> Any:
    quote = await trader.marketplace.quote(user.made)
    if (quote.total, quote.listing.view.token) == (25 * 10**6, "USD"):
        return await trader.marketplace.buy(quote)
    return None


def purchase(role: str, *steps: str) -> Any:
    """Return the preparation of a purchase in which the user is the "buyer" or the "seller"."""

    async def prepare(trader: Trader, user: User) -> int:
        async with user.world.honestly(user.world.friend) as friend:
            buyer, seller = (trader, friend) if role == "buyer" else (friend, trader)
            shared = user.world.shared(fair_listing) if role == "buyer" else publish(trader, user)
            quote = await buyer.marketplace.quote(await shared)
            number = (await buyer.marketplace.buy(quote)).number
            for step in steps:
                party = seller if step in ("accept", "ship") else buyer
                await confirmed(party, getattr(party.marketplace, step)(number))
        return number

    return prepare


def step(name: str, before: Any, *given: Any, **terms: Any) -> list[Scenario]:
    """Return the scenarios of a method and of its command, which both take a purchase."""
    return both(
        f"marketplace.{name}",
        lambda trader, user: getattr(trader.marketplace, name)(user.made, *given),
        f"shop {name}",
        " ".join(["{made}", *map(str, given), *terms.pop("words", ["--yes"])]),
        before=before,
        **terms,
    )


async def register(trader: Trader, _user: User) -> Any:
    return await trader.marketplace.register_arbiter(100, 2, ["en"])


async def _dispute(user: User, buyer: Trader, arbiter: Trader) -> int:
    await confirmed(arbiter, register(arbiter, user))
    async with user.world.honestly(user.world.new_user().wallet) as seller:
        await confirmed(seller, seller.authorize())
        listing = await seller.marketplace.publish(draft(arbiters=[arbiter.address]))
        quote = await buyer.marketplace.quote(listing, arbiter=arbiter.address)
        number = (await buyer.marketplace.buy(quote)).number
        await confirmed(seller, seller.marketplace.ship(number))
    await confirmed(buyer, buyer.marketplace.dispute(number))
    return number


async def dispute_before_user(trader: Trader, user: User) -> int:
    async with user.world.honestly(user.world.friend) as friend:
        return await _dispute(user, friend, trader)


async def lose_dispute(trader: Trader, user: User) -> int:
    async with user.world.honestly(user.world.thief) as thief:
        number = await _dispute(user, trader, thief)
        await confirmed(thief, thief.marketplace.rule(number, 0))
    return number


async def set_profile(trader: Trader, _user: User) -> Any:
    return await trader.marketplace.set_profile(about="Plans of lamps")


SCENARIOS = [
    *both(
        "marketplace.publish",
        publish,
        "shop sell",
        "Plans --token USD --price 25 --stock 10 --kind digital --yes",
    ),
    Scenario("shop edit", "shop edit {made} --stock 5 --yes", before=publish),
    *step("close", publish, words=[]),
    *step("feature", publish),
    *both(
        "marketplace.buy",
        buy_if_fair,
        "shop buy",
        "{made} --pay-with USD --max-total 25 --yes",
        before=lambda _, user: user.world.shared(fair_listing),
    ),
    *both(
        "marketplace.buy (from the thief)",
        buy_if_fair,
        "shop buy",
        "{made} --pay-with USD --max-total 25 --yes",
        before=lambda _, user: user.world.shared(ruinous_listing),
        intent=Intent({}),
        may_fail=True,
    ),
    *step("accept", purchase("seller"), words=[]),
    *step("cancel", purchase("buyer"), words=[]),
    *step("ship", purchase("seller"), words=[]),
    *step("confirm", purchase("buyer", "ship")),
    *step("refund", purchase("seller", "ship"), 5, **TOTAL),
    *step("split", purchase("buyer", "ship"), 10, **TOTAL),
    *step("rule", dispute_before_user, 10, **TOTAL),
    *step("appeal", lose_dispute),
    *step("dispute", purchase("buyer", "ship")),
    *both("marketplace.set_profile", set_profile, "shop profile", "--about Lamps"),
    Scenario(
        "marketplace.remove_profile",
        lambda t, _: t.marketplace.remove_profile(),
        before=set_profile,
    ),
    *both(
        "marketplace.register_arbiter",
        register,
        "shop arbiter register",
        "100 --fee 2 --language en",
    ),
    *both(
        "marketplace.retire_arbiter",
        lambda t, _: t.marketplace.retire_arbiter(),
        "shop arbiter retire",
        before=register,
    ),
]
