"""The parameters of trading fees, of their shares, and of the fees for payouts.

Earlier fees stay as they were shared, and budgets keep their proportion of the company's or the
fund's share. Markets that traders have opened, and proven markets, keep their rates.
"""

from collections.abc import Iterator
from functools import partial
from typing import Final

from msgspec.structs import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.governance.parameters import Parameter, around
from outcry.exchange.money.fees import Fees
from outcry.exchange.money.withdrawals import WithdrawalQueue
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.genesis import HANDED_BACK_MAX_PPM
from outcry.exchange.types.tokens import PAYOUT_FEES
from outcry.primitives.codec import AMOUNT_MAX, Record, Unsigned
from outcry.primitives.sections import Form

# If the genesis has a value beyond one of these bounds, that value is the bound.
SPOT_FEE_PPM_MAX: Final = 10_000
TAKER_FEE_PPM_MIN: Final = 100  # so that wash trades stay costly
VALIDATORS_PPM_MIN: Final = 300_000
VALIDATORS_PPM_MAX: Final = 900_000
FUND_PPM_MAX: Final = 300_000
PAYOUT_FEE_FACTOR: Final = 100  # by which a payout fee can differ from its first value
PAYOUT_FEE_SIZES_MAX: Final = 10_000  # of a token that had none; a size is about a cent


class FeeParametersRecord(Record):
    """The stored `Fees.settled`."""

    settled: list[tuple[Unsigned, tuple[int, int, int]]]


class FeeParameters(StakedFeature):
    """The feature that declares the parameters of fees.

    Setting a share settles the fees so far. So this feature is restored after the values are.
    """

    form = Form("fee_parameters", 1, FeeParametersRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._fees = context.the(Fees)
        self._payout_fees: dict[int, int] = {}  # the changed ones of the genesis' tokens

    def parameters(self) -> Iterator[Parameter]:
        yield from self._spot_fees()
        yield from self._shares()
        yield from self._referral_shares()
        yield from map(self._payout_fee, self.context.tokens)

    def _spot_fees(self) -> Iterator[Parameter]:
        """Those of the genesis' markets. Any other spot market keeps the fees of its opener."""
        context = self.context
        for number, first in enumerate(context.genesis.markets):
            for role, least in ("maker", 0), ("taker", min(TAKER_FEE_PPM_MIN, first.taker_ppm)):
                field = f"{role}_ppm"
                yield Parameter(
                    f"{role}_fee",
                    f"the fee of a {role}, before discounts",
                    "ppm",
                    getattr(context.markets[number], field),
                    (least, max(SPOT_FEE_PPM_MAX, getattr(first, field))),
                    partial(context.set_fee, number, field),
                    first.symbol,
                )

    def _shares(self) -> Iterator[Parameter]:
        genesis, fees = self.context.genesis, self._fees
        assert genesis.staking is not None
        first = genesis.staking.fee_share_ppm
        yield Parameter(
            "validators_share",
            "the validators' share of the fees",
            "ppm",
            fees.validators_ppm,
            (min(VALIDATORS_PPM_MIN, first), max(VALIDATORS_PPM_MAX, first)),
            lambda ppm: fees.set_shares(ppm, fees.rules),
        )
        if genesis.fees.fund_ppm:
            yield Parameter(
                "fund_share",
                "the development fund's share of the fees, as far as the validators leave it",
                "ppm",
                fees.rules.fund_ppm,
                (0, max(FUND_PPM_MAX, genesis.fees.fund_ppm)),
                partial(self._set_share, "fund_ppm"),
            )

    def _referral_shares(self) -> Iterator[Parameter]:
        """Those that the genesis has. Each can take half of what may still go back to traders."""
        first = self.context.genesis.fees
        rebate_ppm = max((tier.rebate_ppm for tier in first.tiers), default=0)
        spare_ppm = HANDED_BACK_MAX_PPM - rebate_ppm - first.referral_ppm - first.referred_ppm
        for name, receiver in ("referral", "its referrer gets"), ("referred", "it gets back"):
            field = f"{name}_ppm"
            if first_ppm := getattr(first, field):
                yield Parameter(
                    f"{name}_share",
                    f"the share of a referred account's fees that {receiver}",
                    "ppm",
                    getattr(self._fees.rules, field),
                    (1, first_ppm + spare_ppm // 2),
                    partial(self._set_share, field),
                )

    def _set_share(self, field: str, ppm: int) -> None:
        self._fees.set_shares(self._fees.validators_ppm, replace(self._fees.rules, **{field: ppm}))

    def _payout_fee(self, token: int) -> Parameter:
        context = self.context
        later = context.later_tokens.get(token)
        first = (context.genesis.tokens[token] if later is None else later.token).payout_fee_units
        most = min(PAYOUT_FEE_SIZES_MAX * context.size_units(token), AMOUNT_MAX)
        return Parameter(
            "payout_fee",
            "the fee for which validators send a withdrawal",
            "units",
            context.tokens[token].payout_fee_units,
            around(first, PAYOUT_FEE_FACTOR) if first else (1 if first is None else 0, most),
            partial(self._set_payout_fee, token),
            context.tokens[token].symbol,
            token,
        )

    def _set_payout_fee(self, token: int, units: int) -> None:
        context = self.context
        context.tokens[token] = replace(context.tokens[token], payout_fee_units=units)
        context.the(WithdrawalQueue).count_urgent()
        if token not in context.later_tokens:
            self._payout_fees[token] = units

    def counters(self) -> tuple[object, ...]:
        """The changed payout fees, so that no node can talk a wallet into offering more."""
        return ((PAYOUT_FEES, *sorted(self._payout_fees.items())),) if self._payout_fees else ()

    def record(self) -> FeeParametersRecord:
        return FeeParametersRecord(list(self._fees.settled.items()))

    def restore(self, record: FeeParametersRecord) -> None:
        self._fees.settled = dict(record.settled)
