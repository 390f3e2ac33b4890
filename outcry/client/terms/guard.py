"""Lets no action be signed that depends on terms which only one node has told.

    await guard.check(actions)        # before they are signed; returns at once after the first time

A sheet is confirmed if the wallet has stored it, if the chain shows it, if two of the trader's
nodes tell it, or if the trader approves it. Then it is stored. An action that only gets the trader
out needs no confirmation.
"""

from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from http import HTTPStatus
from itertools import chain

import trio

from outcry.client.evm.network_pin import NetworkPin
from outcry.client.faults import ClientFault, RecordUnusable, RefusedByNode
from outcry.client.logs import get_logger
from outcry.client.queries import term_sheets as sheets
from outcry.client.queries.sheet_reading import market_sheet
from outcry.client.queries.term_sheets import TermSheet
from outcry.client.terms.faults import TermsContradicted, TermsUnconfirmed
from outcry.client.terms.records import TermRecords
from outcry.client.terms.references import MARKET, TOKEN, Reference, references
from outcry.client.terms.witnesses import chain_proves, two_nodes_agree
from outcry.client.viewer import Viewer
from outcry.client.wallet import Wallet
from outcry.exchange.types.actions import (
    Action,
    Cancel,
    CancelAll,
    CancelClient,
    Transfer,
    Withdraw,
)

log = get_logger(__name__)

TermsApproval = Callable[[TermSheet], bool]
"""Is given a sheet that nothing else confirms, and returns whether the trader accepts it."""


class TermsGuard:
    """The confirmations of one connected wallet.

    Errors: `TermsUnconfirmed`, `TermsContradicted`, `RecordUnusable`.
    """

    def __init__(self, viewer: Viewer, wallet: Wallet, pin: NetworkPin) -> None:
        self.approve: TermsApproval | None = None
        self.own_fees: dict[int, int] = {}  # by token, the last payout fee that the trader gave
        self.records = TermRecords(wallet, viewer.network)
        self._viewer = viewer
        self._account = wallet.account
        self._pin = pin
        self._asking = trio.Lock()
        # Within a connection the terms behind a number never change.
        self._confirmed: set[Reference] = set()

    async def check(self, actions: Iterable[Action]) -> None:
        """Confirm all that these actions depend on."""
        for position, action in enumerate(actions):
            if isinstance(action, Withdraw):
                await self.check_payout_fee(action)
            for reference in references(action):
                if reference in self._confirmed or self._returns_home(action):
                    continue
                if isinstance(action, Cancel | CancelClient | CancelAll):
                    self._check_cancelled(reference[1])
                else:
                    await self._check_reference(reference, may_be_new=position > 0)

    async def check_token(self, number: int) -> None:
        """Confirm the terms of a token."""
        if (TOKEN, number) not in self._confirmed:
            await self._check_reference((TOKEN, number))

    async def check_deposit(self, number: int, endpoints: Sequence[str]) -> None:
        """Confirm a token, and compare it with the vault's however it was confirmed before.

        Errors: also those of `chain_proves`.
        """
        if number in self._viewer.known_tokens.later:
            await chain_proves(self._viewer, endpoints, number)
            await self.check_token(number)

    async def check_payout_fee(self, action: Withdraw) -> None:
        """Confirm a withdrawal's fee if it is the one that the node has named, and can earn."""
        tokens = self._viewer.known_tokens
        if action.token in tokens.later and action.fee not in (0, self.own_fees.get(action.token)):
            told = tokens[action.token].payout_fee_units or 0
            if action.fee == min(told, action.units - action.fee):
                await self.require(sheets.payout_fee_sheet(tokens, action.token))

    async def knows_payout_fee(self, token: int) -> bool:
        """Whether a token's payout fee can be offered without a question."""
        sheet = sheets.payout_fee_sheet(self._viewer.known_tokens, token)
        try:
            return sheet is None or await self.is_confirmed(sheet)
        except (TermsContradicted, RecordUnusable):
            return False

    def has_token(self, number: int) -> bool:
        """Whether a known token is in the genesis, or stored as the node tells it."""
        return self._has(sheets.token_sheet(self._viewer.known_tokens, number))

    def usable(self, routes: list[tuple[int, ...]]) -> list[tuple[int, ...]]:
        """The routes without unconfirmed markets, if there are any and nobody can be asked.

        Anybody can open a market, and must not stop a program's conversions with a better price.
        """
        if self.approve is not None or len(self._viewer.endpoints) > 1:
            return routes
        unconfirmed = {
            number
            for number in self._viewer._known.later.intersection(chain.from_iterable(routes))
            if (MARKET, number) not in self._confirmed
            and not self._has(market_sheet(self._viewer, number))
        }
        return list(filter(unconfirmed.isdisjoint, routes)) or routes

    async def learn_tokens(self, endpoints: Sequence[str]) -> None:
        """Store the later tokens that the chain shows, and skip the others."""
        for number in [one for one in self._viewer.known_tokens.later if not self.has_token(one)]:
            with suppress(TermsContradicted):
                await self._learn_token(number, endpoints)

    async def require(self, sheet: TermSheet | None) -> None:
        """Confirm a sheet. None stands for terms of the genesis."""
        if sheet is None or self.is_stored(sheet):
            return
        async with self._asking:
            if not await self.is_confirmed(sheet):
                if not (self.approve and self.approve(sheet)):
                    raise TermsUnconfirmed(sheet)
                self._keep(sheet)

    async def is_confirmed(self, sheet: TermSheet) -> bool:
        """Whether a sheet is confirmed without a question to the trader."""
        if self.is_stored(sheet):
            return True
        await self._compare_with_chain(sheet)
        if await two_nodes_agree(self._viewer, sheet):
            self._keep(sheet)
        elif self.records.is_expected(sheet.alone) and await self._pin.is_development():
            self._keep(sheet.alone)  # with real money, its opener confirms the number too
        return self.is_stored(sheet)

    def is_stored(self, sheet: TermSheet) -> bool:
        """Whether the wallet has a sheet and all that it rests on."""
        own, *parts = sheet.flattened()
        found = [self.records.has(one) for one in (own, *parts) if one is own or not one.can_change]
        return all(found)

    async def accept(self, sheet: TermSheet) -> None:
        """Store a sheet on the trader's word, unless the wallet or the chain contradicts it."""
        if not self.is_stored(sheet):
            await self._compare_with_chain(sheet)
        for one in sheet.flattened():
            self.records.put(one)

    def forget(self, subject: str) -> bool:
        """Delete the stored terms of a subject; whether there were any."""
        self._confirmed.clear()
        return self.records.remove(subject)

    def _has(self, sheet: TermSheet | None) -> bool:
        try:
            return sheet is None or self.is_stored(sheet)
        except TermsContradicted:
            return False

    async def _check_reference(self, reference: Reference, *, may_be_new: bool = False) -> None:
        """Confirm what a number stands for. It `may_be_new` if an earlier action can create it."""
        viewer, (kind, number) = self._viewer, reference
        if kind == MARKET:
            if not viewer._known.has_number(number):
                return  # the program has it from elsewhere
            sheet = market_sheet(viewer, number)
        elif kind == TOKEN:
            if number not in viewer.known_tokens:
                return
            sheet = sheets.token_sheet(viewer.known_tokens, number)
        else:
            subject = f"{kind}:{number}"
            sheet = viewer._shown.get(subject) or self.records.get(subject)
            if sheet is None:
                try:
                    sheet = await viewer.term_sheet(subject)
                except RefusedByNode as fault:
                    if may_be_new and fault.status == HTTPStatus.NOT_FOUND:
                        return  # no node has shown it, so the program has the number from elsewhere
                    raise
            else:  # what the node shows later must agree
                viewer._shown.note(sheet, viewer.endpoints[0])
        await self.require(sheet)
        self._confirmed.add(reference)

    def _check_cancelled(self, market: int) -> None:
        """Under a false number, a cancellation would end the stop losses of another market."""
        if sheet := market_sheet(self._viewer, market):
            self.records.check_number(sheet.alone)

    def _returns_home(self, action: Action) -> bool:
        """Whether it only moves tokens to the main account or the wallet, at no cost."""
        if isinstance(action, Withdraw):
            return action.recipient == self._account and not action.fee
        return isinstance(action, Transfer) and action.to == 0

    async def _compare_with_chain(self, sheet: TermSheet) -> None:
        """Store the later tokens of a sheet that the chain shows. Errors: `TermsContradicted`."""
        subjects = {one.subject for one in sheet.flattened()}
        for number, token in list(self._viewer.known_tokens.later.items()):
            if self._pin.endpoints and token.symbol in subjects:
                await self._learn_token(number, self._pin.endpoints)

    async def _learn_token(self, number: int, endpoints: Sequence[str]) -> None:
        try:
            is_proven = await chain_proves(self._viewer, endpoints, number)
        except TermsContradicted:
            raise
        except ClientFault as fault:  # the vault takes a token some time after its admission
            log.info("token_not_on_chain", token=number, fault=fault.sentence)
            return
        if is_proven and (sheet := sheets.token_sheet(self._viewer.known_tokens, number)):
            self._keep(sheet.alone)

    def _keep(self, sheet: TermSheet) -> None:
        for one in sheet.flattened():
            if not self.records.has(one):
                self.records.note(one)
