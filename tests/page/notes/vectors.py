"""What a wallet in Python plans, drafts and finds: web/protocol has to do the same, to the byte.

A proof is replaced by its claim's context, which binds all that the action does not show.
"""

import json
from random import Random

from msgspec.structs import asdict, replace

from outcry.features.funds.lib.drafts import Outlay, draft_purchase, draft_redemption
from outcry.features.funds.lib.planning import offer_for
from outcry.features.funds.types.assets import FundAssets
from outcry.features.loans.lib.sealing import NOTHING_SEALED
from outcry.features.notes.lib.changes import Basis
from outcry.features.notes.lib.drafts import draft, shield
from outcry.features.notes.lib.faults import NotEnough
from outcry.features.notes.lib.planning import Intent, Payment, Step, Withdrawal, most, plan
from outcry.features.notes.lib.positions import new_opening
from outcry.features.notes.lib.records import Note
from outcry.primitives import codec
from outcry.primitives.bn254.field import to_word
from outcry.primitives.liquidity.arithmetic import root_at
from outcry.primitives.notes import entries as e
from outcry.primitives.notes.operations import Conversion
from tests.page.loan_vectors import DOLLAR, QUOTE
from tests.page.vectors import shown
from tests.privacy.wallet.log import CARRIAGE, FEE, Log, Person

USD, BTC, SHARES, FUND = 0, 1, 4, 192
BASIS = Basis.of(QUOTE, True)
ACCOUNT = b"R" * 20


def big(number):
    return f"{number}n"


def proofs(drafts):
    return [to_word(one.claim.context) * 4 for one in drafts]


class Story:
    """A log, and each of Ann's `steps` in it."""

    def __init__(self):
        self.log, self.steps, self.seeds = Log(), [], []
        self.ann, self.bob = Person(self.log, b"a" * 32), Person(self.log, b"b" * 32)

    def entropy(self, size):
        self.seeds.append(self.log.random.randbytes(size))
        return self.seeds[-1]

    def note(self, action, kind, token, size, **terms):
        order = {"kind": kind, "token": token, "size": big(size), **terms}
        step = {"entries": len(self.log.entries), "order": order, "seeds": self.seeds}
        self.steps.append(step | {"action": codec.encode(action)})
        self.seeds = []

    def append(self, shape, spend, **fields):
        self.log.entries.append(shape(**asdict(spend.entry(0, ACCOUNT)), **fields))

    def transfer(self, transfer, kind, size=0, **terms):
        """With the merges that it needs."""
        step = plan(self.ann.wallet.notes(), transfer, FEE).step
        made = draft(self.ann.wallet, self.ann.key, step, CARRIAGE, self.entropy)
        action = made.spend(*proofs([made]))
        self.note(action, kind, transfer.token, size or abs(transfer.units), **terms)
        if made.operation:
            loan = {"deed": made.operation, "fee_token": transfer.fee_token, "proceeds": 70}
            self.append(e.Dealing, action, **loan)
        else:
            self.log.spend(action)
        if step.transfer is None:
            self.transfer(transfer, kind, size, **terms)

    def borrow(self):
        opening = new_opening(self.ann.key.viewing, b"W" * 32, b"S" * 16)
        self.log.entries.append(e.Opened(0, replace(opening, sealed=NOTHING_SEALED)))
        for kind, units in (("add", 10**8), ("takeOut", -(10**6))):
            intent = BASIS.move_collateral(self.ann.wallet.positions()[0].now, BTC, 0, units)
            self.transfer(intent, kind, position=1, slot=0)
        for kind, shares in (("borrow", 10_000 * DOLLAR), ("repay", -5_000 * DOLLAR)):
            intent = BASIS.borrow(self.ann.wallet.positions()[0].now, USD, shares)
            self.transfer(intent, kind, abs(shares), position=1, dollar=big(DOLLAR))

    def buy(self, base, quote):
        wallet, offer = self.ann.wallet, {BTC: base, USD: quote}
        outlays = [
            Outlay(plan(wallet.notes(), Withdrawal(token, units, ACCOUNT), FEE).step, units)
            for token, units in offer.items()
        ]
        made = draft_purchase(wallet, self.ann.key, FUND, 500, outlays, CARRIAGE, self.entropy)
        action = made.action(proofs(made.drafts))
        amounts = [{"token": token, "units": big(units)} for token, units in offer.items()]
        self.note(action, "buyShares", FUND, 500, most=amounts)
        for spend, proceeds in (
            (action.base, []),
            (action.quote, [(BTC, 0), (USD, 3), (FUND, 500)]),
        ):
            self.append(e.FundTrade, spend, fund=FUND, fee_token=spend.token, proceeds=proceeds)

    def redeem(self):
        wallet = self.ann.wallet
        shares = Outlay(Step(FUND, [wallet.notes(FUND)[0].place], FEE), 200)
        made = draft_redemption(wallet, self.ann.key, shares, USD, CARRIAGE, self.entropy)
        action = made.action(proofs(made.drafts))
        self.note(action, "redeemShares", FUND, 200, feeToken=USD)
        self.append(e.FundTrade, action, fund=FUND, fee_token=USD, proceeds=[(BTC, 4), (USD, 5)])


def story():
    told = Story()
    ann, bob = told.ann, told.bob
    for units in (500, 400, 300):
        ann.shield(units)
    told.transfer(
        Payment(USD, 1_000, bob.address, "für dich"),
        "pay",
        payee=[bob.address.owner, bob.address.box_key],
        memo="für dich",
    )
    bob.pay(ann, 700, memo="back")
    told.transfer(Withdrawal(USD, 50, ACCOUNT), "withdraw", recipient=ACCOUNT)
    told.transfer(Intent(USD, 600, Conversion(SHARES), USD), "lend", into=SHARES)
    told.transfer(Intent(SHARES, 30, Conversion(USD), USD), "redeem", feeToken=USD)
    told.log.entries.append(e.FundOpening(0, FUND, 0, BTC, USD, -600, 600, ACCOUNT))
    ann.shield(2**60, BTC)
    told.buy(10, 120)
    told.redeem()
    ann.shield(9_000, account=ACCOUNT)
    told.buy(10, 8_000)  # of two origins
    told.borrow()
    return told


def choice(source, payee):
    """Random notes, and the first step and number of proofs of a payment and of a withdrawal."""
    held = [(source.randint(1, 12), source.randrange(3)) for _ in range(source.randrange(7))]
    notes = [
        Note(place, USD, units, origin.to_bytes(20), bytes(32), bytes(32), 0)
        for place, (units, origin) in enumerate(held)
    ]
    units = source.randint(1, 20)
    transfers = Payment(USD, units, payee), Withdrawal(USD, units, ACCOUNT)
    try:
        plans = [
            [one.proofs, *one.step.places] for one in (plan(notes, it, FEE) for it in transfers)
        ]
    except NotEnough:
        plans = [None, None]
    return {"held": held, "units": units, "most": most(notes, USD, FEE), "plans": plans}


def cost(tick, shares):
    assets = FundAssets(root_at(tick), -600, 600, shares, shares * 7**12, (shares * 3**15, 5**16))
    view = assets._asdict() | {"root": str(assets.root), "liquidity": str(assets.liquidity)}
    return {"view": view, "cost": [*assets.cost(10**9), *offer_for(assets, 10**9, 10_000)]}


def vectors():
    told, source = story(), Random(3)
    key, wallet = told.ann.key, told.ann.wallet
    found = {
        "texts": [key.text(), key.viewing.text(), key.address.text(), told.bob.address.text()],
        "shield": codec.encode(shield(key.viewing, USD, 5, entropy=bytes)),
        "entries": told.log.wires,
        "steps": told.steps,
        "quote": [QUOTE.index, *QUOTE.prices[:2]],
        "notes": [
            [
                one.place,
                one.token,
                big(one.units),
                one.origin,
                one.nullifier,
                big(sum(map(sum, wallet.path(one)))),
            ]
            for one in wallet.notes()
        ],
        "choices": [choice(source, key.address) for _ in range(200)],
        "costs": [cost(tick, shares) for tick in (-700, 17, 700) for shares in (0, 12_345)],
    }
    return json.loads(json.dumps(found, default=shown))
