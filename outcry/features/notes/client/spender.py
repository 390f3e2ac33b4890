"""The components with which a shielded wallet sends: its notes, a prover, and relayers."""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Final

import trio

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.envelopes.versions import require_live_rules
from outcry.client.logs import get_logger
from outcry.client.pending import PendingTransactions
from outcry.client.trader import Trader
from outcry.client.transport.http import Nodes
from outcry.client.viewer import Viewer
from outcry.client.wallet import Wallet
from outcry.features.notes.client.faults import (
    CarrierTooDear,
    NoCarrier,
    NotesTooSmall,
    OnlyViewing,
)
from outcry.features.notes.client.fees import fee_allowed
from outcry.features.notes.client.holdings import Holdings
from outcry.features.notes.client.keys import Prover
from outcry.features.notes.client.log import ProvenLog
from outcry.features.notes.client.pending import Begun
from outcry.features.notes.client.progress import Stages
from outcry.features.notes.client.relayers import OwnRelayer, Relayer, offering
from outcry.features.notes.client.spending import RECENT_S, Sending, Sent, TransferRequest
from outcry.features.notes.lib.keys import SpendingKey, ViewingKey
from outcry.features.notes.lib.planning import Step, Transfer, most
from outcry.features.notes.lib.tokens import note_token
from outcry.features.notes.lib.wallet import Wallet as NoteWallet
from outcry.primitives import codec
from outcry.primitives.bn254.field import from_word

log = get_logger("outcry.client.notes")

_ALL: Final = "all"
_KEYS_MISSING: Final = "get their file from a validator: no note leaves the vault without it"

Relayers = Callable[[], Awaitable[list[Relayer]]]
Surcharge = Callable[[], Awaitable[int]]


class Spender:
    """The parts of a `ShieldedWallet`. Only who has its `_turn` sends."""

    def __init__(
        self, viewer: Viewer, nodes: Nodes, key: Wallet | str, keys: Path | None, progress: Stages
    ) -> None:
        self._viewer = viewer
        self._nodes = nodes
        self._progress = progress
        self._wallet = None if isinstance(key, str) else key
        self._viewing = viewing_key_of(key)
        self._pool = ProvenLog(viewer, nodes, progress)
        self._holdings = Holdings(self._pool, self._viewing, progress)
        self._prover = Prover(nodes, self._pool, keys, progress)
        self._turn = trio.Lock()
        self._carrying: Trader | None = None

    @asynccontextmanager
    async def _looking(self) -> AsyncIterator[NoteWallet]:
        """The newest notes; a wallet sees to it that it could take them out of the vault."""
        async with self._holdings.newest() as wallet:
            if self._wallet is not None and not await self._prover.keep() and wallet.history:
                log.warning("proving_keys_missing", meaning=_KEYS_MISSING)
            yield wallet

    async def _send_once(self, request: TransferRequest, wanted: Transfer) -> Sent:
        """Send a transfer, or finish that of an earlier call which `wanted` the same."""
        return await self._send_noting(request, self._owner().payments, codec.encode(wanted))

    async def _send_unnoted(self, request: TransferRequest) -> Sent:
        """Send a transfer that does no harm twice."""
        return await self._send_noting(request, PendingTransactions(), b"")

    async def _send_noting(
        self, request: TransferRequest, files: PendingTransactions, wanted: bytes
    ) -> Sent:
        with Begun(Step, files, self._viewing, self._viewer.network + wanted) as begun:
            return await Sending(*self._parts(), begun).send(request)

    def _parts(self) -> tuple[bytes, SpendingKey, Holdings, Prover, Stages]:
        """What a `StepRunner` is made of."""
        key = spending_key_of(self._owner())
        return self._viewer.network, key, self._holdings, self._prover, self._progress

    def _relayers_for(
        self, token: int, fee_max: Amount | None, surcharge: Surcharge | None = None
    ) -> Relayers:
        """What finds the relayers for a fee in this token. Errors: `AmountOffGrid`.

        A `surcharge` is a node's word: it adds to their fees, and never to what is allowed.
        """
        parameters = self._viewer.genesis.exchange.tokens[token]
        allowed = None if fee_max is None else amounts.units(fee_max, parameters)
        return partial(self._relayers, token, allowed, surcharge)

    async def _relayers(
        self, token: int, allowed: int | None, surcharge: Surcharge | None
    ) -> list[Relayer]:
        """Return the relayers whose fees are within the limit.

        Errors: `NoCarrier`, `CarrierTooDear`.
        """
        exchange = self._viewer.genesis.exchange
        if allowed is None:
            allowed = fee_allowed(exchange.tokens[token], await self._pool.network_fee(token))
        extra = await surcharge() if surcharge else 0
        found: list[Relayer]
        if self._carrying is None:
            await require_live_rules(self._nodes)
            offers = await offering(self._nodes, token, len(exchange.tokens))
            found = [replace(offer, fee=offer.fee + extra) for offer in offers]
        else:  # what the network does not take of its fee comes back, but in public
            found = [OwnRelayer(self._carrying, self._holdings.view.tokens[token].fee + extra)]
        if not found:
            raise NoCarrier
        if found[0].fee > allowed:
            required, most_allowed = self._text(token, found[0].fee), self._text(token, allowed)
            raise CarrierTooDear(required, most_allowed, self._text(token, extra) if extra else "")
        return [relayer for relayer in found if relayer.fee <= allowed]

    async def _covered(self, token: int, units: int | None, fee: int) -> int:
        """These units, or without them all that can be sent. Errors: `NotesTooSmall`."""
        async with self._holdings.newest(RECENT_S) as wallet:
            return self._within(wallet, token, units, most(wallet.notes(), token, fee))

    def _within(self, wallet: NoteWallet, token: int, units: int | None, limit: int) -> int:
        """These units, or without them the `limit` of the notes. Errors: `NotesTooSmall`."""
        if not 0 < (units or limit) <= limit:
            held = self._text(token, wallet.balances().get(token, 0))
            raise NotesTooSmall(
                f"your notes hold {held}, of which {self._text(token, limit)} can be sent after "
                f"fees; {NotesTooSmall.advice}"
            )
        return units or limit

    def _units(self, token: int, amount: Amount) -> int | None:
        """None for "all". Errors: `AmountOffGrid`."""
        if str(amount).strip().lower() == _ALL:
            return None
        return amounts.units(amount, self._viewer.genesis.exchange.tokens[token])

    def _owner(self) -> Wallet:
        if self._wallet is None:
            raise OnlyViewing
        return self._wallet

    def _text(self, token: int, units: int) -> str:
        parameters = note_token(self._viewer.genesis.exchange, token)
        return f"{amounts.text(units, parameters)} {parameters.symbol}"


def viewing_key_of(key: Wallet | str) -> ViewingKey:
    """The viewing key of a wallet, or the one in a text. Errors: `Mistyped`."""
    return ViewingKey.parse(key) if isinstance(key, str) else spending_key_of(key).viewing


def spending_key_of(wallet: Wallet) -> SpendingKey:
    """The spending key that a wallet has imported, or else that of its account."""
    if wallet.spending:
        return SpendingKey(from_word(wallet.spending))
    return SpendingKey.of(wallet.evm.secret)
