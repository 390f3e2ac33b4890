"""Selects the price sources that a configuration names. Nothing is contacted here.

chosen = choose(config, genesis, now_ms)
chosen.outside, chosen.has_own_book, chosen.warnings
"""

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS, margin_token
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.perpetuals.rules.oracle import SOURCES_MIN
from outcry.features.perpetuals.rules.terms import terms_of
from outcry.features.perpetuals.service.oracle.chain.sources import ChainPrices
from outcry.features.perpetuals.service.oracle.exchanges import EXCHANGES
from outcry.features.perpetuals.service.oracle.replay import read_replay
from outcry.features.perpetuals.service.oracle.simulated import Series, Simulated
from outcry.features.perpetuals.service.oracle.source import Source
from outcry.features.perpetuals.service.oracle.stablecoin import RATE_SOURCES_MIN
from outcry.features.perpetuals.service.oracle.steering import FILE_NAME, SteeringFile
from outcry.features.perpetuals.service.oracle.tickers import Ticker
from outcry.features.perpetuals.service.oracle.walk import Walk
from outcry.features.perpetuals.service.settings import AUTO, OWN_BOOK, REPLAY, WALK, OracleSection
from outcry.node.config import Config
from outcry.node.faults import ConfigInvalid

REPORT_IDLE_MS_MAX: Final = 1_500  # with rarer links an idle validator's prices grow too old
_URL = re.compile(r"https?://[^\s/?#]+[^\s#]*", re.ASCII)
_WHERE: Final = "source under [oracle]"


@dataclass(frozen=True)
class Choice:
    """A validator's price sources: those `outside` the network, and whether its book is one more.

    `warnings` say what will keep the validator's prices from counting, and what to do. Exchanges'
    prices are converted into the `stablecoin`, if any. `terms_notice` names the exchanges whose
    terms the operator has yet to settle, if any.
    """

    outside: tuple[Source, ...]
    has_own_book: bool
    warnings: tuple[str, ...]
    stablecoin: str = ""
    terms_notice: str = ""


def is_development(genesis: NetworkGenesis) -> bool:
    """Whether prices may be simulated."""
    return genesis.exchange.chain_id in DEVELOPMENT_CHAINS


def choose(config: Config, genesis: NetworkGenesis, now_ms: Callable[[], int]) -> Choice:
    """The sources of a validator, none of which runs yet. Errors: `ConfigInvalid`."""
    outside: dict[str, Source] = {}
    written = _written(config, genesis)
    for text in written:
        if text.lower() == OWN_BOOK:
            continue
        source = _source(text, config, genesis, now_ms)
        if source.name in outside:
            raise ConfigInvalid(
                f"{_WHERE} names {source.name} twice, and it counts once; leave one out"
            )
        outside[source.name] = source
    sources, has_own_book = tuple(outside.values()), len(outside) < len(written)
    if not terms_of(genesis.exchange):
        return Choice(sources, has_own_book, ())
    coin = _stablecoin(config, genesis)
    chain = ChainPrices(config, genesis.exchange.chain_id, coin, now_ms)
    sources = (*sources, *chain.sources)
    warnings = (*_warnings(config, sources, coin), *chain.warnings)
    return Choice(sources, has_own_book, warnings, coin, _terms_notice(config, sources))


def _stablecoin(config: Config, genesis: NetworkGenesis) -> str:
    """The symbol that exchanges have for the margin's token; empty if it counts as a dollar."""
    symbol: str = config.section(OracleSection).stablecoin
    if symbol == AUTO and (token := margin_token(genesis.exchange)) is not None:
        symbol = genesis.exchange.tokens[token].symbol
    return symbol if symbol in Ticker.stablecoins else ""


def _written(config: Config, genesis: NetworkGenesis) -> list[str]:
    source = config.section(OracleSection).source
    if source == AUTO:
        return [WALK] if is_development(genesis) else [*EXCHANGES, OWN_BOOK]
    return [text.strip() for text in ([source] if isinstance(source, str) else source)]


def _source(
    text: str, config: Config, genesis: NetworkGenesis, now_ms: Callable[[], int]
) -> Source:
    """A URL may hold a key, so no message repeats it. Errors: `ConfigInvalid`."""
    name, _, rest = text.partition(":")
    name = name.lower()
    if name in (WALK, REPLAY):
        return _simulated(name, rest, config, genesis)
    if name not in EXCHANGES:
        raise ConfigInvalid(
            f"{_WHERE} has {name[:40]!r}, which is not a source; write {', '.join(EXCHANGES)} or "
            f"{OWN_BOOK}, each in quotes of its own, or {WALK}:SEED or {REPLAY}:FILE"
        )
    if rest and not _URL.fullmatch(rest):
        raise ConfigInvalid(
            f'{_WHERE} has no URL behind {name}; write "{name}", or "{name}:https://HOST"'
        )
    assets = [terms.asset for terms in terms_of(genesis.exchange)]
    return EXCHANGES[name]([*assets, _stablecoin(config, genesis)], now_ms, rest)


def _simulated(kind: str, rest: str, config: Config, genesis: NetworkGenesis) -> Simulated:
    """Create a simulated price source, which only development chains allow.

    Errors: `ConfigInvalid`.
    """
    if not is_development(genesis):
        raise ConfigInvalid(
            f"{_WHERE} has {kind}, which makes prices up, and chain {genesis.exchange.chain_id} is "
            "not a development chain; name exchanges there, or leave it out to ask all"
        )
    series: Series
    if kind == WALK:
        rest = rest or genesis.network_id()[:4].hex()
        series, name = Walk(rest), f"{WALK}:{rest}"
    elif rest:
        path = config.path(rest)
        series, name = read_replay(path, terms_of(genesis.exchange)), f"{REPLAY}:{path.name}"
    else:
        raise ConfigInvalid(f'{_WHERE} has {REPLAY} without a file; write "{REPLAY}:prices.csv"')
    settings = config.section(OracleSection)
    usual = config.path(config.node.genesis).with_name(FILE_NAME)
    steering = SteeringFile(config.path(settings.steering) if settings.steering else usual)
    return Simulated(name, series, genesis.time_ms, config.node.name, settings, steering)


def _terms_notice(config: Config, sources: tuple[Source, ...]) -> str:
    licensed = {name.lower() for name in config.section(OracleSection).licensed}
    names = [it.name for it in sources if it.kind == "exchange" and it.name not in licensed]
    if not names:
        return ""
    return (
        f"the terms of {', '.join(names)} may forbid making an index of their prices without "
        "consent; read Terms of use in docs/operations/oracle.md, then name each exchange in "
        "licensed under [oracle], or leave it out of source"
    )


def _warnings(config: Config, sources: tuple[Source, ...], coin: str) -> list[str]:
    found = []
    kinds = [source.kind for source in sources]
    needs_exchanges = "simulated" not in kinds and set(kinds) != {"chain"}
    if needs_exchanges and (exchanges := kinds.count("exchange")) < SOURCES_MIN:
        found.append(
            f"a report of prices needs {SOURCES_MIN} exchanges, and {_WHERE} names "
            f"{exchanges}; name more, or leave it out to ask all"
        )
    listing = [name for name, kind in EXCHANGES.items() if coin in kind.stablecoins]
    if (
        needs_exchanges
        and coin
        and sum(source.name in listing for source in sources) < RATE_SOURCES_MIN
    ):
        found.append(
            f"prices in {coin} need {RATE_SOURCES_MIN} exchanges that trade it against dollars; "
            f"name more of {', '.join(listing)} in {_WHERE}"
        )
    if config.timing.report_idle_ms > REPORT_IDLE_MS_MAX:
        found.append(
            "this validator's prices are often too old to count; set report_idle_ms under "
            f"[timing] to {REPORT_IDLE_MS_MAX} or less"
        )
    return found
