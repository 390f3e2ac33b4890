"""The feature that keeps all funds, reinvests their earnings, and names them to the vault."""

from collections.abc import Mapping

from msgspec.structs import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.daily_limits import Day
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.faults import ActionFault
from outcry.exchange.types.genesis import ExchangeGenesis
from outcry.features.funds.rules.fund import Fund
from outcry.features.funds.types.errors import UnknownFund
from outcry.features.funds.types.events import FundOpened
from outcry.features.notes.rules.feature import Notes
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.evm.pool_commitment import LaterToken
from outcry.primitives.liquidity.lots import FINE
from outcry.primitives.notes.entries import FundOpening
from outcry.primitives.sections import Form, Section, decode


class FundRecord(Record):
    """The stored form of a `Fund`. `idle` has whole units, and 2^-32 of one, for each token."""

    opening: FundOpening
    shares: Unsigned
    idle: list[tuple[Unsigned, Unsigned]]
    day: Day | None = None


class FundsRecord(Record):
    """The stored state of `Funds`, with the shares that the last rollup block has `published`."""

    funds: list[FundRecord]
    published: list[tuple[LaterToken, Unsigned]]


def _with_days(sections: Mapping[str, Section]) -> FundsRecord:
    """Read the first form, beside which the days of the funds' limits have their own section."""
    record = decode(sections["funds"].data, FundsRecord)
    days = dict(decode(sections["fund_limits"].data, tuple[list[tuple[int, Day]]])[0])
    funds = [replace(one, day=days.get(one.opening.fund)) for one in record.funds]
    return replace(record, funds=funds)


class FundFeature(Feature):
    """A feature of funds, which need operators' resolutions and a vault that pays notes."""

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return genesis.staking is not None and genesis.pays_notes

    @classmethod
    def refusal(cls) -> ActionFault:
        return UnknownFund("funds need staking and private notes; provide liquidity in public")


class Funds(FundFeature):
    """All funds `by_id`, ascending. A fund never ends."""

    needs = ("amm",)
    form = Form("funds", 2, FundsRecord, older={1: _with_days})

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.by_id: dict[int, Fund] = {}
        context.the(Rollups).count_shares = self._count_shares

    def find(self, fund: int) -> Fund:
        """The fund whose shares are this token. Errors: `UnknownFund`."""
        if fund not in self.by_id:
            raise UnknownFund(f"there is no fund {fund}")
        return self.by_id[fund]

    def open(self, opening: FundOpening, source: bytes) -> None:
        """Add a fund. Effects: `FundOpened`; an entry, which tells wallets how to exit."""
        context = self.context
        fund = self.by_id[opening.fund] = Fund(context, opening)
        context.touched.add(fund.account)
        context.the(Notes).log.append(opening)
        terms = fund.id, opening.market, opening.lower, opening.upper
        context.engine.emit(FundOpened(source, fund.account.address, *terms))

    def begin_epoch(self, _epoch: EpochInput) -> None:
        for fund in self.by_id.values():
            fund.reinvest()
            fund.sweep()

    def _count_shares(self) -> list[tuple[LaterToken, int]]:
        funds = self.by_id.values()
        return [(LaterToken(fund.id, fund.account.address, 1), fund.shares) for fund in funds]

    def audit(self) -> None:
        for fund in self.by_id.values():
            fund.audit()

    def record(self) -> FundsRecord:
        funds = [
            FundRecord(
                fund.opening,
                fund.shares,
                [divmod(idle, FINE) for idle in fund.idle],
                fund.redemptions.day,
            )
            for fund in self.by_id.values()
        ]
        return FundsRecord(funds, self.context.the(Rollups).shares)

    def restore(self, record: FundsRecord) -> None:
        for stored in record.funds:
            fund = self.by_id[stored.opening.fund] = Fund(self.context, stored.opening)
            base, quote = (whole * FINE + rest for whole, rest in stored.idle)
            fund.shares, fund.idle = stored.shares, (base, quote)
            fund.redemptions.day = stored.day
        self.context.the(Rollups).name_shares(record.published)
