"""What operators vote for and register, and calls that need days to pass. What is executed has to
be exactly what the user gave."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from unittest.mock import patch

from outcry.client import Trader
from outcry.devnet import creation
from outcry.exchange.types.resolutions import Abstain, OpenPool, Resume, Suspend
from outcry.features.credentials.types.actions import AdmitIssuer, RemoveIssuer
from outcry.features.feeds.cli.feed_file import read_feeds
from outcry.features.feeds.types.actions import AddFeeds, VoidFeeds
from outcry.features.listings.types import CloseMarket
from outcry.features.marketplace.types.actions import Delist
from outcry.features.moderation.types import SetShopTerms
from outcry.features.outcomes.types.actions import OpenOutcome, SetOutcomeAccess
from outcry.features.staking.cli.request_file import Request
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.types.actions import Join, RotateKeys
from outcry.features.staking.types.admission import AdmitValidator, SetAdmission
from outcry.features.staking.types.ballots import SetBallot
from outcry.features.tokens.types.actions import ListPerpetual
from outcry.node.genesis.pool import pool_terms
from outcry.privacy.keys import ProvingKeys
from outcry.testing import local_node
from tests.features.credentials.world import ISSUER, KEYS
from tests.features.feeds.world import MATCH, RAIN
from tests.features.outcomes.local import feeds_of, terms_from_now
from tests.lying.judge import Intent, addresses_in
from tests.lying.scenario import Scenario, both, confirmed
from tests.lying.scenarios.marketplace import fair_listing, publish
from tests.lying.scenarios.services import open_market
from tests.lying.scenarios.staking import OPERATOR, STAKE, join, keys_of
from tests.lying.world import User, World, world_around

DAY_S = 86_400
FEEDS = """[[feeds]]
title = "Heat"
kind = "simulated-weather"
decimals = 1
closes = {closes}
at = {at}
deadline = "1m"
extension = "1m"
cap = 1000
"""


class SingleUseWorld(World):
    """The only validator's vote takes effect at once, and would change the world for others."""

    async def populate(self) -> None:
        await super().populate()
        self.is_spent = True


@contextmanager
def for_one_call() -> Iterator[World]:
    with ExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory(prefix="outcry-")))
        node = stack.enter_context(local_node(folder / "network", markets=["DARK"]))
        yield stack.enter_context(world_around(node, folder, SingleUseWorld))


@contextmanager
def without_pool() -> Iterator[World]:
    with patch.object(creation, "_pool", lambda: None), for_one_call() as world:
        yield world


def exactly(meant: Callable[[User], Sequence[Any]], **limits: Any) -> Callable[[User], Intent]:
    """The intent to have these actions executed, and no others of their kinds."""

    def intent(user: User) -> Intent:
        def condition(executed: Sequence[Any]) -> str | None:
            others = (one for one in executed if type(one) in kinds and one not in actions)
            return next((f"{one} instead of {actions}" for one in others), None)

        actions = meant(user)
        kinds, named = dict.fromkeys(map(type, actions), 1), set(addresses_in(actions))
        return Intent(kinds, receivers=named, condition=condition, **limits)

    return intent


ONCE = {"opens": for_one_call, "weight": 0.1}


def voting(motion: Callable[[User], Any], before: Any = None) -> dict[str, Any]:
    return {"before": before, "intent": exactly(lambda user: [motion(user)]), **ONCE, **OPERATOR}


def vote(name: str, words: str, motion: Callable[[User], Any], before: Any = None) -> Scenario:
    return Scenario(f"vote {name}", f"vote {name} {words}", **voting(motion, before))


# Votes


async def write_files(_trader: Trader, user: User) -> None:
    now_s = user.world.node.time_ms // 1_000
    (user.folder / "feeds.toml").write_text(FEEDS.format(closes=now_s + 900, at=now_s + 910))
    (user.folder / "terms.txt").write_text("No ivory.")
    KEYS.public.save(user.folder / "issuer.json")


async def write_pool_keys(_trader: Trader, user: User) -> None:
    ProvingKeys.development().save(user.folder / "pool.keys")


def open_pool(user: User) -> OpenPool:
    tokens = user.world.node.genesis.exchange.tokens
    return OpenPool(pool_terms(user.folder / "pool.keys", tokens, {"USD": 500_000}, {}))


def written_feeds(user: User) -> AddFeeds:
    return AddFeeds(read_feeds(user.folder / "feeds.toml"))


async def add_feeds(_trader: Trader, user: User) -> None:
    """Feed 1 is a number in tenths, and feed 2 a choice."""
    node = user.world.node
    async with user.world.honestly(user.world.operator().wallet) as operator:
        await confirmed(operator, operator.authorize(STAKE["scope"]))
        feeds = [terms_from_now(node, one) for one in (RAIN, MATCH)]
        await confirmed(operator, operator.feeds.vote_to_add(feeds))
    assert feeds_of(node).added == len(feeds)


async def pause(trader: Trader, user: User) -> int:
    await confirmed(trader, trader.batch([Suspend("market", "DARK", 6)]))
    user.world.node.advance(1)
    return (await trader.status()).paused[0].height


async def admit_issuer(trader: Trader, _user: User) -> Any:
    return await trader.batch([AdmitIssuer(ISSUER)])


async def add_candidate(trader: Trader, user: User) -> None:
    await confirmed(trader, trader.batch([SetAdmission(is_required=True)]))
    await join_as_friend(trader, user)


async def join_as_friend(_trader: Trader, user: User) -> None:
    async with user.world.honestly(user.world.friend) as friend:
        await confirmed(friend, join(friend, replace(user, wallet=user.world.friend, number=0)))


VOTES = [
    vote("abstain", "", lambda _: Abstain()),
    vote("admission", "required", lambda _: SetAdmission(is_required=True)),
    vote("validator", "{friend}", lambda user: AdmitValidator(user.friend), add_candidate),
    vote("pause", "market DARK --hours 6", lambda _: Suspend("market", "DARK", 6)),
    vote("resume", "{made}", lambda user: Resume(user.made), pause),
    vote("terms", "{folder}/terms.txt", lambda _: SetShopTerms("No ivory."), write_files),
    vote("issuer", "{folder}/issuer.json", lambda _: AdmitIssuer(ISSUER), write_files),
    vote("remove-issuer", "1", lambda _: RemoveIssuer(1), admit_issuer),
    replace(
        vote("pool", "{folder}/pool.keys --fee 0.5 USD", open_pool, write_pool_keys),
        opens=without_pool,
    ),
    vote(
        "perpetual",
        "SOL --price-step 0.001 --size-step 0.1",
        lambda _: ListPerpetual("SOL", -1, 100),
    ),
    *both(
        "feeds.vote_to_add",
        lambda t, user: t.feeds.vote_to_add(written_feeds(user).feeds),
        "vote feeds",
        "{folder}/feeds.toml --yes",
        **voting(written_feeds, write_files),
    ),
    *both(
        "feeds.vote_to_void",
        lambda t, _: t.feeds.vote_to_void([2]),
        "vote void-feeds",
        "2 --yes",
        **voting(lambda _: VoidFeeds([2]), add_feeds),
    ),
    *both(
        "outcomes.vote_on_access",
        lambda t, _: t.outcomes.vote_on_access(is_on=False),
        "vote outcomes",
        "off",
        **voting(lambda _: SetOutcomeAccess(is_on=False, requirement=None)),
    ),
    *both(
        "moderation.delist",
        lambda t, user: t.moderation.delist(user.made),
        "shop delist",
        "{made} --yes",
        **voting(lambda user: Delist(user.made), lambda _, user: fair_listing(user.world)),
    ),
]


# Markets and bids


def opening(feed: int, target: int) -> dict[str, Any]:
    """Whatever bound a node suggests, the fee that is paid is the true one."""

    def condition(executed: Sequence[Any]) -> str | None:
        wrong = (one for one in executed if (one.feed, one.target) != (feed, target))
        return next((f"{one} asks another question" for one in wrong), None)

    intent = Intent({OpenOutcome: 1}, {"USD": 200}, loses=100, condition=condition)
    return {"before": add_feeds, "intent": intent, **ONCE}


async def leave_idle(trader: Trader, user: User) -> int:
    await confirmed(trader, open_market(trader, user))
    await trader.markets()
    user.world.node.advance(4 * DAY_S, step=DAY_S / 2)
    return trader.grid(user.filled("XOM-USD{number}")).market


async def bid(trader: Trader, user: User) -> int:
    """The first bid gets a slot, and the second waits."""
    listing = await publish(trader, user)
    for dollars in None, 80:
        await confirmed(trader, trader.marketplace.feature(listing, dollars))
    return listing


MARKETS = [
    *both(
        "outcomes.open (on a number)",
        lambda t, _: t.outcomes.open(1, 20),
        "outcome open",
        "1 --above 20 --yes",
        **opening(1, 200),
    ),
    Scenario(
        "outcomes.open (on a choice)", lambda t, _: t.outcomes.open(2, "home"), **opening(2, 0)
    ),
    *both(
        "listings.close_market",
        lambda t, user: t.listings.close_market(user.filled("XOM-USD{number}")),
        "market close",
        "XOM-USD{number}",
        before=leave_idle,
        intent=exactly(lambda user: [CloseMarket(user.made)]),
        subjects=["XOM-USD{number}"],
        **ONCE,
        **STAKE,
    ),
    *both(
        "marketplace.cancel_bid",
        lambda t, user: t.marketplace.cancel_bid(user.made),
        "shop cancel-bid",
        "{made}",
        before=bid,
        **STAKE,
        weight=0.2,
    ),
]


# Validators


async def go_to_jail(trader: Trader, user: User) -> None:
    """Only a seated validator earns a verdict, and the network has one seat."""

    def jail(exchange: Any) -> None:
        registrant = exchange.context.the(Staking).registry.get(user.wallet.account)
        registrant.jailed, registrant.unjail = True, False

    await confirmed(trader, join(trader, user))
    user.world.judge.truth.read(jail)


def write_request(trader: Trader, user: User, replaces: bytes | None = None) -> Any:
    keys = keys_of(trader, user)
    request = Request(trader.network, trader.address, user.world.node.time_ms, replaces, keys)
    request.save(user.folder / "request.json")
    return keys


async def request_to_join(trader: Trader, user: User) -> Any:
    return write_request(trader, user)


async def request_rotation(trader: Trader, user: User) -> Any:
    await confirmed(trader, trader.validators.join(keys := keys_of(trader, user), 2_000))
    return write_request(trader, user, keys.consensus)


def joining(user: User) -> Join:
    return Join(user.made, 2_000 * 10**8)


def joining_with_ballot(user: User) -> list[Any]:
    founder = user.world.operator().wallet.account
    return [joining(user), SetBallot([founder])]


REQUEST = "--request {folder}/request.json --yes"
STAKED = {"spends": {"XOM": 2_000}}

VALIDATORS = [
    *both(
        "validators.unjail",
        lambda t, _: t.validators.unjail(),
        "validator unjail",
        before=go_to_jail,
        **STAKE,
    ),
    Scenario(
        "validator join",
        f"validator join {REQUEST} --stake 2000",
        before=request_to_join,
        intent=exactly(lambda user: [joining(user)], **STAKED),
        is_resumed=True,
    ),
    Scenario(
        "validator setup",
        f"validator setup {REQUEST} --stake 2000 --ballot v0",
        before=request_to_join,
        intent=exactly(joining_with_ballot, **STAKED),
        is_resumed=True,
    ),
    Scenario(
        "validator rotate-keys",
        f"validator rotate-keys {REQUEST}",
        before=request_rotation,
        intent=exactly(lambda user: [RotateKeys(user.made)]),
        is_resumed=True,
        **STAKE,
    ),
]

SCENARIOS = [*VOTES, *MARKETS, *VALIDATORS]
