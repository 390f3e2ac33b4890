"""Checks the times of a third vault, which its deployer has chosen and no genesis states."""

from collections.abc import Iterator

from outcry.cli.doctor.findings import Finding, fail, ok, warn
from outcry.client import text
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS, UNBONDING_DAYS
from outcry.exchange.types.network import NetworkGenesis
from outcry.exchange.types.vault_terms import TREE_USE_DAYS_MAX
from outcry.node.genesis.network_file import DAY_S, WINDOW_S_MAX
from outcry.settlement import GuardPlan
from outcry.settlement.deploying.block_rate import WindowBlocks

LEAVE_IT = "do not use this genesis, and ask its author"
PERIOD_S_MAX = WINDOW_S_MAX + 2 * DAY_S  # no network file gives the guard a longer time


def check_guard(
    genesis: NetworkGenesis, window_s: int, guard: GuardPlan, blocks: WindowBlocks
) -> Iterator[Finding]:
    """Show the arguments of a genuine vault, and whether they could freeze or expose money."""
    tokens = genesis.exchange.tokens
    amounts = (
        f"{text(units, tokens[n])} {tokens[n].symbol}" for n, units in guard.allowances.items()
    )
    yield ok("first terms", f"the founders' stakes, and allowances of {', '.join(amounts)}")
    what = (
        f"an alarm extends the window to {lasting(guard.extension_s)}, new stake counts after "
        f"{lasting(guard.tree_age_s)}, and a stop has a grace period of {lasting(guard.grace_s)}"
    )
    if guard.extension_s <= window_s:
        yield fail("guard", f"{what}: an alarm would gain no time", LEAVE_IT)
    elif max(guard.extension_s, guard.tree_age_s, guard.grace_s) > PERIOD_S_MAX:
        yield fail("guard", f"{what}: no network file allows such long times", LEAVE_IT)
    elif guard.extension_s + guard.tree_age_s > TREE_USE_DAYS_MAX * DAY_S:
        what += ": a node that has joined lately may lack the tree for an alarm"
        yield warn("guard", what, "for real money, deploy with the default times")
    else:
        yield ok("guard", what)
    yield _check_blocks(guard.blocks_min or 0, blocks)
    yield from check_protection(genesis, window_s, guard.tree_age_s)


def check_protection(genesis: NetworkGenesis, window_s: int, tree_age_s: int) -> Iterator[Finding]:
    """Warn of times that weaken the guard, unless the network is on a development chain."""
    if genesis.exchange.chain_id in DEVELOPMENT_CHAINS:
        return
    unbonding_s = UNBONDING_DAYS * genesis.exchange.validator_day_ms // 1_000
    if not window_s:
        what = "window_s is 0, so two thirds of the voters' keys can take ALL money at once"
        yield warn("window", what, "for real money, deploy a network file without window_s")
    elif tree_age_s >= unbonding_s:
        what = (
            f"stake is free after {lasting(unbonding_s)}, but can vote to end the exchange for "
            f"{lasting(tree_age_s)}"
        )
        yield warn("unbonding", what, "for real money, deploy with the default times and day_s")


def _check_blocks(blocks_min: int, blocks: WindowBlocks) -> Finding:
    what = f"a window or a grace period also lasts {blocks_min:,} blocks"
    if blocks_min > blocks.fastest:
        what += f", and the chain makes at most {blocks.fastest:,} in a window: money could freeze"
        return fail("blocks_min", what, LEAVE_IT)
    if blocks_min > blocks.slowest:
        what += ", and the chain does not always make so many in a window"
        return warn("blocks_min", what, "expect longer waits while the chain is quiet")
    if blocks.slowest:
        what += f", of the {blocks.slowest:,} that the chain makes in a window"
    if 2 * blocks_min < blocks.slowest:
        what += ": a window could pass during an outage of the chain"
        return warn("blocks_min", what, "for real money, deploy a network file without blocks_min")
    return ok("blocks_min", what)


def lasting(seconds: int) -> str:
    """A time in the largest unit that holds it without a rest: `2 days`, `90 minutes`."""
    for unit, name in ((86_400, "day"), (3_600, "hour"), (60, "minute")):
        if seconds and seconds % unit == 0:
            return f"{seconds // unit} {name}{'s' if seconds > unit else ''}"
    return f"{seconds} seconds"
