"""The parameters of a perpetual market: its fees, its margin, its cap and its kind of index."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from typing import Final

from outcry.exchange.governance.parameters import Parameter
from outcry.exchange.money.fee_parameters import TAKER_FEE_PPM_MIN
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse
from outcry.features.perpetuals.rules.margin import Contract
from outcry.features.perpetuals.rules.oracle import Oracle

FEE_PPM_MAX: Final = 2_500  # half of the least maintenance margin, so a position can pay to close
MARGIN_FACTOR: Final = 5  # by which the margin can rise; it never falls below its first value
CAP_PPM_MIN: Final = 100_000
CAP_PPM_MAX: Final = 2_000_000


def parameters_of(clearing: Clearinghouse, contract: Contract) -> Iterator[Parameter]:
    """Declare the parameters of one market."""
    market, first_ppm = contract.terms.market, contract.terms.opening_tiers[0][1]
    for role, least in ("maker", 0), ("taker", TAKER_FEE_PPM_MIN):
        yield Parameter(
            f"{role}_fee",
            f"the fee of a {role}",
            "ppm",
            getattr(market, f"{role}_ppm"),
            (least, FEE_PPM_MAX),
            partial(_set_fee, clearing, contract, f"{role}_ppm"),
            market.symbol,
        )
    yield Parameter(
        "initial_margin",
        "the least initial margin, also of open positions; the maintenance margin is half of it",
        "ppm",
        max(first_ppm, contract.terms.least_ppm),
        (first_ppm, MARGIN_FACTOR * first_ppm),
        partial(_set_margin, clearing, contract),
        market.symbol,
    )
    yield Parameter(
        "open_interest_cap",
        "the cap on open interest, relative to the one that follows from the insurance fund",
        "ppm",
        contract.cap_ppm,
        (CAP_PPM_MIN, CAP_PPM_MAX),
        partial(setattr, contract, "cap_ppm"),
        market.symbol,
    )
    yield Parameter(
        "slow_index",
        "1 if the index may rest on prices from the EVM chain, which raises the margin",
        "count",
        int(contract.terms.is_slow),
        (0, 1),
        partial(_set_slow, clearing, contract),
        market.symbol,
    )


def _set_fee(clearing: Clearinghouse, contract: Contract, field: str, ppm: int) -> None:
    clearing.context.set_fee(contract.number, field, ppm)
    contract.set_terms(replace(contract.terms, market=clearing.context.markets[contract.number]))


def _set_margin(clearing: Clearinghouse, contract: Contract, ppm: int) -> None:
    contract.set_terms(contract.terms.with_least_margin(ppm))
    clearing.changed.update(contract.holders)  # their alarms were set for the former margin


def _set_slow(clearing: Clearinghouse, contract: Contract, value: int) -> None:
    """Sources and margin change together, so no vote has few sources with a high leverage."""
    oracle, market = clearing.context.the(Oracle), {contract.number}
    oracle.slow_markets = oracle.slow_markets | market if value else oracle.slow_markets - market
    contract.set_terms(contract.terms.with_index(is_slow=bool(value)))
    clearing.changed.update(contract.holders)
