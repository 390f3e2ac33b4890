"""Carries out a plan, and goes on after a step that fails."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

import trio

from outcry.client.unwinding.draft import Stage, Stages
from outcry.client.unwinding.planning import make_plan, planners
from outcry.client.unwinding.plans import (
    TRANSIT,
    VAULT_STOPPED,
    FailedStep,
    KeyStillNeeded,
    PlannedStep,
    StepBlocked,
    Task,
    WaitingMoney,
    WithdrawalPlan,
    WithdrawalReport,
    title_of,
)
from outcry.primitives.faults import Fault

if TYPE_CHECKING:
    from outcry.client.base_trader import BaseTrader

RECEIVE_POLL_S = 2.0


def _silent(*_: object) -> None:
    """Report no progress."""


class Unwinding:
    """One run for the accounts of a trader's wallet."""

    def __init__(
        self,
        trader: BaseTrader,
        on_step: Callable[[str], None] | None = None,
        progress: Stages | None = None,
    ) -> None:
        self._trader = trader
        self._on_step: Callable[[str], None] = on_step or _silent
        self._progress: Stages = progress or _silent
        self._done: list[PlannedStep] = []
        self._failed: list[FailedStep] = []
        self._kept: dict[int, str] = {}  # by token, the failed step that needs it

    async def plan(self) -> WithdrawalPlan:
        """Return the plan for everything."""
        return await make_plan(self._trader, planners(), self._progress)

    async def carry_out(self, plan: WithdrawalPlan) -> list[FailedStep]:
        """Run the steps of a plan up to its payout, and return all that have failed so far."""
        total = len(self._done) + len(self._failed) + len(plan.steps)
        for task in plan._tasks:
            number = len(self._done) + len(self._failed) + 1
            self._on_step(f"step {number} of {total}: {title_of(task.step)}")
            await self._attempt(task)
        return self._failed

    async def withdraw(self, plan: WithdrawalPlan, receive_s: float) -> WithdrawalReport:
        """Carry out a plan, withdraw what is free then, and wait up to `receive_s` for that.

        If the vault stops, the report says so. Any other error that ends the run has the steps so
        far as its notes.
        """
        try:
            return await self._withdraw(plan, receive_s)
        except Fault as fault:
            if fault.code == VAULT_STOPPED:
                return self._report_of_end(fault)
            for step in self._done:
                fault.add_note(f"executed: {title_of(step)}")
            for one in self._failed:
                fault.add_note(f"failed with {one.code}: {title_of(one.step)}")
            raise

    def _report_of_end(self, fault: Fault) -> WithdrawalReport:
        """The steps so far. Only an emergency exit can tell what is left, so it has no amounts."""
        message, advice = fault.told()
        rest = PlannedStep("vault", 0, "withdraw the rest", {}, {}, 0, "", "")
        self._failed.append(FailedStep(rest, fault.code, message, advice))
        what, reason = "all that the vault has not paid yet", f"{message}; {advice}"
        unpaid = WaitingMoney("vault", 0, what, {}, reason, None, needs_key=False)
        left = WithdrawalPlan([], [unpaid], {}, {}, None, [], [])
        return WithdrawalReport(self._done, self._failed, left)

    async def _withdraw(self, plan: WithdrawalPlan, receive_s: float) -> WithdrawalReport:
        await self.carry_out(plan)
        payout = [one for one in planners() if one.stage is Stage.PAYOUT]
        rollup, earlier = (await self._trader.status()).rollup, len(self._done)
        await self.carry_out(await make_plan(self._trader, payout, self._progress))
        if receive_s:
            sent = sum(step.place == "balance" for step in self._done[earlier:])
            await self._receive(trio.current_time() + receive_s, sent, rollup)
        return WithdrawalReport(self._done, self._failed, await self.plan())

    async def prepare_closing(self) -> None:
        """Withdraw what closing the account would leave without a key. Errors: `KeyStillNeeded`."""
        chosen = [one for one in planners() if one.outlasts_closing]
        plan = await make_plan(self._trader, chosen, self._progress)
        reasons = [f"{one.what}: {one.reason}" for one in plan.waiting if one.needs_key]
        if not reasons:
            failed = await self.carry_out(plan)
            reasons = [f"could not {one.step.what}: {one.message}; {one.advice}" for one in failed]
        if reasons:
            fault = KeyStillNeeded("the account stays open, because its key is still needed")
            for reason in reasons:
                fault.add_note(reason)
            raise fault

    async def _attempt(self, task: Task) -> None:
        try:
            if task.pays is not None and task.pays in self._kept:
                raise StepBlocked(f"the token is still needed to {self._kept[task.pays]}")
            await task.run()
        except Fault as fault:
            self._failed.append(FailedStep(task.step, fault.code, *fault.told()))
            self._on_step(f"that step has failed ({fault.code})")
            if task.needs is not None:
                self._kept[task.needs] = task.step.what
        else:
            self._done.append(task.step)

    async def _receive(self, deadline: float, sent: int, rollup: int) -> None:
        """Claim what becomes payable, until nothing is in transit or a claim fails.

        The `sent` withdrawals come after this `rollup` block. No list has them while theirs is
        being signed.
        """
        self._on_step("waiting until the chain has paid")
        chosen, failures = [one for one in planners() if TRANSIT in one.places], len(self._failed)
        while trio.current_time() < deadline and len(self._failed) == failures:
            await trio.sleep(RECEIVE_POLL_S)
            listed = await self._trader.withdrawals(later=True) if sent else []
            plan = await make_plan(self._trader, chosen, self._progress)
            await self.carry_out(plan)
            are_listed = sum(one.rollup > rollup for one in listed) >= sent
            if are_listed and not any(one.place == TRANSIT for one in plan.waiting):
                return
