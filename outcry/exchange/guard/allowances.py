"""The units of each token that the third vault pays before their rollup block is final.

An allowance is a share of the token's lowest holdings today and in the seven days before, and at
least a floor. Holdings are all balances and notes of a rollup block, so its withdrawals are gone
from them. A thief therefore gains nothing by a large deposit: it counts only after a week, and the
rollup block that takes it out states the lower allowance.

An allowance rises only with a new day or by a proposal. That matters, because the vault applies a
raise when its rollup block is final, and each further change begins that wait again.
"""

from collections import deque
from collections.abc import Iterator, Sequence
from functools import partial
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.governance.parameters import Parameter, around
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.types.genesis import PPM, ExchangeGenesis
from outcry.exchange.types.vault_terms import first_allowances, first_floor_sizes, known_size_units
from outcry.primitives.codec import AMOUNT_MAX, Record, Unsigned
from outcry.primitives.sections import Form

SHARE_PPM: Final = 20_000  # until a proposal changes it
SHARE_PPM_MIN: Final = 5_000
SHARE_PPM_MAX: Final = 50_000  # voters decide on the share, and could steal it
FLOOR_FACTOR: Final = 10  # by which proposals can change the floor
LOWEST_DAYS: Final = 7  # whole days before today whose holdings count
SIGNIFICANT_BITS: Final = 4  # of a share, so that most withdrawals do not change it


class VaultAllowancesRecord(Record):
    """The stored state of `VaultAllowances`, as of the last rollup block.

    held    its holdings by token
    lowest  the lowest holdings of each day up to its `day`, the oldest first
    stated  the allowance of each token
    """

    day: Unsigned
    held: list[Unsigned]
    lowest: list[list[Unsigned]]
    stated: list[tuple[Unsigned, Unsigned]]


class VaultAllowances(Feature):
    """The allowances that rollup blocks have `stated`, by token. Shares of funds have none.

    It has no scheduled work, so no pause can keep an allowance from falling.
    """

    form = Form("vault_allowances", 1, VaultAllowancesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.share_ppm, self.floor_sizes = SHARE_PPM, first_floor_sizes(context.genesis)
        self.stated = first_allowances(context.genesis)
        self._day_ms, self._day = context.genesis.validator_day_ms or DAY_MS, 0
        self._held = [0] * len(context.supply)
        self._lowest = deque([list(self._held)], LOWEST_DAYS + 1)
        context.the(Rollups).state_allowances = self._state

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return genesis.has_guard

    def add_token(self) -> None:
        self.context.widen(self._held, *self._lowest)

    def parameters(self) -> Iterator[Parameter]:
        yield Parameter(
            "allowance_share",
            "the share of a token's lowest holdings in a week that the vault pays at once",
            "ppm",
            self.share_ppm,
            (SHARE_PPM_MIN, SHARE_PPM_MAX),
            partial(setattr, self, "share_ppm"),
        )
        yield Parameter(
            "allowance_floor",
            "the least allowance of a token, in multiples of its size of about a cent",
            "count",
            self.floor_sizes,
            around(first_floor_sizes(self.context.genesis), FLOOR_FACTOR),
            partial(setattr, self, "floor_sizes"),
        )

    def _state(self, held: Sequence[int]) -> dict[int, int]:
        """The allowances that change with a rollup block that has these holdings."""
        self._note(held)
        allowances = ((token, self._allowance(token)) for token in self.context.tokens)
        changes = {token: units for token, units in allowances if units != self.stated.get(token)}
        self.stated.update(changes)
        return changes

    def _note(self, held: Sequence[int]) -> None:
        """Each day begins with the holdings of the last rollup block before it."""
        day = self.context.time_ms // self._day_ms
        for _ in range(min(day - self._day, LOWEST_DAYS + 1)):
            self._lowest.append(list(self._held))
        self._day, self._held = day, [min(units, AMOUNT_MAX) for units in held]
        self._lowest[-1] = list(map(min, self._lowest[-1], self._held))

    def _allowance(self, token: int) -> int:
        share = min(day[token] for day in self._lowest) * self.share_ppm // PPM
        dropped = max(0, share.bit_length() - SIGNIFICANT_BITS)
        return max(share >> dropped << dropped, self._floor(token))

    def _floor(self, token: int) -> int:
        """A later token has none, because voters choose its size."""
        if token in self.context.later_tokens:
            return 0
        genesis = self.context.genesis
        return min(AMOUNT_MAX, self.floor_sizes * known_size_units(genesis, genesis.tokens[token]))

    def record(self) -> VaultAllowancesRecord:
        lowest, stated = list(self._lowest), list(self.stated.items())
        return VaultAllowancesRecord(self._day, self._held, lowest, stated)

    def restore(self, record: VaultAllowancesRecord) -> None:
        self._day, self._held, self.stated = record.day, record.held, dict(record.stated)
        self._lowest = deque(record.lowest, LOWEST_DAYS + 1)
