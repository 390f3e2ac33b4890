"""The owners of a search for profit, and how scripts act for them."""

from collections import Counter
from collections.abc import Iterator

from outcry.exchange import EntryKind, Exchange, unsealed
from outcry.exchange.envelope import Envelope, SealedEnvelope
from outcry.exchange.types.actions import Action
from outcry.features.amm.rules import Amm
from outcry.primitives import codec
from tests.all_features.profit.setting import COIN, DOLLAR, INDEXES, PAR, QUIET, WATCHED
from tests.all_features.scenario import USD, XOM, Scenario
from tests.all_features.traffic import SEALED, Traffic, Transaction, admitted, key_of
from tests.all_features.values import Draw
from tests.exchange.world import NETWORK, InboxChain

LIFETIME_BLOCKS = 1_000

Script = Iterator[int | None]
"""Sends the transactions of one block at a time, and may yield a wait before the next, in ms."""


class ProfitDraw(Draw):
    """Random values around the outside prices, in all continuous markets of the genesis."""

    def __init__(self, scenario: Scenario, exchange: Exchange) -> None:
        super().__init__(scenario, exchange)
        self.prices, self.spot = dict(INDEXES), PAR

    def listed(self) -> list[int]:
        return [QUIET, WATCHED, *super().listed()]


class Owners:
    """Creates owners, and collects what they have `sent` for the next block.

    `honest` has the role of each honest owner, and `consent` the dollars that it has agreed to
    lose. Goods that it has given away count as negative consent: it expects to be paid for them.
    """

    def __init__(self, traffic: Traffic) -> None:
        self.traffic, self.draw, self.exchange = traffic, traffic.draw, traffic.draw.exchange
        self.honest: dict[bytes, str] = {}
        self.consent = Counter[bytes]()
        self.sent: list[Transaction] = []
        self._inbox = traffic.inbox
        traffic.inbox = RandomEntries(self._inbox, self)

    def join(self, xom: int = 0, usd: int = 0, role: str = ""):
        """Deposit whole tokens for a new owner, and authorize its key; use with `yield from`."""
        (owner,) = yield from self.join_all(1, xom, usd, role)
        return owner

    def join_all(self, count: int, xom: int = 0, usd: int = 0, role: str = ""):
        """`join` for several owners at once."""
        owners = [self.draw.randbytes(20) for _ in range(count)]
        for owner in owners:
            if role:
                self.honest[owner] = role
            self._inbox.add(owner, XOM, xom * COIN or 1)
            last = self._inbox.add(owner, USD, usd * DOLLAR or 1)
        while self.exchange.inbox.next_index <= last.index:
            yield
        while keyless := [one for one in owners if not self.exchange.accounts.known(one).keys]:
            self.sent += [self.traffic.main_key(owner, 0) for owner in keyless]
            yield
        return owners

    def send(self, owner: bytes, *actions: Action) -> None:
        """Send an open envelope."""
        self.sent.append(self.envelope(owner, *actions))

    def send_sealed(self, owner: bytes, *actions: Action) -> None:
        """Send an envelope whose actions no node can check before it has a place."""
        sealed = SealedEnvelope(*self._head(owner), 1, SEALED, self.draw.randbytes(64))
        self.sent.append(unsealed(admitted(sealed), codec.encode(actions)))

    def envelope(self, owner: bytes, *actions: Action) -> Transaction:
        """An open envelope of an owner's main account."""
        signature = self.draw.randbytes(64)
        return admitted(Envelope(*self._head(owner), codec.encode(actions), signature))

    def _head(self, owner: bytes) -> tuple[bytes, bytes, bytes, int, int]:
        last_valid = self.exchange.height + LIFETIME_BLOCKS
        return NETWORK, owner, key_of(owner), self.traffic.number(), last_valid

    def positions(self, owner: bytes) -> list[int]:
        """The numbers of an owner's positions in pools, the oldest first."""
        custody = self.exchange.context.the(Amm).custody
        return sorted(one.number for one in custody.positions(self.exchange.accounts.known(owner)))


class RandomEntries(InboxChain):
    """The inbox for random traders, whose money is limited and who cannot act for honest owners."""

    def __init__(self, inbox: InboxChain, owners: Owners) -> None:
        self.entries, self._owners = inbox.entries, owners

    def add(self, account, token, units, kind=EntryKind.DEPOSIT, actions=b""):
        context, wealth = self._owners.exchange.context, self._owners.draw.scenario.wealth
        if kind is EntryKind.DEPOSIT and token in context.tokens:
            units = min(units, wealth[USD] * context.size_units(token) // context.size_units(USD))
        if account not in self._owners.honest:
            super().add(account, token, units, kind, actions)
