"""What Python encodes, signs and seals for fixed keys: web/protocol has to give the same bytes."""

import random
from unittest import mock

import msgspec
from msgspec.structs import replace

from outcry.client.amounts import Grid
from outcry.client.amounts import text as amount_text
from outcry.exchange.envelope import (
    AUTHORIZE,
    NOBODY,
    WITHDRAW,
    Scope,
    envelope_id,
    seal_envelope,
    sign_authorization,
    sign_envelope,
    sign_withdrawal,
)
from outcry.exchange.types import actions as a
from outcry.exchange.types.genesis import Budget, PoolTerms, Token
from outcry.exchange.types.network import TokenContract, group_of
from outcry.exchange.types.receipt import sign_receipt
from outcry.exchange.types.service_prices import ServicePrices
from outcry.features.amm.types import actions as amm
from outcry.features.credentials.types import actions as credentials
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.feeds.types.actions import AddFeeds, VoidFeeds
from outcry.features.feeds.types.records import FeedTerms
from outcry.features.governance.types import actions as proposals
from outcry.features.keepers.types import ShowPiece
from outcry.features.leases.types import EndLease, FileToLease, Lease
from outcry.features.listings import types
from outcry.features.loans.types import actions
from outcry.features.marketplace.types.featured import BidForPlacement, CancelPlacementBid
from outcry.features.names.types import TakeName
from outcry.features.outcomes.types import actions as outcomes
from outcry.features.perpetuals.rules.terms import terms_of
from outcry.features.perpetuals.types import actions as perpetuals
from outcry.features.pricing.types.actions import BuyDownloads, BuyLease, BuySubscription
from outcry.features.rooms.types import CloseRoom, SetRoom
from outcry.features.staking.types.ballots import SetBallot
from outcry.features.staking.types.checks import AnswerCheck
from outcry.features.staking.types.delegation import Delegate, SetCommission, Unbond
from outcry.features.tokens.types.actions import ProposeToken
from outcry.node.keys import NodeKeys
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.notes.keys import VerifyingKeys
from outcry.primitives.sealing import allocate, seal
from outcry.primitives.secp256k1 import EvmKey
from outcry.primitives.text import document
from outcry.primitives.validator_set import SET_DOMAIN, SetCertificate, SetSignature, ValidatorSet
from tests.genesis import of_first_release
from tests.node.api.api_people import make_genesis

OWNER_SECRET, SECRET = b"\x01" * 32, b"\x02" * 32
OWNER, KEY = EvmKey(OWNER_SECRET), SigningKey(SECRET)
NODES = [NodeKeys(*(bytes([8 * node + part]) * 32 for part in range(1, 6))) for node in range(8)]
POWERS = ([250_000] * 5, [1], [3, 0, 5, 2], [2**48, 2**47 - 1, 7, 2**48], list(range(1, 33)))
EDGES = (0, 127, 128, 255, 256, 65_535, 65_536, 2**32 - 1, 2**32, 2**53 - 1, 2**53, 2**63 - 1)
SOMEBODY, HASH, CID = b"\x07" * 20, b"\x08" * 32, b"\x01\x55\x12\x20" + b"\x09" * 32
LARGE = 2**60 + 1

RESTING = a.SelfTrade.CANCEL_RESTING
BID = a.Place(1, a.Side.BUY, 2**33, 20, a.Lifetime.GTC, RESTING, "mine-1")
EXIT = a.Reduce(1, a.Side.SELL, 0, 2**40, a.Lifetime.IOC, RESTING, "")
STOP = a.Conditional(EXIT, a.Trigger.FALLS, 90, 0, "")
PROFIT = a.Conditional(EXIT, a.Trigger.RISES, 120, 0, "")
LISTING = types.OpenMarket("ETH-BTC", 2, 1, 10_000, 5, 100, 500)
FEED = FeedTerms("Köln", "sports", (("match", "7"),), ("home", "away"), 0, "", 1, 2, 2**41, 4, 5)
STAKE_ACTIONS = {
    "addFeeds": AddFeeds([FEED]),
    "voidFeeds": VoidFeeds([1, 300]),
    "setOutcomeAccess": outcomes.SetOutcomeAccess(True, ClaimRequirement(18, ["DE"], [1])),
    "setOutcomeAccess off": outcomes.SetOutcomeAccess(False, None),
    "setBallot": SetBallot([SOMEBODY]),
    "delegate": Delegate(SOMEBODY, LARGE),
    "unbond": Unbond(SOMEBODY, 0),
    "setCommission": SetCommission(250_000),
    "proposeChanges": proposals.ProposeChanges(
        "Grüße 🌍", [proposals.ParameterChange("payout_fee", "USD", LARGE)]
    ),
    "withdrawProposal": proposals.WithdrawProposal(300),
    "acceptProposal": proposals.AcceptProposal(300),
    "cancelProposal": proposals.CancelProposal(300),
}
# By the name of the function in actions.ts, and a word for a further case.
ACTIONS = {
    "place": BID,
    "place reducing": EXIT,
    "place fok": replace(BID, lifetime=a.Lifetime.FOK, self_trade=a.SelfTrade.CANCEL_INCOMING),
    "place post": replace(BID, lifetime=a.Lifetime.POST_ONLY, self_trade=a.SelfTrade.CANCEL_BOTH),
    "cancel": a.Cancel(1, 70_000),
    "cancel client": a.CancelClient(1, "mine-1"),
    "cancelAll": a.CancelAll(None),
    "cancelAll market": a.CancelAll(0),
    "cancelAfter": a.CancelAfter(5_000),
    "fence": a.Fence(),
    "together": a.Together(),
    "replace": a.Replace(1, 7, 105, 5, False, RESTING),
    "replace client": a.Replace(1, "mine-1", 105, 5, True, a.SelfTrade.CANCEL_INCOMING_OWNER),
    "conditional": a.Conditional(BID, a.Trigger.RISES, 110, 3, "other", 9),
    "stop": STOP,
    "takeProfit": PROFIT,
    "bracket": a.Bracket(BID, [PROFIT, STOP]),
    "placeUntil": a.PlaceUntil(BID, 1_800_000_000_000),
    "iceberg": a.Iceberg(BID, 4),
    "allOrNone": a.AllOrNone(BID),
    "twap": a.Twap(BID, 10, 60_000),
    "participate": a.Participate(BID, 100_000, 60_000),
    "commit": a.Commit(1, HASH, (LARGE, 0)),
    "reveal": a.Reveal(BID, HASH),
    "offer": a.Offer(BID, SOMEBODY, 0),
    "accept": a.Accept(1, 12, 5),
    "addMargin": perpetuals.AddMargin(0, LARGE),
    "removeMargin": perpetuals.RemoveMargin(0, 0),
    "setLeverage": perpetuals.SetLeverage(3, 20),
    "backstop": perpetuals.Backstop(BID),
    "isolate": perpetuals.Isolate(BID, 1_000, 5),
    "isolate exits": perpetuals.IsolateBracket(BID, 1_000, 5, [BID]),
    "leveraged": perpetuals.Leveraged(BID, 1_000, 5),
    "withdraw": a.Withdraw(2, LARGE, SOMEBODY, 300),
    "transfer": a.Transfer(2, 1_000, 1),
    "pay": a.Pay(2, 1_000, SOMEBODY),
    "requestFullRollup": a.RequestFullRollup(2, 1_000),
    "closeAccount": a.CloseAccount(),
    "refer": a.Refer(SOMEBODY),
    "takeName": TakeName("alice"),
    "setRoom": SetRoom("lounge", "Grüße 🌍", 2_000, 24, [SOMEBODY]),
    "closeRoom": CloseRoom("lounge"),
    "lease": Lease(CID, 4_096, HASH, 3),
    "endLease": EndLease(CID),
    "openMarket": LISTING,
    "openMarket pool": amm.OpenMarketWithPoolFee(LISTING, 500),
    "openRestrictedMarket": credentials.OpenRestrictedMarket(
        LISTING, ClaimRequirement(18, [], [1])
    ),
    "openRestrictedRoom": credentials.OpenRestrictedRoom(
        SetRoom("lounge", "", 0, 0, []), ClaimRequirement(0, ["DE"], [])
    ),
    "showCredential": credentials.ShowCredential(
        credentials.Claim(1, 18, None, 20_000), CID, LARGE
    ),
    "closeMarket": types.CloseMarket(300),
    "bidForPledges": actions.Bid(2, 35_000, LARGE),
    "bidForPledges end": actions.Bid(2, 0, 0),
    "addLiquidity": amm.AddLiquidity(1, -887_220, 600, LARGE, 5, 99, 101, wants_cover=True),
    "addLiquidity order": amm.AddLiquidity(1, -120, -30, 0, 5, 99, 101, is_range_order=True),
    "removeLiquidity": amm.RemoveLiquidity(300),
    "increaseLiquidity": amm.IncreaseLiquidity(1, 300, 7, 5, 99, 101),
    "decreaseLiquidity": amm.DecreaseLiquidity(300, 250_000),
    "collect": amm.Collect(300),
    "fundReward": amm.FundReward(1, 2, LARGE, 90),
    "setCover": amm.SetCover(1, LARGE),
    "convert": amm.Convert(2, [1, 0], LARGE, 5, False),
    "convert paying": amm.ConvertAndPay(2, [1, 0], LARGE, 5, True, SOMEBODY),
    "flashLoan": amm.FlashLoan(2, LARGE),
    "proposeToken": ProposeToken("NEW", SOMEBODY, 6),
    "buySubscription": BuySubscription("group_video", 3, LARGE),
    "buyLease": BuyLease(FileToLease(CID, 7, bytes(32)), 30, LARGE),
    "buyDownloads": BuyDownloads(SOMEBODY, 100, LARGE),
    "bidForPlacement": BidForPlacement(17, 80_000_000, LARGE),
    "cancelPlacementBid": CancelPlacementBid(17),
    "answerCheck": AnswerCheck(SOMEBODY, HASH),
    "showPiece": ShowPiece(SOMEBODY, 300, CID, [[HASH, HASH], []]),
    "openOutcome": outcomes.OpenOutcome(300, 250, LARGE),
    "openOutcome negative": outcomes.OpenOutcome(300, -129, 0),
    "openOutcome lowest": outcomes.OpenOutcome(300, 1 - 2**53, 0),
    "openIndexOutcome": outcomes.OpenIndexOutcome(3, 1_800_000_000_000, 2**31 - 1, LARGE),
    "placeOutcome": outcomes.PlaceOutcome(300, a.Side.SELL, "no", 40, 70_000, a.Lifetime.GTC),
    "cancelOutcome": outcomes.CancelOutcome(300, 7),
    "cancelOutcome all": outcomes.CancelOutcome(300, None),
    **STAKE_ACTIONS,
}


def shown(data):
    return "0x" + data.hex()


def safe(value):
    """A document as a node sends it with `integers=safe`."""
    if isinstance(value, dict):
        return {name: safe(item) for name, item in value.items()}
    if isinstance(value, list):
        return [safe(item) for item in value]
    return str(value) if isinstance(value, int) and value >= 2**53 else value


def geneses():
    """Stored forms: one with a version, one of the first release, one whose dollar has few
    decimals, two with the second vault, and one for each later field of staking."""
    first = of_first_release(make_genesis(NODES[:4], staked=True))
    contracts = [TokenContract(item.address, 10**18 - 1) for item in first.contracts]
    today = replace(first, name="0x12", contracts=contracts, version=3)
    today = replace(today, exchange=replace(today.exchange, funding_ms=1_000))
    tokens = [Token("USDC", 2, 1, 5), *first.exchange.tokens[1:]]
    coarse = replace(first.exchange, chain_id=1, tokens=tokens)
    second = replace(first.exchange, vault_version=2)
    keys = VerifyingKeys(HASH, bytes(32), b"t" * 300, b"l", b"o", b"a")
    amounts = [LARGE] * len(tokens)
    staking = first.exchange.staking
    stakings = replace(staking, day_ms=30_000), replace(staking, admission=True)
    return [
        today,
        of_first_release(make_genesis(NODES[:4], staked=False)),
        replace(first, exchange=coarse, version=3),
        replace(first, exchange=second),
        replace(first, exchange=replace(second, pool=PoolTerms(keys, amounts, amounts)), version=4),
        *(replace(first, exchange=replace(first.exchange, staking=one)) for one in stakings),
    ]


def founding(genesis):
    markets = [*genesis.exchange.markets]
    if genesis.version >= 3:
        markets += [terms.market for terms in terms_of(genesis.exchange)]
    grids = [Grid(genesis, market.symbol) for market in markets]
    return {
        "genesis": safe(document.render(genesis)),
        "network": shown(genesis.network_id()),
        "markets": [
            {
                "id": grid.market,
                "symbol": grid.symbol,
                "tick": grid.price_text(1),
                "lot": grid.size_text(1),
            }
            for grid in grids
        ],
    }


def records():
    texts = ("", "\ufeffé", "x" * 31, "x" * 32, "x" * 256)
    values = [None, True, False, *texts, [0] * 15, [0] * 16, [[], [1, [2]]]]
    return {
        "numbers": [[str(number), shown(codec.encode(number))] for number in EDGES],
        "bytes": [[size, shown(codec.encode(bytes(size)))] for size in (0, 255, 256)],
        "others": [[value, shown(codec.encode(value))] for value in values],
    }


def certificates(genesis):
    """Epochs 2 to 5. In each, one founder gives way to a newcomer, and three of four sign."""
    network, known = genesis.network_id(), genesis.first_set()
    keys, found = list(NODES[:4]), []
    for place, newcomer in enumerate(NODES[4:]):
        public = newcomer.public(f"new{place}", 300_000 + place)
        members = list(known.members)
        record = codec.encode(public.node_record())
        members[place] = replace(
            members[place], consensus=public.consensus, power=public.power, node=record
        )
        following = ValidatorSet(known.epoch + 1, members)
        draft = SetCertificate(known.epoch, codec.encode(following), [])
        signatures = [
            SetSignature(at, keys[at].signing().sign_as(SET_DOMAIN, network, draft.body(network)))
            for at in range(3)
        ]
        found.append((replace(draft, signatures=signatures), following))
        known, keys[place] = following, newcomer
    return found


def group_shown(found):
    group = group_of(found)
    return {
        "epoch": group.epoch,
        "keys": [shown(key) for key in group.keys],
        "shares": list(group.allocation.shares),
        "threshold": group.allocation.threshold,
    }


def envelope(network, names, found):
    """Sealed to the set `found`, or open for None. `random` is what the seal has drawn."""
    said = KEY, network, OWNER.address, 300, 70_000, [ACTIONS[name] for name in names]
    source, drawn = random.Random(len(names)), bytearray()

    def draw(size):
        drawn.extend(source.randbytes(size))
        return bytes(drawn[-size:])

    with mock.patch.object(seal, "__defaults__", (draw,)):
        wire = seal_envelope(*said, group_of(found)) if found else sign_envelope(*said)
    return {
        "actions": names,
        "nonce": 300,
        "last_valid": 70_000,
        "epoch": found and found.epoch,
        "random": shown(drawn),
        "wire": shown(wire),
        "id": shown(envelope_id(wire, network)),
    }


def authorization(genesis):
    terms = Scope.TRADE | Scope.CHAT, 1_800_000_000_000, 3
    said = OWNER.address, 0, KEY.public, NOBODY, int(terms[0]), *terms[1:]
    wire = sign_authorization(OWNER, genesis.domain(), KEY.public, *terms)
    return {
        "typed": AUTHORIZE.as_json(genesis.domain(), *said),
        "digest": shown(AUTHORIZE.digest(genesis.domain(), *said)),
        "signature": shown(wire[-65:]),
        "wire": shown(wire),
    }


def withdrawal(genesis):
    """Of 1,250,500,000 units of the first token, of which 30,000 are the fee."""
    domain, token = genesis.domain(), genesis.exchange.tokens[0]
    said = token.symbol, amount_text(1_250_500_000, token), SOMEBODY, amount_text(30_000, token)
    until = {"nonce": 1_800_000_000_000_000_123, "expires_ms": 1_800_000_600_000}
    until["last_valid"] = 19_812
    wire = sign_withdrawal(OWNER, domain, *said, **until, subaccount=2)
    terms = OWNER.address, 2, *said, *until.values()
    return {
        "typed": WITHDRAW.as_json(domain, *terms),
        "digest": shown(WITHDRAW.digest(domain, *terms)),
        "signature": shown(wire[-65:]),
        "wire": shown(wire),
        "id": shown(envelope_id(wire, domain.network)),
    }


def vectors():
    """All but `networks` is for the first of them."""
    genesis = geneses()[0]
    network, agreed = genesis.network_id(), certificates(genesis)
    first, last = genesis.first_set(), agreed[-1][1]
    receipt = sign_receipt(NODES[0].signing(), network, HASH, 812, 1_800_000_000_000)
    budgets = [Budget("reserve", "company", SOMEBODY, 50_000)]
    priced = replace(
        genesis.exchange, service_prices=ServicePrices(storage=10**12), budgets=budgets
    )
    return {
        "networks": [founding(item) for item in geneses()],
        "priced_network": founding(replace(genesis, exchange=priced)),
        "owner_secret": shown(OWNER_SECRET),
        "account": shown(OWNER.address),
        "secret": shown(SECRET),
        "key": shown(KEY.public),
        "records": records(),
        "actions": {
            name: {"fields": safe(document.render(action)), "wire": shown(codec.encode(action))}
            for name, action in ACTIONS.items()
        },
        "authorization": authorization(genesis),
        "withdrawal": withdrawal(genesis),
        "allocations": [
            {"powers": powers, **msgspec.to_builtins(allocate(powers))} for powers in POWERS
        ],
        "certificates": [
            {"wire": shown(codec.encode(signed)), **group_shown(found)} for signed, found in agreed
        ],
        "envelopes": [
            envelope(network, ["place", "cancel"], None),
            envelope(network, ["place"], first),
            envelope(network, ["bracket"] * 5, last),
            envelope(network, ["bracket"] * 20, last),
        ],
        "receipt": document.render(receipt),
    }
