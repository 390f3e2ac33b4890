"""What an owner buys from the network, or reserves a bond for: names, markets, rooms and files."""

from pathlib import Path
from typing import Any

from outcry.client import Scope, Trader
from outcry.client.wallet import SCOPE_DEFAULT
from outcry.features.pricing.types.actions import BuyDownloads
from tests.lying.judge import Intent
from tests.lying.scenario import Scenario, both, confirmed
from tests.lying.world import User

STAKE = {"scope": SCOPE_DEFAULT | Scope.STAKE}
CONTRACT = bytes([9] * 20)


async def open_market(trader: Trader, user: User) -> Any:
    symbol = f"XOM-USD{user.number}"
    return await trader.listings.open_market(symbol, price_step="0.01", size_step="0.1")


async def open_room(trader: Trader, user: User) -> Any:
    return await trader.rooms.set_room(f"room-{user.number}", moderators=[user.friend])


def file_of(user: User) -> Path:
    return user.folder / "file"


async def upload(trader: Trader, user: User) -> str:
    file_of(user).write_text(f"{user.number:100}")
    return (await trader.put_file(file_of(user))).cid


async def lease(trader: Trader, user: User) -> str:
    cid = await upload(trader, user)
    await confirmed(trader, trader.leases.lease_file(file_of(user), 86_400))
    return cid


def downloads(user: User) -> Intent:
    """Download credit is paid to the account that the node names as its operator."""
    sellers = [user.world.operator().wallet.account, user.world.thief.account]
    return Intent({BuyDownloads: 1}, {"XOM": 1, "USD": 1}, 1, sellers)


SCENARIOS = [
    *both(
        "names.take",
        lambda t, user: t.names.take(f"user{user.number}"),
        "account name",
        "user{number}",
    ),
    *both(
        "listings.open_market",
        open_market,
        "market open",
        "XOM-USD{number} --price-step 0.01 --size-step 0.1",
        **STAKE,
    ),
    *both("rooms.set_room", open_room, "room open", "room-{number} --moderator friend", **STAKE),
    Scenario("room change", "room change room-{number} --slow 5", before=open_room, **STAKE),
    *both(
        "rooms.close_room",
        lambda t, user: t.rooms.close_room(f"room-{user.number}"),
        "room close",
        "room-{number}",
        before=open_room,
        **STAKE,
    ),
    *both(
        "leases.lease_file",
        lambda t, user: t.leases.lease_file(file_of(user), 2 * 86_400),
        "file put",
        "{folder}/file --lease 2d",
        before=upload,
    ),
    *both(
        "leases.end_lease",
        lambda t, user: t.leases.end_lease(user.made),
        "file end-lease",
        "{made}",
        before=lease,
    ),
    Scenario(
        "pricing.lease_file", lambda t, user: t.pricing.lease_file(file_of(user), 30), before=upload
    ),
    *both(
        "pricing.subscribe",
        lambda t, _: t.pricing.subscribe("premium_chat", 3),
        "fees subscribe",
        "premium-chat --months 3 --yes",
    ),
    *both(
        "pricing.buy_downloads",
        lambda t, _: t.pricing.buy_downloads(10),
        "fees buy-downloads",
        "10 --yes",
        intent=downloads,
    ),
    *both(
        "tokens.propose",
        lambda t, user: t.tokens.propose(f"T{user.number}", CONTRACT),
        "token propose",
        f"T{{number}} 0x{CONTRACT.hex()} --yes",
    ),
]
