"""Stakes and delegations among an account's holdings."""

from collections.abc import Iterator, Sequence
from functools import partial

from outcry.exchange import Exchange
from outcry.features.staking.rules.delegations import Delegations
from outcry.features.staking.rules.pools import Delegation
from outcry.features.staking.service.electorate import unbonding_view
from outcry.node.accounting.tables import POSTINGS_OF_ACCOUNT
from outcry.node.risk.holdings import Holding, HoldingSource
from outcry.node.risk.past import Amounts, Flow, PastHoldings, PastReader, Reading, undone


class StakeHoldings(HoldingSource):
    """Bonded and unbonding units."""

    def holdings(self, exchange: Exchange, address: bytes) -> Iterator[Holding]:
        staking = exchange.staking
        if staking is None or (registration := staking.registration(address)) is None:
            return
        bonded = exchange.accounts.known(address).bonded
        yield Holding("stake", "bonded", staking.token, bonded, "until the validator has left")
        for units, epoch in registration.unbonding:
            end = unbonding_view(exchange.context, units, epoch, registration.release_ms)
            locked = f"until epoch {end.epoch}"
            yield Holding("stake", "unbonding", staking.token, units, locked, end.time_ms)

    def past(self, exchange: Exchange, address: bytes) -> PastReader | None:
        """Only of a present stake: one that was released counts as paid out and received again."""
        staking, account = exchange.staking, exchange.accounts.known(address)
        if staking is None or not (units := account.bonded + account.unbonding):
            return None
        return partial(_over_time, address, exchange.height, Amounts({staking.token: units}))


def _over_time(
    address: bytes, height: int, now: Amounts, reading: Reading, times: Sequence[int]
) -> PastHoldings:
    page = partial(reading.index.page, POSTINGS_OF_ACCOUNT, (address,))
    rows, known_ms = reading.since(times[0], page)
    rows = [row for row in rows if row.place == "stake" and row.height <= height]
    changes = [(row.time_ms, Amounts({row.token: row.units})) for row in rows]
    flows = [Flow(row.time_ms, row.token, row.units) for row in rows if row.category == "internal"]
    return PastHoldings(undone(now, changes, times, known_ms), flows=flows)


class DelegationHoldings(HoldingSource):
    """Delegated and unbonding units, which stay reserved, and rewards that are not paid yet."""

    def holdings(self, exchange: Exchange, address: bytes) -> Iterator[Holding]:
        delegations, account = exchange.context.get(Delegations), exchange.accounts.get(address)
        if delegations is None or account is None or (staking := exchange.staking) is None:
            return
        for item in delegations.of(account):
            yield from _delegation(exchange, item, staking.token)
        if account is staking.rewards.pool:
            for token, wallet in account.wallets.used():
                yield _rewards(token, wallet.reserved)._replace(is_reserved=True)


def _delegation(exchange: Exchange, item: Delegation, token: int) -> Iterator[Holding]:
    reserved = partial(Holding, "delegation", is_reserved=True)
    yield reserved(f"0x{item.pool.operator.hex()}", token, item.staked, "until it is unbonded")
    for one in item.unbonding:
        end = unbonding_view(exchange.context, one.units, one.epoch, one.time_ms)
        yield reserved("unbonding", token, one.units, "it is unbonding", end.time_ms)
    for reward in item.rewards():
        yield _rewards(*reward)._replace(is_expected=True)


def _rewards(token: int, units: int) -> Holding:
    return Holding("delegation", "rewards", token, units, "until they are paid")
