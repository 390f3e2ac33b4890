"""The private notes of one wallet on one network."""

from collections import Counter
from collections.abc import Awaitable, Callable
from copy import copy
from dataclasses import dataclass
from functools import partial
from typing import Final, Self

import trio

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.faults import InvalidKey
from outcry.client.genesis import check_receiver, find_token
from outcry.client.trader import Trader
from outcry.client.transport.polling import poll
from outcry.exchange.types.tokens import FIRST_FUND_ID
from outcry.features.funds.client.buying import ShareBuyer
from outcry.features.funds.client.redeeming import ShareRedeemer
from outcry.features.funds.lib.disclosure import TradeDisclosure, is_trade
from outcry.features.funds.lib.score_habits import with_proceeds
from outcry.features.loans.client.borrower import Borrower
from outcry.features.loans.client.lender import Lender
from outcry.features.notes.client.spender import viewing_key_of as viewing_key_of
from outcry.features.notes.client.spending import RECENT_S, TransferRequest
from outcry.features.notes.client.spending import Sent as Sent
from outcry.features.notes.lib import clues
from outcry.features.notes.lib.association import Association, AssociationSet, draft_association
from outcry.features.notes.lib.disclosure import disclose
from outcry.features.notes.lib.habits import Assessment, assess_on
from outcry.features.notes.lib.keys import PrivateAddress
from outcry.features.notes.lib.planning import Payment, Transfer, Withdrawal, check_transfer
from outcry.features.notes.lib.records import Kind, Movement
from outcry.features.notes.lib.tokens import note_token
from outcry.features.notes.types.errors import DayLimitReached
from outcry.primitives.bn254.field import to_word
from outcry.primitives.notes.entries import FundTrade, PoolEntry
from outcry.primitives.secp256k1 import ADDRESS_BYTES
from outcry.privacy.statements import ASSOCIATION

RECEIVED_DEADLINE_S: Final = 3_600.0  # then `wait_received` returns nothing


Approval = Callable[[int, Assessment], None]
"""Is given the units of a withdrawal and how well it hides; raises to stop it."""


@dataclass(frozen=True)
class PrivateBalance:
    """A private balance: the `units` of a token, and the number of unspent `notes`."""

    token: int
    symbol: str
    units: int
    notes: int


class ShieldedWallet(Lender, Borrower, ShareBuyer, ShareRedeemer):
    """The private notes, shares and positions of one wallet. Made by `viewer.notes.wallet`.

    Every call first syncs the new entries of the pool's log, and raises `NoPool` or `LogUnproven`
    if no node can prove them. The first call on a machine also downloads the proving keys, which
    you need to withdraw notes from the vault if the nodes disappear.
    """

    @property
    def address(self) -> str:
        """The wallet's private address for receiving payments. It does not reveal the account."""
        return self._viewing.address.text()

    @property
    def viewing_key(self) -> str:
        """A key that reveals all of the wallet's past and future notes and payments.

        It cannot be used to spend.
        """
        return self._viewing.text()

    # Reading

    async def balances(self) -> list[PrivateBalance]:
        """Return the total value of unspent notes for each token that the wallet holds."""
        genesis = self._viewer.genesis.exchange
        async with self._looking() as wallet:
            notes = Counter(note.token for note in wallet.notes())
            return [
                PrivateBalance(token, note_token(genesis, token).symbol, units, notes[token])
                for token, units in wallet.balances().items()
            ]

    async def history(self) -> list[Movement]:
        """Return the wallet's private transaction history, newest first.

        It covers receipts, spends, note merges, lending, collateral and borrowing.
        """
        async with self._looking() as wallet:
            return wallet.history[::-1]

    async def wait_received(
        self, *, after: int | None = None, deadline_s: float = RECEIVED_DEADLINE_S
    ) -> list[Movement]:
        """Wait for incoming payments, and return them oldest first.

        Only payments that arrive from now on count, or those after the log entry `after` if you
        pass it. Returns an empty list if none arrives within `deadline_s` seconds.
        """
        async with self._looking() as wallet:
            first = wallet.entries if after is None else after + 1

        async def ask() -> list[Movement] | None:
            async with self._holdings.newest() as wallet:
                new = [moved for moved in wallet.history if moved.entry >= first]
            return [moved for moved in new if moved.kind is Kind.RECEIVED] or None

        return await poll(ask, deadline_s) or []

    # Spending

    async def pay(
        self, token: str, amount: Amount, to: str, *, memo: str = "", fee_max: Amount | None = None
    ) -> Sent:
        """Pay an amount, or "all", to a private address.

        Only the payee can read the `memo`. The fee is charged in addition to the amount; set
        `fee_max` to accept a higher fee than usual.

        This call is safe to retry: if an identical payment has an unknown outcome, it finishes that
        payment instead. To make two equal payments, give them different memos.

        Errors: `Mistyped`, `MemoTooLong`, `OnlyViewing`, `NotesTooSmall`, `NoCarrier`,
        `CarrierTooDear`, `NoProvingKeys`; `Unsettled` if the payment may still be executed.
        """
        number, _ = find_token(self._viewer.genesis, token)
        payee = PrivateAddress.parse(to)
        payment = partial(Payment, number, payee=payee, memo=memo.encode(errors="replace").decode())
        return await self._send(number, amount, payment, fee_max, _nothing)

    async def withdraw(
        self,
        token: str,
        amount: Amount,
        to: bytes,
        *,
        fee_max: Amount | None = None,
        approve: Approval | None = None,
    ) -> Sent:
        """Unshield an amount, or "all", from notes to any account.

        The amount and the account are public. Before anything is sent, `approve` is called with the
        amount in units and its privacy `Assessment`, and can raise an exception to abort. Like
        `pay`, this call is safe to retry.

        Errors: any error from `pay`; `InvalidKey`; `PaidToNobody`; `DayLimitReached`.
        """
        number, _ = find_token(self._viewer.genesis, token)
        _check_account(to)
        check_receiver(self._viewer.genesis, to)

        async def check(units: int, fee: int) -> None:
            await self._check_day(number, units)
            if approve is not None:
                approve(units, await self._assess(number, units, fee, to))

        return await self._send(
            number, amount, partial(Withdrawal, number, recipient=to), fee_max, check
        )

    async def assess(self, token: str, amount: Amount, to: bytes) -> Assessment:
        """Estimate a withdrawal's anonymity set, and list the patterns that could identify you."""
        _check_account(to)
        number, parameters = find_token(self._viewer.genesis, token)
        units = amounts.units(amount, parameters)
        async with self._holdings.newest():
            view = self._holdings.view
        fee = view.carrier.fees[number] if view.carrier else view.tokens[number].fee
        return await self._assess(number, units, fee, to)

    def through_account(self) -> Self:
        """Return a shielded wallet that submits proofs from its own account, without a relayer.

        Everyone can see which account submitted them. If this shielded wallet came from a `Trader`,
        that trader's account is used.
        """
        other, viewer = copy(self), self._viewer
        other._carrying = (
            viewer
            if isinstance(viewer, Trader)
            else Trader(self._nodes, viewer.genesis, self._owner())
        )
        return other

    # Showing

    async def show(self, entry: int) -> str:
        """Create a proof that discloses one of the wallet's payments or fund trades.

        The payment can be incoming or outgoing. Verify the proof with `check_payment`.

        Errors: `NoSuchEntry`, `NothingToShow`.
        """
        async with self._holdings.newest():
            entry, found = self._entry_to_show(entry)
        if is_trade(found):
            return TradeDisclosure.of(self._viewing, entry, found).text()
        return disclose(self._viewing, entry, found).text()

    async def show_origin(self, entry: int, accounts: AssociationSet) -> str:
        """Prove that one of `accounts` shielded the money behind a withdrawal or fund trade.

        The proof does not reveal which account it was. Verify it with `check_origin`.

        Errors: `NoSuchEntry`, `NotAssociated`, `NoProvingKeys`.
        """
        async with self._holdings.newest():
            entry, withdrawal = self._entry_to_show(entry)
        drafted = draft_association(self._viewing, self._viewer.network, withdrawal, accounts)
        proof = await self._prover.prove(ASSOCIATION, *drafted)
        return Association(entry, to_word(accounts.root), proof).text()

    def _entry_to_show(self, number: int) -> tuple[int, PoolEntry]:
        """An entry with its number; of the two of a purchase, the second."""
        entry = self._pool.entry(number)
        if isinstance(entry, FundTrade) and not entry.proceeds:
            return number + 1, self._pool.entry(number + 1)
        return number, entry

    async def _send(
        self,
        token: int,
        amount: Amount,
        transfer_of: Callable[[int], Transfer],
        fee_max: Amount | None,
        check: Callable[[int, int], Awaitable[None]],
    ) -> Sent:
        """Send the units that `amount` says, unless `check` raises for them and their fee."""
        self._owner()
        units, relayers = self._units(token, amount), self._relayers_for(token, fee_max)
        check_transfer(transfer_of(units or 1))

        async def transfer(fee: int) -> Transfer:
            covered = await self._covered(token, units, fee)
            await check(covered, fee)
            return transfer_of(covered)

        async with self._turn:
            return await self._send_once(
                TransferRequest(relayers, transfer), transfer_of(units or 0)
            )

    async def _check_day(self, token: int, units: int) -> None:
        """Raise `DayLimitReached` up front, to avoid merging notes for a refused withdrawal."""
        may_leave = (await self._viewer.notes.pool()).tokens[token].may_leave
        if units > may_leave:
            raise DayLimitReached(
                f"only {self._text(token, may_leave)} more may leave the pool today; withdraw "
                "less, or wait until midnight UTC"
            )

    async def _assess(self, token: int, units: int, fee: int, to: bytes) -> Assessment:
        async with self._holdings.newest(RECENT_S) as wallet:
            trail = await self._holdings.trail()
            planned = clues.Withdrawal(self._now_ms, token, units + fee, fee, to)
            found = await trio.to_thread.run_sync(assess_on, trail, wallet.history, planned)
            if all(moved.token < FIRST_FUND_ID for moved in wallet.history):
                return found
            return with_proceeds(found, await self._scorer_for(wallet), wallet.history, planned)


async def _nothing(_units: int, _fee: int) -> None:
    pass


def _check_account(to: object) -> None:
    """Raise `InvalidKey` unless `to` is an address in bytes.

    Passing a string is an easy mistake, because `pay` takes its address as text.
    """
    if not isinstance(to, bytes) or len(to) != ADDRESS_BYTES:
        raise InvalidKey(
            f"an account is given as {ADDRESS_BYTES} bytes; convert its text with parse_address"
        )
