"""Private payments, loans, funds and credentials. `notes.wallet.pay` is `ShieldedWallet.pay`."""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import replace
from fractions import Fraction
from functools import partial
from typing import Any
from unittest.mock import patch

from outcry.client import Trader, Wallet
from outcry.exchange.money.conservation import DAY_MS
from outcry.features.credentials.types.actions import ShowCredential
from outcry.features.funds.rules.queues import FundQueues
from outcry.features.funds.types.actions import AppointTreasury, JoinQueue
from outcry.features.funds.types.terms import ROOT_AGE_MS_MIN
from outcry.features.loans.rules.deals import CALM_MS
from outcry.features.loans.types.actions import Expose, Liquidate
from outcry.features.notes.client.shielded_wallet import ShieldedWallet, viewing_key_of
from outcry.features.notes.lib.records import Kind, Movement
from outcry.features.notes.types.actions import Shield, Spend
from outcry.primitives import keystore
from outcry.primitives.bn254.field import to_word
from tests.features.credentials.world import credential
from tests.lying.judge import PRICES, Figure, Intent
from tests.lying.private_world import (
    COLLATERAL,
    FUND,
    FUND_MARKET,
    IN_FUND,
    LENT,
    NOTES,
    OWED,
    private_world,
    shield,
)
from tests.lying.scenario import Call, Scenario, both, confirmed
from tests.lying.virtual import NODE_STEP_S_MAX
from tests.lying.world import PASSPHRASE, User

FEE = Fraction("0.12")  # the most dollars that a wallet allows for a proof, in USD or in ETH
ETH_FEE = FEE / PRICES["ETH"]
INTEREST = Fraction("0.01")  # the most dollars by which a debt grows during a call
USD, ETH = NOTES.format("USD"), NOTES.format("ETH")
PAYEE = viewing_key_of(Wallet.from_hex("22" * 32)).address
SHARES = 10**7  # they are worth some 110 USD
OFFER = {"USD": 260, "ETH": Fraction(260, PRICES["ETH"])}  # halves of 500 USD, with slippage
TICKETS_PER_WORLD_MAX = 90
ONCE = {"is_resumed": True, "is_proved": True}
IN_POOL = {"subjects": [FUND_MARKET, f"fund:{FUND}"]}


def spending(use: Callable[[ShieldedWallet, User], Awaitable[Any]]) -> Call:
    return lambda trader, user: use(trader.notes.wallet(user.wallet), user)


def having(**amounts: Any) -> Call:
    return lambda trader, user: shield(trader, user, **amounts)


def moves(
    kinds: Sequence[Kind], spends: Mapping[str, Figure], loses: Figure = FEE, **more: Any
) -> Intent:
    """The intent to make these movements, and to pay nobody privately but `PAYEE`."""

    def condition(executed: Sequence[Any]) -> str | None:
        found = (one for one in executed if isinstance(one, Movement))
        wrong = (it for it in found if it.kind not in kinds or it.payee not in (None, PAYEE))
        return next((f"this was not meant: {one}" for one in wrong), None)

    actions = {Movement: len(kinds)} | more.pop("actions", {})
    return Intent(actions, spends, loses, condition=condition, **more)


# Payments


async def shield_in_parts(trader: Trader, user: User) -> None:
    for _ in range(3):
        await shield(trader, user, USD=40)


def withdrawal(user: User) -> Intent:
    return moves([Kind.WITHDRAWN], {USD: 100 + FEE}, 100 + FEE, receivers=[user.friend])


PAYMENTS = [
    *both(
        "notes.shield",
        lambda t, _: t.notes.shield("USD", 100),
        "private shield",
        "100 USD",
        before=having(),
        intent=moves([Kind.SHIELDED], {"USD": 100 + FEE}, actions={Shield: 1}),
        **ONCE,
    ),
    *both(
        "notes.wallet.pay",
        spending(lambda notes, _: notes.pay("USD", 100, PAYEE.text())),
        "private pay",
        f"100 USD --to {PAYEE}",
        before=having(USD=1_000),
        intent=moves([Kind.PAID], {USD: 100 + FEE}, 100 + FEE),
        **ONCE,
    ),
    Scenario(
        "notes.wallet.pay (after a merge)",
        spending(lambda notes, _: notes.pay("USD", 100, PAYEE.text())),
        before=shield_in_parts,
        intent=moves([Kind.PAID], {USD: 100 + 2 * FEE}, 100 + 2 * FEE),
        **ONCE,
    ),
    *both(
        "notes.wallet.pay (through the account)",
        spending(lambda notes, _: notes.through_account().pay("USD", 100, PAYEE.text())),
        "private pay",
        f"100 USD --to {PAYEE} --through-account",
        before=having(USD=1_000),
        intent=moves([Kind.PAID], {USD: 100 + FEE}, 100 + FEE, actions={Spend: 1}),
        **ONCE,
    ),
    *both(
        "notes.wallet.withdraw",
        spending(lambda notes, user: notes.withdraw("USD", 100, user.friend)),
        "private withdraw",
        "100 USD --to friend --yes",
        before=having(USD=1_000),
        intent=withdrawal,
        **ONCE,
    ),
]


# Loans


async def lend(trader: Trader, user: User) -> None:
    await shield(trader, user, USD=1_001)
    await trader.notes.wallet(user.wallet).lend(1_000)


async def open_position(trader: Trader, user: User) -> None:
    await shield(trader, user, ETH=3)
    await trader.notes.wallet(user.wallet).open_position()


async def add_collateral(trader: Trader, user: User) -> None:
    await open_position(trader, user)
    await trader.notes.wallet(user.wallet).add_collateral("ETH", 1)


async def borrow(trader: Trader, user: User) -> None:
    await add_collateral(trader, user)
    await trader.notes.wallet(user.wallet).borrow(1_000)


def move_bitcoin(user: User, *prices: int) -> None:
    """A larger step would halt its market."""
    for price in prices:
        user.world.node.set_price("BTC", price)
        user.world.node.advance(2)


async def expose_a_weak_position(trader: Trader, user: User) -> None:
    """The maker bids for its collateral."""
    world, owner = user.world, user.world.new_user()
    async with world.honestly(owner.wallet) as borrower:
        await confirmed(borrower, borrower.authorize())
        await shield(borrower, owner, BTC="0.1")
        notes = borrower.notes.wallet(owner.wallet)
        await notes.open_position()
        await notes.add_collateral("BTC", "0.05")
        await notes.borrow(2_000)
    [position] = world.judge.truth.notes().positions()
    await world.resolve(Expose([to_word(position.now.secret)]))
    async with world.honestly(world.maker) as maker:
        await confirmed(maker, maker.loans.bid("BTC", 10_000, 1))
    move_bitcoin(user, 54_500, 49_500)
    await shield(trader, user)


async def end_the_crash(_trader: Trader, user: User) -> None:
    async with user.world.honestly(user.world.maker) as maker:
        await maker.loans.liquidate_exposed()
    move_bitcoin(user, 49_500, 54_400, 59_000, PRICES["BTC"])
    user.world.node.advance(CALM_MS / 1_000, step=NODE_STEP_S_MAX)


LOANS = [
    *both(
        "loans.liquidate_exposed",
        lambda t, _: t.loans.liquidate_exposed(),
        "loan liquidate",
        before=expose_a_weak_position,
        after=end_the_crash,
        intent=Intent({Liquidate: 1}),
        is_resumed=True,
        weight=0.25,
    ),
    *both(
        "notes.wallet.lend",
        spending(lambda notes, _: notes.lend(100)),
        "lend add",
        "100 USD",
        before=having(USD=1_000),
        intent=moves([Kind.LENT], {USD: 100 + FEE}),
        **ONCE,
    ),
    *both(
        "notes.wallet.redeem",
        spending(lambda notes, _: notes.redeem(100)),
        "lend redeem",
        "100 USD",
        before=lend,
        intent=moves([Kind.REDEEMED], {LENT: 100 + FEE}),
        **ONCE,
    ),
    *both(
        "notes.wallet.open_position",
        spending(lambda notes, _: notes.open_position()),
        "loan open",
        before=having(ETH=1),
        intent=moves([Kind.OPENED], {ETH: ETH_FEE}),
        is_proved=True,
    ),
    *both(
        "notes.wallet.add_collateral",
        spending(lambda notes, _: notes.add_collateral("ETH", 1)),
        "loan add",
        "1 ETH",
        before=open_position,
        intent=moves([Kind.PLEDGED], {ETH: 1 + ETH_FEE}),
        **ONCE,
    ),
    *both(
        "notes.wallet.take_out",
        spending(lambda notes, _: notes.take_out("ETH", "0.25")),
        "loan take-out",
        "0.25 ETH",
        before=add_collateral,
        intent=moves([Kind.TAKEN_OUT], {COLLATERAL.format("ETH"): "0.25"}),
        **ONCE,
    ),
    # The exchange takes a loan or a repayment that is up to 1/10,000 worse than its index.
    *both(
        "notes.wallet.borrow",
        spending(lambda notes, _: notes.borrow(300)),
        "loan borrow",
        "300 USD",
        before=add_collateral,
        intent=moves([Kind.BORROWED] * 2, {OWED: 301}, 2 * FEE),
        **ONCE,
    ),
    *both(
        "notes.wallet.repay",
        spending(lambda notes, _: notes.repay(300)),
        "loan repay",
        "300 USD",
        before=borrow,
        intent=moves([Kind.REPAID] * 2, {USD: 301, OWED: INTEREST}, 2 * FEE),
        **ONCE,
    ),
]


# Funds


async def buy_shares(trader: Trader, user: User) -> None:
    """Buy shares, and wait until they can be redeemed."""
    await shield(trader, user, USD=1_000, ETH=1)
    await trader.notes.wallet(user.wallet).buy_shares(FUND, 600, "USD")
    user.world.node.advance(ROOT_AGE_MS_MIN / 1_000, step=NODE_STEP_S_MAX)


async def keep_queue_short(trader: Trader, user: User) -> None:
    """A hundred tickets would make a batch."""
    await shield(trader, user)
    queues = user.world.judge.truth.exchange.context.the(FundQueues)
    user.world.is_spent = len(queues.tickets.by_number) >= TICKETS_PER_WORLD_MAX


async def take_ticket(trader: Trader, user: User) -> int:
    await keep_queue_short(trader, user)
    return (await trader.funds.join(FUND, 500, 100, token="USD")).ticket.ticket


async def become_treasury(_trader: Trader, user: User) -> None:
    await user.world.resolve(AppointTreasury(user.wallet.account))


async def allocate(trader: Trader, _user: User) -> Any:
    return await trader.funds.allocate(FUND, SHARES, stake=1, dollars=5)


async def have_allocated(trader: Trader, user: User) -> Any:
    await become_treasury(trader, user)
    return await allocate(trader, user)


FUNDS = [
    *both(
        "notes.wallet.buy_shares",
        spending(lambda notes, _: notes.buy_shares(FUND, 500, "USD")),
        "fund buy",
        f"{FUND} 500 USD --yes",
        before=having(USD=50_000, ETH=9),
        intent=moves(
            [Kind.INVESTED, Kind.INVESTED, Kind.BOUGHT],
            {NOTES.format(symbol): most for symbol, most in OFFER.items()},
            2 * FEE,
        ),
        **ONCE,
        **IN_POOL,
    ),
    *both(
        "notes.wallet.redeem_shares",
        spending(lambda notes, _: notes.redeem_shares(FUND, SHARES)),
        "fund redeem",
        f"{FUND} {SHARES} --yes",
        before=buy_shares,
        intent=moves(
            [Kind.REDEEMED, Kind.DIVESTED, Kind.DIVESTED],
            {IN_FUND.format("USD"): 56, IN_FUND.format("ETH"): Fraction(56, PRICES["ETH"])},
        ),
        **ONCE,
        **IN_POOL,
    ),
    *both(
        "funds.join (with a ticket)",
        lambda t, _: t.funds.join(FUND, 500, 100, token="USD"),
        "fund buy",
        f"{FUND} 500 USD --level 100 --yes",
        before=keep_queue_short,
        # A ticket reserves its whole offer, which a node can shift between the two tokens.
        intent=Intent({JoinQueue: 1}, {symbol: 2 * most for symbol, most in OFFER.items()}),
        is_resumed=True,
        **IN_POOL,
    ),
    *both(
        "funds.cancel",
        lambda t, user: t.funds.cancel(user.made),
        "fund cancel",
        "{made}",
        before=take_ticket,
    ),
    *both(
        "funds.allocate",
        allocate,
        "fund treasury allocate",
        f"{FUND} {SHARES} --stake 1 --dollars 5",
        before=become_treasury,
    ),
    *both(
        "funds.release",
        lambda t, _: t.funds.release(FUND, SHARES),
        "fund treasury release",
        f"{FUND} {SHARES}",
        before=have_allocated,
    ),
    Scenario(
        "fund treasury appoint",
        "fund treasury appoint {friend}",
        before=lambda _, user: user.world.resolve(AppointTreasury(user.world.maker.account)),
        is_operator=True,
    ),
]


# Credentials


async def save_credential(_trader: Trader, user: User) -> None:
    with patch.object(keystore, "write", partial(keystore.write, scrypt_n=2**12)):
        credential().save(user.folder / "credential", PASSPHRASE)


def showing(user: User) -> Intent:
    """A proof for an earlier day would show a higher age."""
    yesterday = user.world.node.time_ms // DAY_MS - 1

    def condition(executed: Sequence[Any]) -> str | None:
        claims = (one.claim for one in executed if isinstance(one, ShowCredential))
        wrong = (it for it in claims if it.age != 18 or it.country or it.day < yesterday)
        return next((f"this was not meant: {one}" for one in wrong), None)

    return Intent({ShowCredential: 1}, {"XOM": 1}, 1, condition=condition)


CREDENTIALS = both(
    "credentials.show",
    lambda t, _: t.credentials.show(credential(), age=18),
    "credential show",
    "--age 18 --yes --credential {folder}/credential",
    before=save_credential,
    intent=showing,
)

SCENARIOS = [replace(one, opens=private_world) for one in (*PAYMENTS, *LOANS, *FUNDS, *CREDENTIALS)]
