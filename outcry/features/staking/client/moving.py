"""The steps that begin to unbond an operator's stake, and delegations."""

from contextlib import suppress

from outcry.client.trader import Trader
from outcry.client.unwinding.draft import NOTHING, Draft, Planner, Stage
from outcry.features.staking.types.actions import Leave
from outcry.features.staking.types.delegation import Unbond
from outcry.features.staking.types.errors import NoDelegation
from outcry.primitives.text.wording import duration_text


async def _plan(draft: Draft[Trader]) -> None:
    for number in sorted({row.subaccount for row in draft.rows if row.place == "stake"}):
        trader = draft.trader.subaccount(number)
        own = await trader.validators.get(f"0x{trader.address.hex()}")
        if own.status not in ("leaving", "unbonding"):
            what = f"deregister the validator {own.name}"
            warning = "keep the validator's node running until it has left: outcry validator status"
            draft.release(number, "stake", what, NOTHING, Leave(), warning=warning)
        if units := draft.take(number, "stake", "bonded", locked=True):
            wait = f"{trader.staking.unbonding_epochs} epochs"
            with suppress(NoDelegation):
                if unbonding_ms := (await trader.validators.overview()).unbonding_ms:
                    wait = duration_text(unbonding_ms)
            reason = f"free {wait} after the validator has left the set"
            draft.wait(number, "stake", "bonded", units, reason)


async def _plan_delegations(draft: Draft[Trader]) -> None:
    for number, trader in draft.holders("delegation"):
        for one in await trader.validators.delegations(trader.address):
            if not one.units or one.validator is None:
                continue
            what = f"the delegation to {one.validator.name}"
            action = Unbond(bytes.fromhex(one.operator[2:]), 0)
            rewards = {reward.token: reward.units for reward in one.rewards}
            draft.take(number, "delegation", one.operator, locked=True)
            draft.release(number, "delegation", f"unbond {what}", rewards, action)
            units = {trader.staking.token: one.units}
            draft.wait(number, "delegation", what, units, "free when it has unbonded")


PLANNERS = [
    Planner(Stage.RELEASE, ("stake",), _plan),
    Planner(Stage.RELEASE, ("delegation",), _plan_delegations),
]
