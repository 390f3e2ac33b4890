"""A trader's money between the chain and the exchange, and actions through the vault."""

from abc import abstractmethod
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager

import trio
from msgspec import msgpack

from outcry.answers.settlement import ClaimView, WithdrawalWait
from outcry.client import amounts
from outcry.client._withdrawing import Withdrawing
from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import Submission
from outcry.client.envelopes.versions import require_live_rules
from outcry.client.evm.chain import BROKEN_TOKEN_FAULTS, Chain, Mined
from outcry.client.evm.payable import check_deposit, check_withdrawal
from outcry.client.faults import (
    ChainRefused,
    ChainUnreachable,
    ClientFault,
    NotCredited,
    NotMainAccount,
    Reverted,
    Unmined,
)
from outcry.client.genesis import check_receiver, check_receivers
from outcry.client.logs import get_logger
from outcry.client.orders.unconfirmed import Note
from outcry.client.terms.guard import TermsGuard
from outcry.client.transport.polling import poll
from outcry.client.views import AccountView, Status
from outcry.exchange.admission import check_actions
from outcry.exchange.types.actions import Action, RequestFullRollup, Withdraw
from outcry.exchange.types.faults import InsufficientFunds, OversizedEnvelope, UnknownRecipient
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives import codec
from outcry.primitives.evm.anchors import ACTIONS_BYTES_MAX

log = get_logger(__name__)

CREDITED_DEADLINE_S = 1_800.0  # a deposit waits for finality, about 20 minutes on Ethereum
RECEIVED_DEADLINE_S = 120.0  # a withdrawal waits for the next rollup block
PAYOUT_S = 15.0  # what validators have not sent by then is claimed by the wallet
RECLAIM_PAUSE_S = 5.0  # after a claim that no longer fitted the vault's allowance
_NOT_FINAL = "not final yet"  # the vault's reason while a window lasts


class Money(Withdrawing):
    """The methods of `Trader` that deposit and withdraw."""

    _is_insisting: bool
    _chain: Chain | None
    _terms: TermsGuard

    @property
    @abstractmethod
    def chain(self) -> Chain:
        """The EVM chain. Errors: `NoChain` when no endpoint was given."""

    # In

    async def deposit(
        self,
        token: str,
        amount: Amount,
        *,
        another: bool = False,
        until_credited: bool = False,
    ) -> Mined:
        """Deposit tokens from the wallet into the vault.

        Use `wait_credited` to wait until you can trade with them.

        This call is safe to retry: if an identical deposit has an unknown outcome, it waits for
        that deposit instead of sending a new one. Pass `another=True` to send a new one anyway. If
        `until_credited` is true, this protection lasts until `wait_credited` has seen the deposit.

        Errors: `InsufficientFunds`; `UnknownRecipient` for a subaccount that is not open;
        `TokenUnpayable` if the vault could not pay the token back; `NetworkUnnamed`.
        """
        number, parameters = self.known_tokens.find(token)
        units = amounts.units(amount, parameters)
        check_receiver(self.genesis, self.address)
        if self._number and self._number not in [item.subaccount for item in await self.accounts()]:
            raise UnknownRecipient(
                f"subaccount {self._number} is not open; transfer something to it first"
            )
        if another or not self.chain.has_begun(number, units, self.address):
            await require_live_rules(self._nodes)
            await self._check_owned(number, units)
            back = Withdraw(number, units, self.wallet.account, 0)
            await check_deposit(self.chain, self.status, back, parameters.symbol)
        return await self.chain.deposit(
            number, units, self.address, another=another, until_credited=until_credited
        )

    async def _check_owned(self, number: int, units: int) -> None:
        """Raise `InsufficientFunds` if the wallet's on-chain balance is below `units`."""
        parameters = self.known_tokens[number]
        owned = await self.chain.token_balance(number) // self.known_tokens.contracts[number].scale
        if owned < units:
            raise InsufficientFunds(
                f"{self.wallet.address} has {amounts.text(owned, parameters)} {parameters.symbol} "
                f"on the chain, less than the {amounts.text(units, parameters)} to deposit; "
                "deposit less, or send more there first"
            )

    async def wait_credited(
        self, deposit: Mined, *, deadline_s: float = CREDITED_DEADLINE_S
    ) -> AccountView:
        """Wait until the exchange has credited a deposit, and return the account.

        Errors: `NotCredited` on timeout. The deposit may still be credited later.
        """
        number = -1 if deposit.entry is None else deposit.entry

        async def ask() -> AccountView | None:
            nonlocal number
            consumed = (await self.status()).evm.entries_consumed
            if consumed <= number:
                return None
            if self._chain is not None and deposit.entry is not None:
                # If the chain reverted its block, another deposit has its number by now.
                now = await self._chain.entry_now(deposit)
                number = number if now is None else now
                if now is None or consumed <= now:
                    return None
            return await self.account(self.address)

        found = await poll(ask, deadline_s)
        if found is None:
            raise NotCredited(number, deadline_s)
        self.wallet.notes.end_of(deposit.tx)
        return found

    # Out

    async def withdraw(
        self,
        token: str,
        amount: Amount,
        recipient: bytes | None = None,
        *,
        fee: Amount | None = None,
    ) -> Submission:
        """Withdraw tokens to the wallet's on-chain address, or to `recipient`.

        `withdrawal` builds the action without sending it.

        `fee` goes to the sender of the payout transaction, and can be at most half the amount. It
        defaults to the fee that validators charge. If you offer less, you have to `claim` the
        tokens yourself.

        The wallet's EVM key signs the withdrawal, so no trading key is needed. For another owner's
        account, the trading key signs it and needs the `withdraw` scope.

        Every call makes a new withdrawal. Use `withdrawing` if you need to retry safely.

        Errors: `PaidToNobody`; `TokenUnpayable` if the token's issuer has frozen the payment.
        """
        action = self.withdrawal(token, amount, recipient, fee=fee)
        known = self._known.parameters_height
        status = await self._status_for_signing(action)
        if self._known.parameters_height != known:  # the payout fee may be among the changes
            action = self.withdrawal(token, amount, recipient, fee=fee)
        await self._check_payable(action, status)
        if status is None:
            return await self.batch([action])
        return await self._send_withdrawal(self._sign_new_withdrawal(action, status), action)

    @asynccontextmanager
    async def withdrawing(
        self, action: Withdraw, *, another: bool = False
    ) -> AsyncIterator[Submission]:
        """Send an action built by `withdrawal`, and yield a `Submission` to pass to `confirm`.

        The `with` statement is safe to retry. After an exception or a crash, the next call with the
        same token, amount and recipient resumes it and sets `begun_ms`. A new one is made if the
        earlier `with` block exited normally or is still running, or if you pass `another=True`.

        Errors: `RefusedByNode` with E114 if the earlier withdrawal was probably executed, but no
        node has a record of it.
        """
        status = await self._status_for_signing(action)
        symbol, amount, recipient = self._as_asked(action)
        notes, purpose = self.wallet.withdrawals, f"withdraw {amount} {symbol} {recipient.hex()}"
        # The key that began it goes on.
        by_owner = notes.has(self._purpose(action))
        by_trading_key = notes.has(self._wanted(purpose))
        if another or not (by_owner or by_trading_key):
            await self._check_payable(action, status)
        if status is None or by_trading_key:
            if self._is_insisting:
                self._check_other_way(self._noted(self._purpose(action)), another=another)
            sending = self.once([action], purpose=purpose, another=another)
        else:
            self._check_other_way(self._noted(self._requested(purpose)), another=another)
            sending = self._withdrawing_signed(action, status, another=another)
        async with sending as sent:
            yield sent

    async def _check_payable(self, action: Withdraw, status: Status | None) -> None:
        """Confirm the fee, and raise `TokenUnpayable` for a frozen token.

        The wallet's key signs a symbol and decimal amounts, so it needs no other terms. No node can
        stop a request to the vault.
        """
        await self._terms.check_payout_fee(action)
        if not self._is_insisting and action.token in self.known_tokens.contracts:
            symbol = self.known_tokens[action.token].symbol
            await check_withdrawal(self._chain, status or await self.status(), action, symbol)

    async def _status_for_signing(self, action: Withdraw) -> Status | None:
        """Check a withdrawal, and get the network's status; None if this trader signs none."""
        check_actions([action])
        check_receivers(self.genesis, [action])
        if self._is_insisting or self.acts_for_others:
            return None
        await require_live_rules(self._nodes)
        return await self.status()

    def withdrawal(
        self,
        token: str,
        amount: Amount,
        recipient: bytes | None = None,
        *,
        fee: Amount | None = None,
    ) -> Withdraw:
        """See `withdraw`."""
        number, parameters = self.known_tokens.find(token)
        units, offered = amounts.units(amount, parameters), parameters.payout_fee_units or 0
        if fee is not None:
            offered = amounts.units(fee, parameters) if str(fee) != "0" else 0
            self._terms.own_fees[number] = offered
        elif 2 * offered > units:
            offered = 0  # no fee may be more than half
        receiver = recipient or self.wallet.account
        check_receiver(self.genesis, receiver, self.known_tokens)
        return Withdraw(number, units, receiver, offered)

    async def withdrawal_wait(self, token: str, amount: Amount | None = None) -> WithdrawalWait:
        """Estimate how much longer than usual a withdrawal would wait, without sending it.

        The result also has the token's daily limit on outflow, the largest amount that the vault
        pays at once, and any alarm. Without an `amount`, the estimate is for the owner's
        withdrawals that the daily limit holds already.
        """
        number, parameters = self.known_tokens.find(token)
        units = 0 if amount is None else amounts.units(amount, parameters)
        path = f"/v1/accounts/0x{self.address.hex()}/withdrawal-wait"
        return await self._nodes.get(path, WithdrawalWait, token=number, units=units)

    async def request_full_rollup(self, token: str, fee_max: Amount) -> Submission:
        """Pay up to `fee_max` for a full rollup block, after which fresh proceeds can be withdrawn.

        `withdrawal_wait` has the price. The trading key needs the scope `withdraw`.
        """
        number, parameters = self.known_tokens.find(token)
        return await self.batch([RequestFullRollup(number, amounts.units(fee_max, parameters))])

    def is_sent(self, item: Withdraw | ClaimView) -> bool:
        """Return whether a withdrawal's fee is high enough for validators to pay it out."""
        wanted = self.known_tokens[item.token].payout_fee_units
        return wanted is not None and item.fee >= wanted

    async def withdrawals(self, *, dust: bool = False, later: bool = False) -> list[ClaimView]:
        """Return the withdrawals included in rollup blocks, with their proofs, newest first.

        Set `dust` to include withdrawals that someone else requested and that are not worth the gas
        to claim. Set `later` to include tokens that were added after genesis.
        """
        return await self.account_withdrawals(self.wallet.account, dust=dust, later=later)

    async def withdrawals_to_others(self, *, later: bool = False) -> list[ClaimView]:
        """Return the owner's withdrawals to other addresses, newest first."""
        return await self.account_withdrawals_to_others(self.wallet.account, later=later)

    async def receive(
        self,
        count: int = 1,
        *,
        before: Sequence[ClaimView] = (),
        deadline_s: float = RECEIVED_DEADLINE_S,
        later: bool = False,
    ) -> list[tuple[ClaimView, Mined]]:
        """Wait until `count` withdrawals are paid, and return each with its transaction.

        Withdrawals listed in `before` are not counted. Any that validators do not pay out are
        claimed for you. Set `later` to include tokens that were added after genesis. After
        `deadline_s` it returns fewer, so add the delay that `withdrawal_wait` gives.
        """
        known = {(item.rollup, item.index) for item in before}
        settled: list[ClaimView] = []

        async def ask() -> list[ClaimView] | None:
            nonlocal settled
            settled = [
                item
                for item in await self.withdrawals(later=later)
                if item.state in ("payable", "paid") and (item.rollup, item.index) not in known
            ]
            return settled if len(settled) >= count else None

        end_s = trio.current_time() + deadline_s
        while True:
            await poll(ask, max(0.0, end_s - trio.current_time()))
            paid = await self._collect(settled, later=later)
            # Others may have used up the allowance that made one payable.
            may_wait = len(paid) < count and any(item.final_ms for item in settled)
            if not may_wait or trio.current_time() + RECLAIM_PAUSE_S >= end_s:
                return paid
            await trio.sleep(RECLAIM_PAUSE_S)

    async def _collect(
        self, settled: Sequence[ClaimView], *, later: bool
    ) -> list[tuple[ClaimView, Mined]]:
        """Give validators time to pay these, claim the rest, and return those that are paid."""
        await self._learn_tokens(item.token for item in settled)
        for item in settled:
            if self.is_sent(item):
                await self._wait_claimed(item)
        claimed = {
            (item.rollup, item.index): mined for item, mined in await self.claim(later=later)
        }
        paid = []
        for item in settled:
            place = item.rollup, item.index
            mined = claimed.get(place) or await self._payment(*place)
            if mined is not None:
                paid.append((item, mined))
        return paid

    async def _payment(self, rollup: int, index: int) -> Mined | None:
        """The transaction that paid a withdrawal, without a hash where no endpoint tells it."""
        if not await self.chain.is_claimed(rollup, index):
            return None
        try:
            found = await self.chain.payment(rollup, index)
        except (ChainRefused, ChainUnreachable, Unmined) as fault:
            log.info("payment_not_shown", fault=fault.sentence)
            found = None
        return found or Mined(b"", 0, 0)

    async def _wait_claimed(self, item: ClaimView) -> None:
        async def ask() -> bool | None:
            return await self.chain.is_claimed(item.rollup, item.index) or None

        await poll(ask, PAYOUT_S)

    async def claim(
        self, *, dust: bool = False, later: bool = False
    ) -> list[tuple[ClaimView, Mined]]:
        """Claim every payable withdrawal, and return each with its transaction.

        One that does not fit the vault's allowance is left until its `final_ms`. `dust` and `later`
        have the same meaning as in `withdrawals`.
        """
        paid: list[tuple[ClaimView, Mined]] = []
        failure: ClientFault | None = None
        for item in await self.withdrawals(dust=dust, later=later):
            place = item.rollup, item.index
            if item.state != "payable" or await self.chain.is_claimed(*place):
                continue
            try:
                mined = await self.chain.claim(
                    *place,
                    bytes.fromhex(item.account.removeprefix("0x")),
                    item.token,
                    item.units,
                    item.fee,
                    [bytes.fromhex(node.removeprefix("0x")) for node in item.proof],
                )
            except ClientFault as fault:
                if isinstance(fault, Reverted) and await self.chain.is_claimed(*place):
                    continue  # somebody else was faster
                if isinstance(fault, Reverted) and item.final_ms and _NOT_FINAL in fault.reason:
                    continue  # the allowance has shrunk since the node read it
                failure, is_later = fault, item.token >= len(self.genesis.contracts)
                if is_later and isinstance(fault, BROKEN_TOKEN_FAULTS):
                    continue  # it must not keep the other tokens in
                break
            paid.append((item, mined))
        if failure is not None:
            for _, earlier in paid:
                failure.add_note(f"an earlier withdrawal was paid, in 0x{earlier.tx.hex()}")
            raise failure
        return paid

    # Where no node can refuse

    async def insist(self, actions: Sequence[Action]) -> Submission:
        """Send the main account's actions through the vault, so validators cannot censor them.

        This forced inclusion costs gas, needs no trading key, and is safe to retry. The encoded
        actions can take at most 1,024 bytes. They never expire, and take effect several EVM blocks
        later.

        Errors: `MalformedEnvelope`, `PaidToNobody`, `OversizedEnvelope`, `NotMainAccount`.
        """
        sent, note = await self._insist_noted(actions)
        note.settle()
        return sent

    async def _insist_noted(
        self, actions: Sequence[Action], wanted: str = "", *, another: bool = False
    ) -> tuple[Submission, Note]:
        if self.address != self.wallet.account:
            raise NotMainAccount("the vault takes actions only for the wallet's main account")
        await self._terms.check(actions)
        encoded = encode_for_vault(self.genesis, await self._limits.limited_for_vault(actions))
        if another:
            self.wallet.notes.left(wanted, another=True)
        request = await self.chain._request(encoded, wanted)
        mined, record = request.mined, request.record
        record.actions = len(msgpack.decode(request.actions))
        sent = Submission(mined.envelope, 0, None, record.actions, mined.begun_ms)
        return sent, Note(self.wallet.notes, record, is_request=True)


def encode_for_vault(genesis: NetworkGenesis, actions: Sequence[Action]) -> bytes:
    """Encode actions as a request through the vault. Errors: those of `insist`."""
    check_actions(actions)
    check_receivers(genesis, actions)
    encoded = codec.encode(list(actions))
    if len(encoded) > ACTIONS_BYTES_MAX:
        raise OversizedEnvelope(len(encoded), ACTIONS_BYTES_MAX)
    return encoded
