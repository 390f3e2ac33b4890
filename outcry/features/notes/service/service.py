"""Wires up one node's services for the shielded pool.

    pool = node.service(Pool)
    pool.view(), pool.page(0, 100), await pool.carry(spend), pool.key_file()

A pool may open while the node runs, so nothing here remembers whether it is open.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

import trio
from msgspec.structs import replace

from outcry.answers.node import PoolStatus, Status
from outcry.exchange.types.genesis import ExchangeGenesis, Token
from outcry.features.funds.types.actions import BuyShares
from outcry.features.notes.service.account import CarryingAccount
from outcry.features.notes.service.faults import NotCarrying
from outcry.features.notes.service.key_file import KeyFile
from outcry.features.notes.service.key_sharing import KeySharing
from outcry.features.notes.service.proofs import Proofs
from outcry.features.notes.service.relayer import Relayer, open_pool
from outcry.features.notes.service.settings import PoolSection
from outcry.features.notes.types.actions import Spend
from outcry.features.notes.types.responses import (
    CarriedView,
    PoolKeysView,
    PoolPage,
    PoolTokenView,
    PoolView,
)
from outcry.node.faults import ConfigInvalid, NotFound
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from outcry.primitives import codec
from outcry.primitives.amounts import AmountSetting, parse_units
from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.field import to_word
from outcry.primitives.codec import Malformed
from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.keys import NO_CEREMONY, VerifyingKeys
from outcry.primitives.notes.tree import EMPTY_ROOT

if TYPE_CHECKING:  # `outcry doctor` does without the node
    from outcry.node.node import Node

_SWITCHED_OFF = "its operator has switched that off"
_KEY_ELSEWHERE = "its EVM key is with a signer"
POOL_SHOWN: Final = Shown(labels={"hidden_units": "token", "may_leave_units": "token"})
PROOFS_SHOWN: Final = Shown(frozenset({"checked", "delegated"}))
RELAYER_SHOWN: Final = Shown(frozenset({"sent", "refused"}), {"refused": "code"})


@dataclass(frozen=True)
class PoolStatistics:
    """The pool of private notes.

    entries            shieldings and private payments in the pool's log
    wrong_proofs       wrong proofs in blocks, each of which cost its relayer a bond
    hidden_units       units of this token in private notes and positions, and with lenders
    may_leave_units    units of this token that can still be withdrawn from the pool today
    """

    entries: int
    wrong_proofs: int
    hidden_units: dict[str, int]
    may_leave_units: dict[str, int]


def relayer_fees(
    fee_amounts: Mapping[str, AmountSetting], tokens: Sequence[Token]
) -> dict[int, int]:
    """Units by token for amounts by symbol, in any case. Errors: `ConfigInvalid`."""
    numbers = {token.symbol.upper(): number for number, token in enumerate(tokens)}
    fees = {}
    for symbol, amount in fee_amounts.items():
        number = numbers.get(symbol.upper())
        if number is None:
            raise ConfigInvalid(
                f"fees under [pool]: this network has no token {symbol}; name one of "
                f"{', '.join(numbers)}"
            )
        try:
            fees[number] = parse_units(amount, tokens[number].decimals)
        except Malformed as fault:
            raise ConfigInvalid(f"fees under [pool]: {fault.sentence}") from None
    return fees


class Pool(Service):
    """One node's service for the shielded pool, with all its parts.

    `relayer` is None if the node is not to relay, and `account` if its key is elsewhere.

    Errors: `ConfigInvalid`.
    """

    @staticmethod
    def check_machine(genesis: ExchangeGenesis) -> None:
        """See that a node can follow a network that has a pool, or may open one at any time.

        Without the kernel it would stop at the first note. Errors: `KernelMissing`.
        """
        if genesis.pays_notes:
            kernel.library()

    def __init__(self, node: "Node") -> None:
        super().__init__(node)
        self._exchange = exchange = node.exchange
        self._tokens = node.genesis.exchange.tokens
        self.proofs = Proofs()
        node.ledger.verify = self.proofs.of_block
        self.keys = KeySharing(node)
        self._deriving = trio.Lock()
        self.relayer: Relayer | None = None
        self._settings = settings = node.config.section(PoolSection)
        self._why_not = _KEY_ELSEWHERE if settings.carry else _SWITCHED_OFF
        fees = relayer_fees(settings.fees, self._tokens)
        self.account: CarryingAccount | None = None
        if node.keys.evm:
            self.account = CarryingAccount(node)
            if settings.carry:
                self.relayer = Relayer(self.account, exchange, self.proofs, fees, node.closed)

    async def run(self) -> None:
        """Check proofs, relay, and share the proving keys, until cancelled."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self.proofs.run, self._settings.workers)
            nursery.start_soon(self.keys.run)
            if self.relayer is not None:
                nursery.start_soon(self.relayer.run)

    async def prepare(self) -> None:
        """Read the file of proving keys. Errors: `ConfigInvalid`."""
        if not self._settings.keys:
            return
        path = self._node.config.path(self._settings.keys)
        self.keys.file = await trio.to_thread.run_sync(KeyFile.read, path)
        if self.is_open:
            self.keys.file.check(open_pool(self._exchange)[1].keys)

    @property
    def is_open(self) -> bool:
        """Whether the network takes private payments."""
        notes = self._exchange.notes
        return notes is not None and notes.terms is not None

    def view(self) -> PoolView:
        """The pool after the newest block."""
        now = self._exchange.height, self._exchange.time_ms
        if not self.is_open:
            return PoolView(False, *now, 0, 0, _hexed(to_word(EMPTY_ROOT)), [], None, None)
        notes, terms = open_pool(self._exchange)
        pool = notes.view()
        amounts = zip(self._tokens, pool.hidden, pool.may_leave, terms.fee_units, strict=True)
        tokens = [
            PoolTokenView(number, token.symbol, hidden, may_leave, fee)
            for number, (token, hidden, may_leave, fee) in enumerate(amounts)
        ]
        fields = *now, pool.entries, pool.leaves, _hexed(pool.root)
        offer = None if self.relayer is None else self.relayer.offer()
        return PoolView(True, *fields, tokens, self._keys_view(terms.keys), offer, notes.leaves_max)

    def _keys_view(self, keys: VerifyingKeys) -> PoolKeysView:
        return PoolKeysView(
            verifying=_hexed(codec.encode(keys)),
            proving=_hexed(keys.proving),
            ceremony=None if keys.ceremony == NO_CEREMONY else _hexed(keys.ceremony),
            is_served=self.keys.find(keys) is not None or keys == development_keys(),
        )

    def page(self, first: int, limit: int) -> PoolPage:
        """Up to `limit` entries of the log. Errors: `PoolClosed`."""
        entries = open_pool(self._exchange)[0].entries
        return PoolPage(first, len(entries), entries[first : first + limit])

    async def carry(self, spend: Spend | BuyShares) -> CarriedView:
        """See `Relayer.carry`."""
        if self.relayer is None:
            raise NotCarrying(self._why_not)
        return await self.relayer.carry(spend)

    async def derive_keys(self) -> None:
        """Get the file of the development keys, if the pool has those: no browser derives them."""
        async with self._deriving:
            if self.keys.file is None and open_pool(self._exchange)[1].keys == development_keys():
                self.keys.file = await trio.to_thread.run_sync(KeyFile.development)

    def key_file(self) -> KeyFile:
        """The file of proving keys that this node serves. Errors: `PoolClosed`, `NotFound`."""
        _, terms = open_pool(self._exchange)
        if (file := self.keys.find(terms.keys)) is None:
            raise NotFound("this node does not have the proving keys; use another one")
        return file

    def extend_status(self, status: Status) -> Status:
        if not self.is_open:
            return status
        trouble = self._why_not if self.relayer is None else self.relayer.trouble
        return replace(status, pool=PoolStatus(len(open_pool(self._exchange)[0].entries), trouble))

    def statistics(self) -> PoolStatistics:
        """Return the pool's statistics, or raise `PoolClosed`."""
        notes, _ = open_pool(self._exchange)
        pool = notes.view()
        symbols = [token.symbol for token in self._tokens]
        hidden = dict(zip(symbols, notes.publisher.held(), strict=True))
        may_leave = dict(zip(symbols, pool.may_leave, strict=True))
        return PoolStatistics(pool.entries, pool.wrong_proofs, hidden, may_leave)

    def metrics(self) -> Iterator[Metric]:
        if not self.is_open:
            return
        if self._node.closed() is None:  # old blocks would look like withdrawals
            yield from from_statistics("outcry_pool", self.statistics(), POOL_SHOWN)
        yield from from_statistics("outcry_proofs", self.proofs.statistics(), PROOFS_SHOWN)
        if self.relayer is not None:
            yield from from_statistics("outcry_carrier", self.relayer.statistics(), RELAYER_SHOWN)


def _hexed(data: bytes) -> str:
    return "0x" + data.hex()
