"""A solver's file; docs/operations/solver.md has an example."""

from pathlib import Path
from typing import Annotated, Final

import msgspec
from msgspec import Meta

from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.crosschain.client.solver.faults import InvalidSolverFile
from outcry.features.crosschain.types.quotes import QUOTES_ITEMS_MAX
from outcry.features.crosschain.types.terms import LOCK_MICRODOLLARS_MAX, SOLVER_TURN_MS
from outcry.primitives.text.mismatch import mismatch
from outcry.primitives.text.text_files import TextUnreadable, parse_toml, read_text

FILE_BYTES_MAX: Final = 65_536  # a larger file: E081
PAIRS_MAX: Final = QUOTES_ITEMS_MAX // 2  # more in the file: E081
SWAP_USD_MAX: Final = LOCK_MICRODOLLARS_MAX // DOLLAR  # more in the file: E081

Percentage = Annotated[float, Meta(ge=0, le=20, description="a number from 0 to 20, without %")]
Dollars = Annotated[float, Meta(ge=1e-9, le=1e9, description="dollars, above 0 and up to 1e9")]
_SWAP_RANGE = Meta(ge=1, le=SWAP_USD_MAX, description=f"dollars, from 1 to {SWAP_USD_MAX}")


class SolverPair(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """An `asset` on a `chain` against a `token` in the exchange, by default the equal one."""

    chain: str
    asset: str
    token: str = ""


class SolverSettings(msgspec.Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """A solver's margins and limits. Without `pairs` it quotes all listed assets.

    spread_percent         the margin on each swap of equal assets
    hedged_spread_percent  the same for different assets
    skew_percent           how far the margin moves if all stock is on one side
    hedge_loss_percent     how much worse than its swap's price a hedge may trade
    swap_usd_max           the value of one swap
    open_usd_max           the value of all open swaps
    trader_swaps_max       open swaps of one trader, or deposits from one address
    abandoned_usd_per_day  the budget of new traders, and that of returning ones
    turn_ms                the only turn length that it accepts; traders ask for the default
    prices                 dollars by symbol, instead of the signed marks or a devnet's books
    """

    spread_percent: Percentage = 0.1
    skew_percent: Percentage = 0.1
    hedged_spread_percent: Percentage = 0.5
    hedge_loss_percent: Percentage = 1
    swap_usd_max: Annotated[float, _SWAP_RANGE] = 1_000
    open_usd_max: Dollars = 20_000
    trader_swaps_max: Annotated[int, Meta(ge=1)] = 3
    abandoned_usd_per_day: Dollars = 20
    turn_ms: Annotated[int, Meta(ge=1_000, le=SOLVER_TURN_MS)] = SOLVER_TURN_MS
    prices: dict[str, Dollars] = {}
    pairs: Annotated[tuple[SolverPair, ...], Meta(max_length=PAIRS_MAX)] = ()


def load_solver(path: Path) -> SolverSettings:
    """Read a solver's file. Errors: `InvalidSolverFile`."""
    try:
        text = read_text(path, bytes_max=FILE_BYTES_MAX, fallback="cp1252")
        settings = msgspec.convert(parse_toml(text), SolverSettings, strict=False)
    except OSError as error:
        raise InvalidSolverFile(f"{path}: {error.strerror}; name a solver's TOML file") from None
    except TextUnreadable as error:
        raise InvalidSolverFile(f"{path}: {error}") from None
    except msgspec.ValidationError as error:
        wrong = mismatch(error, SolverSettings)
        raise InvalidSolverFile(f"{path}: {wrong.at(text)}{wrong.sentence}") from None
    for name in settings.prices:
        if name in SolverSettings.__struct_fields__:
            raise InvalidSolverFile(f"{path}: {name} is not a price; move it above [prices]")
    prices = {symbol.upper(): price for symbol, price in settings.prices.items()}
    return msgspec.structs.replace(settings, prices=prices)
