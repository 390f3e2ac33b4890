"""The states in which a bounded register is full, and the envelopes that search it."""

from collections.abc import Iterator
from itertools import count, islice

from benchmarks.work.timing import Sample
from benchmarks.work.world import PRICE, LargeWorld
from outcry.exchange.money.accounts import KEYS_PER_ACCOUNT_MAX
from outcry.exchange.money.nonces import NONCE_WINDOW
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types import actions as core
from outcry.features.credentials.rules.feature import ISSUERS_ITEMS_MAX, SHOWINGS_ITEMS_MAX
from outcry.features.credentials.types import actions as credentials
from outcry.features.governance.rules import SCHEDULED_ITEMS_MAX, Governance
from outcry.features.governance.types import actions as proposing
from outcry.features.keepers.rules import Keepers, KeepersRecord
from outcry.features.keepers.types import PROOF_LEVELS_MAX, ShowPiece
from outcry.features.leases.rules import Leases
from outcry.features.leases.types import Lease
from outcry.features.marketplace.rules.arbiters import ARBITERS_ITEMS_MAX
from outcry.features.marketplace.rules.feature import Marketplace
from outcry.features.marketplace.rules.listings import SELLER_LISTINGS_ITEMS_MAX
from outcry.features.marketplace.rules.purchases import BUYER_PURCHASES_ITEMS_MAX
from outcry.features.marketplace.types.actions import Delist, SetArbiter, SetListing, Variant
from outcry.features.staking.rules.registry import VALIDATORS_REGISTERED_MAX
from outcry.features.staking.types.actions import Join, RotateKeys, TopUp
from outcry.features.staking.types.admission import AdmitValidator, SetAdmission
from outcry.features.staking.types.ballots import CHOICES_ITEMS_MAX, SetBallot
from outcry.features.staking.types.checks import AnswerCheck
from outcry.features.staking.types.delegation import Delegate, SetCommission, Unbond
from outcry.features.tokens.rules.admission import PROPOSALS_ITEMS_MAX
from outcry.features.tokens.types.actions import AdmitToken, ProposeToken
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.ipfs.pieces import PIECE_BYTES
from outcry.primitives.merkle import ARITY
from tests.exchange.perpetual_world import XOM
from tests.exchange.staking.staking_world import STAKE_MIN, unproved
from tests.exchange.world import Trader, buy, sell
from tests.features.marketplace.rules.world import order, terms


def many_candidates(world: LargeWorld) -> Iterator[Sample]:
    """Time registrations in a full registry, and votes among votes for many candidates."""
    world.resolve([SetAdmission(True)])
    keys = map(unproved, count(10))
    candidates = [world.owner() for _ in world.many(252)]
    for candidate in candidates:
        world.build(candidate, [Join(next(keys), STAKE_MIN)])
    others = world.open_accounts(VALIDATORS_REGISTERED_MAX - 256)
    for account in map(world.exchange.accounts.known, others):
        world.exchange.context.act(
            ActionContext(account, Join(next(keys), STAKE_MIN), bytes(32), 0)
        )
    for operator in world.operators[1:3]:
        world.build(operator, (AdmitValidator(one.address) for one in candidates))
    yield world.time(world.owner(), lambda: [Join(next(keys), STAKE_MIN)], 50)
    yield world.time_senders(candidates, lambda: [RotateKeys(next(keys))], runs=1)
    yield world.repeat(candidates[0], TopUp(1))
    yield world.repeat(world.operators[1], AdmitValidator(candidates[0].address))
    yield from _ballots_and_delegations(world, candidates, others[:CHOICES_ITEMS_MAX])


def _ballots_and_delegations(
    world: LargeWorld, operators: list[Trader], others: list[bytes]
) -> Iterator[Sample]:
    sender, crowd = operators[0], operators[:8]
    yield world.repeat(sender, SetBallot(others))
    yield world.repeat(sender, SetCommission(1))
    yield world.repeat(sender, AnswerCheck(sender.address, bytes(32)))
    yield world.time_senders(crowd, lambda: [Delegate(one, STAKE_MIN) for one in others], runs=1)
    yield world.repeat(sender, Delegate(operators[1].address, STAKE_MIN))
    yield world.time_senders(crowd, lambda: [Unbond(one, 1) for one in others], runs=3)


def many_applicants(world: LargeWorld) -> Iterator[Sample]:
    """Time the actions that go through all arbiters, issuers, showings or proposed tokens."""
    issuers = [
        credentials.Issuer(f"Issuer {number}", ["DE"], number.to_bytes(credentials.KEY_BYTES))
        for number in world.many(ISSUERS_ITEMS_MAX - 1)
    ]
    world.resolve([credentials.AdmitIssuer(issuer) for issuer in issuers])
    showing = credentials.ShowCredential(credentials.Claim(1, 18, "DE", 0), cid_of(b""), AMOUNT_MAX)
    arbiter = SetArbiter(STAKE_MIN, 0, ["en"])
    for _ in world.many(max(ARBITERS_ITEMS_MAX, SHOWINGS_ITEMS_MAX)):
        world.build(world.owner(), [arbiter, showing])
    proposals = (ProposeToken(f"T{number}X", number.to_bytes(20), 6) for number in count(1))
    owner, operator = world.owner(), world.operators[0]
    world.build(owner, islice(proposals, len(world.many(PROPOSALS_ITEMS_MAX))))
    yield world.repeat(owner, arbiter)
    yield world.repeat(owner, showing)
    yield world.repeat(operator, credentials.AdmitIssuer(issuers[-1]))
    yield world.repeat(operator, AdmitToken(1, "T1X", (1).to_bytes(20), 1))
    yield world.time(owner, lambda: list(islice(proposals, 8)))


def many_proposals(world: LargeWorld) -> Iterator[Sample]:
    """Time the largest proposals, and votes while as many as possible are scheduled."""
    governance, operator = world.exchange.context.the(Governance), world.operators[0]
    chosen = islice(governance.declared().values(), proposing.CHANGES_ITEMS_MAX)
    changes = [proposing.ParameterChange(one.name, one.subject, one.value) for one in chosen]
    proposal = proposing.ProposeChanges("x" * proposing.TEXT_CHARS_MAX, changes)
    for _ in world.many(SCHEDULED_ITEMS_MAX - 1):
        world.build(operator, [proposal])
        world.resolve([proposing.AcceptProposal(governance.proposed)])
    yield world.repeat(operator, proposing.CancelProposal(governance.proposed))
    numbers = count(governance.proposed + 1)
    yield world.time(operator, lambda: [proposal, proposing.WithdrawProposal(next(numbers))])
    world.build(operator, [proposal])
    yield world.repeat(operator, proposing.AcceptProposal(governance.proposed))


def longest_pieces(world: LargeWorld) -> Iterator[Sample]:
    """Time pieces with the longest proofs. Wrong ones take as long, and can be repeated."""
    owner, keepers = world.owner(), world.exchange.context.the(Keepers)
    world.build(owner, [Join(unproved(10), STAKE_MIN), Lease(cid_of(b""), 2**20, bytes(32), 9)])
    (lease,) = world.exchange.context.the(Leases).of_owner(owner.address)
    keepers.restore(KeepersRecord([], 0, 2**60, [(lease.number, 1, [(owner.address, 0)])]))
    proof = [[bytes(32)] * (ARITY - 1)] * PROOF_LEVELS_MAX
    yield world.repeat(owner, ShowPiece(owner.address, lease.number, bytes(PIECE_BYTES), proof))


def many_keys(world: LargeWorld) -> Iterator[Sample]:
    """Time blocks that hash the longest leaves, whose keys all have gaps in their nonces."""
    owners = [world.owner() for _ in world.many(64)]
    for owner in owners:
        world.run(*(world.authorization(owner, one) for one in range(1, KEYS_PER_ACCOUNT_MAX)))
        for key in list(world.exchange.accounts.known(owner.address).keys.values())[1:]:
            key.nonces.use(NONCE_WINDOW)
    world.build(owners[0], [buy(1, 1)])
    yield world.time_crowd(owners, core.CancelAfter(0))
    yield world.time_crowd(owners, buy(1, 1))
    yield world.time(world.owner(), lambda: [core.Pay(XOM, 1, one.address) for one in owners], 1)
    yield world.time_sweep(owners)


def many_listings(world: LargeWorld) -> Iterator[Sample]:
    """Time the delisting of a listing with many purchases, and the closing of the largest shop."""
    seller, buyer = world.owner(), world.owner()
    offered = terms(variants=[Variant(0, 10**7, BUYER_PURCHASES_ITEMS_MAX)])
    listing = SetListing(0, 0, offered, 90, False, AMOUNT_MAX)
    world.build(world.owner(), [listing])
    first = world.exchange.context.the(Marketplace).listings.by_number[1]
    world.build(buyer, (order(first) for _ in world.many(BUYER_PURCHASES_ITEMS_MAX)))
    world.build(seller, (listing for _ in world.many(SELLER_LISTINGS_ITEMS_MAX)))
    yield world.repeat(seller, listing)
    yield world.repeat(buyer, order(first))
    yield world.time_senders(world.operators, lambda: [Delist(first.number)], runs=1)
    yield world.time(seller, lambda: [core.CloseAccount()], 1, runs=1)


def many_stops(world: LargeWorld) -> Iterator[Sample]:
    """Time trades and new stop orders in a market with many trailing stops."""
    trails, maker = count(1_000), world.owner()
    stops = (core.Conditional(sell(1, 1), core.Trigger.FALLS, 1, trail, "") for trail in trails)
    world.build(maker, [sell(4 * PRICE + at, 1) for at in range(40)])
    for _ in world.many(1_000):
        world.build(world.owner(), islice(stops, 10))
    yield world.time(world.owner(), lambda: [buy(0, 1, lifetime=core.Lifetime.IOC)], 10)
    yield world.time(world.owner(), lambda: list(islice(stops, 1)))
    world.build(maker, [buy(PRICE, 1)])
    taker, meter = world.owner(), world.exchange.engine.meter
    meter.is_enforced = True  # or it would not count the triggered orders
    yield world.time(taker, lambda: [sell(PRICE, 1)], 1, runs=1)
    meter.is_enforced = False
    while world.exchange.triggers.due:
        world.run()
