"""How the ledger books stakes, delegations and validators' pay."""

from outcry.exchange.types.genesis import PPM
from outcry.features.staking.types.delegation import (
    DelegationChanged,
    FeesForfeited,
    RewardsAccrued,
)
from outcry.features.staking.types.events import (
    EpochClosed,
    LeaveAnnounced,
    Rewarded,
    Slashed,
    StakeChanged,
)
from tests.all_features.findings import require
from tests.all_features.ledger import STAKE, WALLET, Ledger, rule

rule(LeaveAnnounced)(lambda ledger, event: ledger.stakes.leave(event))


@rule(StakeChanged)
def _stake_changed(ledger: Ledger, event: StakeChanged) -> None:
    """Rule: deposits of the genesis' operators are staked."""
    units = event.units * {"bonded": 1, "unbonding": 0, "released": -1}[event.change]
    if units > 0 and event.reason != "genesis":
        ledger.mandates.stakes[event.operator] -= units
        require(ledger.mandates.stakes[event.operator] >= 0, "the operator has not asked for it")
    ledger.add(event.operator, WALLET, ledger.stake_token, -units)
    ledger.add(event.operator, STAKE, ledger.stake_token, units)


@rule(Slashed)
def _slashed(ledger: Ledger, event: Slashed) -> None:
    """Rule: a verdict costs its part of a stake, and a true accusation all of it."""
    block, stake = ledger.block, ledger.balances[event.operator, STAKE, ledger.stake_token]
    parts = [one.slash_ppm for one in ledger.verdicts if one.operator == event.operator]
    vault = ledger.exchange.genesis.chain_id, ledger.exchange.context.vault
    if any(
        seen.accusation and seen.accusation.is_true(*vault) for _, seen in block.observations[:1]
    ):
        parts.append(PPM)
    require(any(event.units == stake * ppm // PPM for ppm in parts), "no verdict says so")
    ledger.add(event.operator, STAKE, ledger.stake_token, -event.units)
    ledger.add(ledger.reserve, WALLET, ledger.stake_token, event.units)


@rule(DelegationChanged)
def _delegation_changed(ledger: Ledger, event: DelegationChanged) -> None:
    ledger.stakes.change(event)
    if event.change == "slashed":
        ledger.move(event.account, ledger.reserve, ledger.stake_token, event.units)
    elif event.change == "unbonding" and event.account == event.operator:
        ledger.add(event.account, STAKE, ledger.stake_token, -event.units)
        ledger.add(event.account, WALLET, ledger.stake_token, event.units)


@rule(EpochClosed)
def _epoch_closed(ledger: Ledger, event: EpochClosed) -> None:
    require(ledger.block.epoch, "no epoch begins")
    ledger.stakes.announce(event)


@rule(Rewarded)
def _rewarded(ledger: Ledger, event: Rewarded) -> None:
    """Rule: the reserve and the pool of fees pay what an epoch has brought."""
    ledger.stakes.pay(event)
    payer = ledger.reserve if event.source == "emission" else ledger.pool
    ledger.move(payer, event.operator, event.token, event.units)


@rule(RewardsAccrued)
def _rewards_accrued(ledger: Ledger, event: RewardsAccrued) -> None:
    ledger.stakes.accrue(event)
    if event.source == "emission":
        ledger.move(ledger.reserve, ledger.pool, event.token, event.units)


@rule(FeesForfeited)
def _fees_forfeited(ledger: Ledger, event: FeesForfeited) -> None:
    require(ledger.block.epoch, "no epoch begins")
    ledger.move(ledger.pool, ledger.reserve, event.token, event.units)
