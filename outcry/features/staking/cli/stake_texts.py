"""Texts and tables about ballots, commissions and delegations."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from outcry.cli.output import instant, print_table
from outcry.cli.scores import percent, ppm_percent
from outcry.primitives.amounts import format_units
from outcry.primitives.text.human_text import harmless
from outcry.primitives.text.wording import duration_text

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.features.staking.types.stake_responses import (
        StakingRewardView,
        StakingView,
        ValidatorStakeView,
    )


def rate(ppm: int) -> str:
    """Millionths as a percentage."""
    return f"{ppm_percent(ppm):,.2f}%"


def unbonding_text(terms: "StakingView") -> str:
    """How long unbonding lasts."""
    epochs = f"{terms.unbonding_epochs} epochs"
    if not terms.unbonding_ms:
        return epochs
    return f"{duration_text(terms.unbonding_ms)}, and at least {epochs}"


def commission_text(validator: "ValidatorStakeView") -> str:
    """A validator's commission, with its pending change."""
    now, pending = rate(validator.commission_ppm), validator.pending_commission
    if pending is None:
        return now
    return f"{now}, {rate(pending.commission_ppm)} from {instant(pending.from_ms)[:10]}"


def rewards_text(viewer: "Viewer", rewards: "Sequence[StakingRewardView]") -> str:
    """Rewards in whole tokens; a dash if there are none."""
    amounts = (
        f"{format_units(one.units, token.decimals)} {token.symbol}"
        if (token := viewer.known_tokens.get(one.token))
        else f"{one.units} units of token {one.token}"
        for one in rewards
    )
    return ", ".join(amounts) or "-"


def pay_warnings(validator: "ValidatorStakeView") -> list[str]:
    """A sentence if the stake with a validator earns nothing."""
    if validator.status in ("jailed", "leaving", "unbonding"):
        why = f"it is {validator.status}"
    elif not validator.backs_voter:
        why = "its ballot backs no voter"
    elif validator.quality == 0:
        why = "it has missed its last duties or checks"
    else:
        return []
    return [harmless(f"the stake with {validator.name} earns nothing at present, because {why}")]


def stake_lines(viewer: "Viewer", validator: "ValidatorStakeView") -> dict[str, str]:
    """A validator's role, pay and ballot, by the names of the lines."""
    choices = harmless(", ".join(one.name or one.operator for one in validator.ballot))
    return {
        "role": validator.role + ("" if validator.stands else "; it does not stand for a seat"),
        "quality": "no check yet" if validator.quality is None else percent(validator.quality),
        "delegated": viewer.stake_text(validator.delegated),
        "backing": f"{rate(validator.backing_ppm)} of all ballots' weight",
        "commission": commission_text(validator),
        "yield": f"{rate(validator.yield_ppm)} a year for delegators",
        "ballot": choices if validator.has_ballot else f"{choices} (the default)",
    }


def show_stakes(title: str, validators: "Sequence[ValidatorStakeView]", decimals: int) -> None:
    """Print validators with what delegators and operators choose by."""
    print_table(
        title,
        ["name", "role", "stands", "score>", "own>", "delegated>", "commission>", "yield>"],
        [
            (
                one.name,
                one.role if one.status in ("voting", "candidate") else one.status,
                "yes" if one.stands else "no",
                percent(one.score),
                format_units(one.stake, decimals),
                format_units(one.delegated, decimals),
                commission_text(one),
                rate(one.yield_ppm) if one.backs_voter else "backs nobody",
            )
            for one in validators
        ],
    )
