"""Whatever the owners, their keys and their brokers ask for, accounts stay apart.

Balances are kept again from events alone. So nothing changes one but what an event says about that
very account: trades, transfers, deposits, withdrawals.
"""

from collections import Counter
from typing import Any

from hypothesis import given, settings
from hypothesis import strategies as st

from outcry.exchange import Admitted, BlockResult
from outcry.exchange.envelope import Scope
from outcry.exchange.types import events
from outcry.exchange.types.actions import Action, CancelAll, CloseAccount, Pay, Transfer, Withdraw
from outcry.primitives.ed25519 import SigningKey
from tests.exchange.world import ALL, BASE, FEES, QUOTE, Trader, World, buy, sell

NUMBERS = range(3)
HELD = 1  # the subaccount for which there are keys of its own
OWNING = ALL | Scope.TRANSFER
BROKER = b"\xb0" * 20
TAKING = events.Transferred, events.Withdrawn, events.AccountClosed

orders = st.builds(
    lambda make, price, size: make(price, size),
    st.sampled_from([buy, sell]),
    st.integers(1, 4),
    st.integers(1, 9),
)
units = st.integers(1, 900)
tokens = st.sampled_from([BASE, QUOTE])
actions = st.one_of(
    orders,
    orders,
    st.just(CancelAll(None)),
    st.builds(Transfer, tokens, units, st.sampled_from(NUMBERS)),
    st.builds(lambda token, paid, who: (Pay, token, paid, who), tokens, units, st.integers(0, 3)),
    st.builds(Withdraw, tokens, units, st.just(BROKER)),
    st.just(CloseAccount()),
)
signers = st.sampled_from(["owner", "owner", "key", "broker"])
asked = st.tuples(st.booleans(), st.sampled_from(NUMBERS), signers, actions)
flows = st.lists(st.lists(asked, min_size=1, max_size=4), max_size=8)


class Owners:
    """Two owners with three accounts each; the second accounts have keys of their own."""

    def __init__(self) -> None:
        self.world = World(funded=False)
        self.owners = self.world.alice, self.world.bob
        self.kept: Counter[tuple[bytes, int]] = Counter()
        for owner in self.owners:
            for token in (BASE, QUOTE):
                self.world.chain.add(owner.address, token, 5_000)
        self.run(*(owner.authorize(OWNING) for owner in self.owners), report=True)
        for owner in self.owners:
            key, broker = key_of(owner, "key"), key_of(owner, "broker")
            self.run(
                owner.authorize(OWNING, key=key, subaccount=HELD),
                owner.authorize(Scope.TRADE, key=broker, subaccount=HELD, broker=BROKER),
            )
            moved = [Transfer(token, 2_000, number) for token in (BASE, QUOTE) for number in (1, 2)]
            self.run(owner.envelope(*moved))

    def run(self, *transactions: Admitted, report: bool = False) -> BlockResult:
        deposits = self.world.chain.entries if report else []
        result = self.world.run(*transactions, report=deposits)
        for event in result.events:
            self._hear(event)
        for account in self.world.exchange.accounts.by_index:
            for token, wallet in enumerate(account.wallets):
                assert wallet.free + wallet.reserved == self.kept[account.address, token]
        return result

    def _hear(self, event: events.Event) -> None:
        kept = self.kept
        if isinstance(event, events.Deposited):
            kept[event.account, event.token] += event.units
        elif isinstance(event, events.Withdrawn):
            kept[event.account, event.token] -= event.units
        elif isinstance(event, events.Transferred):
            kept[event.account, event.token] -= event.units
            kept[event.recipient, event.token] += event.units
        elif isinstance(event, events.Filled):
            base, quote = event.size * 10, event.size * event.price * 2
            taker, maker = event.taker_account, event.maker_account
            buyer, seller = (taker, maker) if event.side == 1 else (maker, taker)
            kept[buyer, BASE] += base
            kept[buyer, QUOTE] -= quote
            kept[seller, QUOTE] += quote
            kept[seller, BASE] -= base
            for payer, fee, gets in (
                (maker, event.maker_fee, QUOTE if maker == seller else BASE),
                (taker, event.taker_fee, QUOTE if taker == seller else BASE),
            ):
                kept[payer, gets] -= fee
                kept[FEES, gets] += fee


def key_of(owner: Trader, name: str) -> SigningKey:
    return owner.key if name == "owner" else SigningKey((name[0].encode() + owner.address)[:16] * 2)


@settings(deadline=None)
@given(flows)
def test_accounts_stay_apart(flow: list[list[tuple[bool, int, str, Any]]]) -> None:
    run = Owners()
    for block in flow:
        signed: dict[bytes, tuple[Trader, int, str]] = {}
        batch = []
        for second, number, signer, action in block:
            owner = run.owners[second]
            key = key_of(owner, signer)
            admitted = owner.envelope(meant(run, action), key=key, subaccount=number)
            signed[admitted.id] = owner, number, signer
            batch.append(admitted)
        for event in run.run(*batch).events:
            if isinstance(event, events.Rejected | events.Authorized) or not hasattr(
                event, "source"
            ):
                continue
            owner, number, signer = signed[event.source]
            whose = [owner.at(number)]
            if isinstance(event, events.Transferred) and not number:
                whose += [owner.at(other) for other in NUMBERS]  # closing collects what is idle
            assert event.account in whose
            assert signer == "owner" or number == HELD
            assert signer != "broker" or not isinstance(event, TAKING)


def meant(run: Owners, action: Any) -> Action:
    """A payment names one of the four accounts that have an owner and something in them."""
    if not isinstance(action, tuple):
        return action
    kind, token, paid, who = action
    return kind(token, paid, run.owners[who % 2].at(who // 2))
