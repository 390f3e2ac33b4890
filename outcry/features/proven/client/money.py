"""Money into and out of the proven ledger.

Whatever a node has refused, validators can still execute. So a repeated call signs only with the
nonce or rank of the first, which the exchange and the circuit take once.
"""

from collections.abc import Awaitable, Callable
from contextlib import AbstractContextManager, suppress
from functools import partial
from secrets import randbelow
from typing import TYPE_CHECKING, Final, Literal, NamedTuple, TypeVar

from outcry.answers.settlement import ClaimView
from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.faults import (
    AmountOffGrid,
    ClientFault,
    NotMainAccount,
    OrderRejected,
    RefusedByNode,
)
from outcry.client.namespace import TraderNamespace
from outcry.client.transport.pages import back_to
from outcry.client.transport.polling import poll
from outcry.exchange.money.sequences import NS_PER_MS
from outcry.exchange.types.actions import Withdraw
from outcry.exchange.types.faults import InsufficientFunds, WithdrawalRepeated
from outcry.exchange.types.genesis import Token
from outcry.features.proven.client.faults import (
    ProvenPaymentLapsed,
    ProvenStateReplaced,
    ProvenStepLate,
)
from outcry.features.proven.client.session import CheckedState, ProvenSession, SigningView
from outcry.features.proven.client.steps import Steps, continued
from outcry.features.proven.client.viewer import ProvenViewer
from outcry.features.proven.types.actions import PayProven
from outcry.features.proven.types.errors import ProvenMarketsWait
from outcry.features.proven.types.responses import ProvenMovementView
from outcry.features.states.holder.faults import OperatorFeeHigh, StateRequestInvalid
from outcry.features.states.holder.signing import PAYMENT_S, payment_fee_max
from outcry.features.states.types.errors import StateBalanceShort, StateNumberUsed
from outcry.features.states.types.slots import StateOrder, Target
from outcry.primitives.runtime.threads import in_thread
from outcry.primitives.text.numerals import is_all

if TYPE_CHECKING:
    from outcry.features.proven.client.chain import ProvenOwner

STEP_S: Final = 1_800.0  # for which a call waits for each step by default; then E942
SHOWN_S_MAX: Final = 30.0  # until a node shows a payment that it has executed; then E942

T = TypeVar("T")


class _Sum(NamedTuple):
    """Units of the token with this `number` in the state; 0 for "all" until that is `fixed`."""

    number: int
    token: Token
    units: int

    @classmethod
    def of(cls, checked: CheckedState, symbol: str, amount: Amount) -> "_Sum":
        number, token = checked.find(symbol)
        return cls(number, token, 0 if is_all(amount) else amounts.units(amount, token))

    @property
    def intent(self) -> str:
        """The sum as it was asked for, by which a repeated call finds its steps."""
        return str(self) if self.units else f"all {self.token.symbol}"

    async def fixed(self, steps: Steps, available: "Callable[[_Sum], Awaitable[int]]") -> "_Sum":
        """The sum; for "all", what was `available` at first. Errors: `InsufficientFunds`."""
        if not (self.units or steps.has_begun):
            if (units := await available(self)) <= 0:
                raise InsufficientFunds(
                    f"no {self.token.symbol} is left after fees; see: outcry wallet balance"
                )
            steps.save(units=units)
        return self._replace(units=self.units or steps.done.units)

    def __str__(self) -> str:
        return f"{amounts.text(self.units, self.token)} {self.token.symbol}"


class _Waiting(NamedTuple):
    deadline_s: float
    on_step: Callable[[str], None] = lambda _: None

    async def until(self, what: str, ask: Callable[[], Awaitable[T | None]]) -> T:
        """The first answer. Errors: `ProvenStepLate`."""
        self.on_step(f"waiting until {what}")
        if (found := await poll(ask, self.deadline_s)) is None:
            raise ProvenStepLate(f"it takes more than {self.deadline_s:g} s until {what}")
        return found


class ProvenMoney(ProvenViewer, TraderNamespace):
    """The methods of `trader.proven` that move money."""

    async def move(
        self,
        token: str,
        amount: Amount,
        to: Literal["proven", "signed"] = "proven",
        *,
        max_fee: Amount | None = None,
        another: bool = False,
        deadline_s: float = STEP_S,
        on_step: Callable[[str], None] = lambda _: None,
    ) -> str:
        """Move tokens between your signed and proven balances, and wait until they arrive.

        The tokens pass through your on-chain wallet, which pays the gas. The withdrawal fee is
        charged in addition to the amount, which can be "all". Returns the amount that was moved.

        After an error or a crash, repeating the call resumes the same move, unless you pass
        `another=True`.

        Errors: `ProvenStepLate` if a step takes more than `deadline_s`; any error from `withdraw`.
        """
        if to not in ("proven", "signed"):
            raise AmountOffGrid("there is no such ledger; move to proven or to signed")
        waiting = _Waiting(deadline_s, on_step)
        on_step("checking the contracts")
        async with self._session.chain() as (owner, checked):
            moved = _Sum.of(checked, token, amount)
            if not await self._client.chain.balance():
                raise InsufficientFunds(
                    f"a move needs gas; send the chain's coin to {self._client.wallet.address}"
                )
            with self._continued(checked, f"move {moved.intent} to {to}", another=another) as steps:
                if steps.has_begun:
                    on_step("continuing an equal move that was interrupted")
                if to == "proven":
                    moved = await moved.fixed(steps, self._free_signed)
                    await self._prepare_deposit(owner)
                    await self._leave_signed(moved, steps, waiting)
                    await self._enter_proven(owner, moved, steps, waiting)
                else:
                    moved = await moved.fixed(steps, self._free_proven)
                    await self._leave_proven(owner, moved, max_fee, steps, waiting)
                    await self._enter_signed(moved, steps, waiting)
        return amounts.text(moved.units, moved.token)

    async def deposit(
        self, token: str, amount: Amount, *, another: bool = False, deadline_s: float = STEP_S
    ) -> str:
        """Deposit tokens from the wallet into the proven ledger, and wait until you can trade.

        The proving key for an emergency exit is saved first. Like `move`, this call is safe to
        retry, accepts "all", and returns the amount.

        Errors: `ExitKeyMissing`, `ProvenStepLate`.
        """
        async with self._session.chain() as (owner, checked):
            given = _Sum.of(checked, token, amount)
            await self._prepare_deposit(owner)
            with self._continued(checked, f"deposit {given.intent}", another=another) as steps:
                given = await given.fixed(
                    steps, lambda one: in_thread(owner.depositable, one.number)
                )
                await self._enter_proven(owner, given, steps, _Waiting(deadline_s))
        return amounts.text(given.units, given.token)

    async def withdraw(
        self, token: str, amount: Amount, *, max_fee: Amount | None = None, another: bool = False
    ) -> ProvenMovementView:
        """Withdraw tokens to the wallet. They are paid out once the block is final.

        The fee is charged in addition to the amount, and is limited to `max_fee` tokens, or 1% by
        default. Like `move`, this call is safe to retry, and accepts "all".

        Errors: `OperatorFeeHigh`, `StateBalanceShort`, `ProvenMarketsWait`, `ProvenPaymentLapsed`.
        """
        self._session.forget()  # a successor may number its tokens differently
        checked = (await self._session.view()).checked
        paid = _Sum.of(checked, token, amount)
        with self._continued(checked, f"withdraw {paid.intent}", another=another) as steps:
            paid = await paid.fixed(steps, self._free_proven)
            return await self._pay(paid, None, max_fee, steps)

    async def transfer(
        self,
        token: str,
        amount: Amount,
        to: bytes | int,
        *,
        max_fee: Amount | None = None,
        another: bool = False,
    ) -> ProvenMovementView:
        """Transfer tokens to another account in the proven ledger.

        `to` is an account number, or an owner's address to look up on the chain. Fees, retries and
        errors are the same as for `withdraw`.
        """
        async with self._session.chain() as (owner, checked):
            paid = _Sum.of(checked, token, amount)
            await in_thread(owner.sync)
            name = f"0x{to.hex()}" if isinstance(to, bytes) else str(to)
            payee = await in_thread(owner.find_account, name)
        with self._continued(
            checked, f"transfer {paid.intent} to {payee}", another=another
        ) as steps:
            paid = await paid.fixed(steps, self._free_proven)
            return await self._pay(paid, payee, max_fee, steps)

    async def force_withdrawal(self, token: str) -> int:
        """Request a forced withdrawal of a token's entire balance through the contract.

        Returns the deadline as a Unix timestamp in seconds. If the withdrawal is not final by then,
        anyone can close the state.
        """
        async with self._session.chain() as (owner, checked):
            return await in_thread(owner.force_withdrawal, str(checked.find(token)[0]))

    async def claim(self) -> list[str]:
        """Claim your final but unpaid withdrawals, and return a line of text about each."""
        async with self._session.chain() as (owner, _):
            return await in_thread(owner.claim)

    @property
    def _session(self) -> ProvenSession:
        client = self._client
        if client.address != client.wallet.account:
            raise NotMainAccount("only main accounts use proven markets; leave out the subaccount")
        if (session := vars(client).get("_proven")) is None:
            session = vars(client)["_proven"] = ProvenSession(client)
        return session

    def _continued(
        self, checked: CheckedState, intent: str, *, another: bool
    ) -> AbstractContextManager[Steps]:
        notes = self._client.wallet.withdrawals
        return continued(notes, self._session.store, checked.prefix, intent, another=another)

    async def _free_signed(self, of: _Sum) -> int:
        """The units that can leave the signed ledger, after the fee."""
        token, terms = self._client.known_tokens.find(of.token.symbol)
        free = sum(one.free for one in await self._client.all_balances() if one.token == token)
        return free - (terms.payout_fee_units or 0)

    async def _free_proven(self, of: _Sum) -> int:
        """The units that can leave the proven account, after the fee."""
        self._session.forget()
        view = await self._session.view()
        free = sum(one.free for one in view.account.balances if one.number == of.number)
        return free - sum(one.fee_units for one in view.state.tokens if one.number == of.number)

    # Into the proven ledger

    async def _prepare_deposit(self, owner: "ProvenOwner") -> None:
        if (await in_thread(owner.state.standing)).is_closed:
            raise ProvenMarketsWait("the proven state is closed; leave it with outcry state exit")
        if (state := await self.status()).is_abandoned:
            raise ProvenMarketsWait(f"proven markets take no deposits, because {state.waiting}")
        await in_thread(owner.prepare_exit, self._client.endpoints)

    async def _leave_signed(self, moved: _Sum, steps: Steps, waiting: _Waiting) -> None:
        if steps.done.is_paid:
            return
        client = self._client
        token, terms = client.known_tokens.find(moved.token.symbol)
        fee = min(terms.payout_fee_units or 0, moved.units)
        action = Withdraw(token, moved.units + fee, client.wallet.account, fee)

        async def payable() -> ClaimView | None:
            for one in reversed(await client.withdrawals(later=True)):
                # The fee may have been another one when an interrupted move was signed.
                is_equal = (one.token, one.units - one.fee) == (token, moved.units)
                if is_equal and one.rollup > steps.done.rollup and one.state in ("payable", "paid"):
                    return one
            return None

        waiting.on_step(f"withdrawing {moved} from the signed ledger")
        with suppress(ClientFault):  # the estimate is not needed to withdraw
            wait = await client.withdrawal_wait(terms.symbol, amounts.text(action.units, terms))
            if minutes := wait.wait_ms // 60_000:
                waiting.on_step(f"a withdrawal of this size takes about {minutes:,} minutes")
        await self._withdraw_signed(action, steps)
        claim = await waiting.until("the vault pays", payable)
        if client.is_sent(claim):
            await client._wait_claimed(claim)
        await client.claim(later=True)
        if claim.final_ms and not await client.chain.is_claimed(claim.rollup, claim.index):
            raise ProvenStepLate("the vault's allowance is used up, so it pays after its window")
        steps.save(is_paid=True)

    async def _withdraw_signed(self, action: Withdraw, steps: Steps) -> None:
        client, status = self._client, await self._client.status()
        if not steps.done.nonce:
            free = sum(one.free for one in await client.all_balances() if one.token == action.token)
            if free < action.units:
                raise InsufficientFunds(
                    "; ".join(await client._shortfall(action.token, action.units))
                )
            nonce = status.time_ms * NS_PER_MS + randbelow(NS_PER_MS)
            steps.save(nonce=nonce, rollup=status.rollup)
        await client._terms.check_payout_fee(action)
        wire = client._sign_withdrawal(action, status, steps.done.nonce)
        try:
            await client.confirm(await client._send_withdrawal(wire, action))
        except RefusedByNode as fault:
            if fault.code == WithdrawalRepeated.code:
                return
            if isinstance(fault, OrderRejected):
                fault.add_note("this has used the move's nonce: begin a new move with --another")
            raise

    async def _enter_proven(
        self, owner: "ProvenOwner", given: _Sum, steps: Steps, waiting: _Waiting
    ) -> None:
        async def is_consumed() -> bool | None:
            return (await self.status()).entries > entry or None

        waiting.on_step(f"depositing {given} into the proven ledger")
        steps.prepare_records()
        async with self._session.sending:
            entry = await in_thread(owner.deposit_once, given.number, given.units, steps.records)
        await waiting.until("the validators have read the deposit", is_consumed)

    # Out of it

    async def _leave_proven(
        self,
        owner: "ProvenOwner",
        moved: _Sum,
        max_fee: Amount | None,
        steps: Steps,
        waiting: _Waiting,
    ) -> None:
        async def is_on_chain() -> bool:
            name = steps.done.account, steps.done.rank
            return await in_thread(owner.is_withdrawn, *name, moved.number, moved.units)

        async def is_final() -> bool | None:
            shown = await self._shown(moved, None, steps)
            return (shown is not None and shown.state == "final" and await is_on_chain()) or None

        if not (steps.done.rank and await is_on_chain()):
            waiting.on_step(f"withdrawing {moved} from the proven ledger")
            await self._pay(moved, None, max_fee, steps)
            await waiting.until("the withdrawal is final", is_final)
        await in_thread(owner.claim)

    async def _enter_signed(self, moved: _Sum, steps: Steps, waiting: _Waiting) -> None:
        client, amount = self._client, amounts.text(moved.units, moved.token)
        waiting.on_step(f"depositing {moved} into the signed ledger")
        if (mined := steps.done.deposit) is None:
            mined = await client.deposit(moved.token.symbol, amount, until_credited=True)
            steps.save(deposit=mined)
        client.wallet.notes.end_of(mined.tx)
        waiting.on_step("waiting until the validators have read the deposit")
        await client.wait_credited(mined, deadline_s=waiting.deadline_s)

    async def _pay(
        self, paid: _Sum, payee: int | None, max_fee: Amount | None, steps: Steps
    ) -> ProvenMovementView:
        """Have a payment to a payee or the wallet executed, unless it was."""
        session, client = self._session, self._client
        shown = partial(self._shown, paid, payee, steps)
        if steps.done.rank and (made := await shown()):
            return made
        session.forget()
        view = await session.view()
        if view.checked.prefix != steps.done.state:
            raise ProvenStateReplaced(f"the proven state was replaced while you paid {paid}")
        draft = payment(view, paid.number, paid.units, max_fee)
        draft = draft._replace(target=Target.WALLET if payee is None else Target.PAYEE)
        if not steps.done.rank:
            _check_payable(view, paid._replace(units=draft.most), payee)
            height, rank = await client._submitter.height(), await session.take_rank(view)
            steps.save(account=draft.account, rank=rank, height=height)
        draft = draft._replace(account=steps.done.account, other=payee or 0)
        consent = await session.sign(view, draft, steps.done.rank, PAYMENT_S)
        try:
            await client.confirm(await client.batch([PayProven(consent)]))
        except OrderRejected as fault:
            if fault.code != StateNumberUsed.code:
                raise
            if await shown() is None:
                raise ProvenPaymentLapsed(f"your payment of {paid} has lost its number") from None
        return await _Waiting(SHOWN_S_MAX).until("the node shows the payment", shown)

    async def _shown(
        self, paid: _Sum, payee: int | None, steps: Steps
    ) -> ProvenMovementView | None:
        """The payment, if the node has executed it. Errors: `ProvenPaymentLapsed` if it is void."""
        client, done = self._client, steps.done
        kind = "withdrawal" if payee is None else "sent"
        wanted = kind, done.account, done.rank, payee or 0, paid.units
        read = partial(self.history_of, client.wallet.account, "movements")
        for one in await back_to(done.height, client._nodes, read, lambda row: row.position):
            if not isinstance(one, ProvenMovementView):
                continue
            if (one.movement, one.state_account, one.reference, one.other, one.units) == wanted:
                if one.state == "void":
                    raise ProvenPaymentLapsed(f"a revert has undone your payment of {paid}")
                return one
        return None


def payment(view: SigningView, number: int, units: int, max_fee: Amount | None) -> StateOrder:
    """A payment to the own account with its fee. Errors: `OperatorFeeHigh`."""
    token = view.checked.tokens[number]
    fee = sum(one.fee_units for one in view.state.tokens if one.number == number)
    if fee > payment_fee_max(token, units, max_fee):
        raise OperatorFeeHigh(f"the validators ask for a fee of {_Sum(number, token, fee)}")
    return StateOrder(view.account.state_account, number, number, units + fee, units, 0, 0, whole=1)


def _check_payable(view: SigningView, cost: _Sum, payee: int | None) -> None:
    """What validators would refuse is better never signed."""
    if view.state.waiting:
        raise ProvenMarketsWait(f"proven markets wait, because {view.state.waiting}")
    if payee == view.account.state_account:
        raise StateRequestInvalid(f"account {payee} would pay itself; name another payee")
    free = sum(one.free for one in view.account.balances if one.number == cost.number)
    if free < cost.units:
        raise StateBalanceShort(f"this takes {cost}, and {cost._replace(units=free)} are free")
