"""Reads and checks `routing.toml`. What it leaves out comes from the defaults of its chain."""

import re
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import msgspec

from outcry.client.faults import InvalidKey
from outcry.client.wallet import parse_address
from outcry.evm.failover import ENDPOINTS_ITEMS_MAX
from outcry.primitives.liquidity.arithmetic import PPM
from outcry.primitives.text.mismatch import mismatch
from outcry.primitives.text.text_files import parse_toml, read_text
from outcry.primitives.text.wording import quoted
from outcry.routing.faults import InvalidRoutingSettings
from outcry.routing.settings import RoutingSettings
from outcry.routing.venues.base import OUTCRY
from outcry.routing.venues.deployments import known_chain
from outcry.routing.venues.kinds import KINDS

SETTINGS_BYTES_MAX = 1 << 18  # a larger file is refused
VENUES_ITEMS_MAX = 36  # with those of a known chain; more are refused
TIERS_ITEMS_MAX = 16  # of a venue; more are refused: each quote tries them for all pairs
SPACING_TICKS_MAX = 32_767  # no pool has a wider one
VIA_ITEMS_MAX = 16  # more are refused: each quote reads all their pairs

_NAME = re.compile(r"[a-z0-9][a-z0-9_-]{0,31}")
_HASH = re.compile(r"(0x)?[0-9a-fA-F]{64}")
_URL = re.compile(r"https?://[^\s/?#]\S*")


def load_settings(path: Path | str) -> RoutingSettings:
    """Load routing settings from a file. Relative paths are resolved against its folder.

    Errors: `InvalidRoutingSettings`.
    """
    try:
        path = Path(path).expanduser()
        settings = _settings(parse_toml(read_text(path, bytes_max=SETTINGS_BYTES_MAX)))
        lists = [(path.parent / Path(one).expanduser()).resolve() for one in settings.token_lists]
    except OSError as error:
        raise InvalidRoutingSettings(f"{path}: {error.strerror}") from None
    except (ValueError, RuntimeError) as error:  # the latter for an unknown user, or looping links
        raise InvalidRoutingSettings(f"{path}: {error}") from None
    return msgspec.structs.replace(settings, token_lists=tuple(map(str, lists)))


def settings_for(chain_id: int, endpoints: Sequence[str]) -> RoutingSettings:
    """Return the default routing settings for a chain.

    Errors: `InvalidRoutingSettings`.
    """
    try:
        return _settings({"chain_id": chain_id, "endpoints": endpoints})
    except ValueError as error:
        raise InvalidRoutingSettings(str(error)) from None


def _settings(table: dict[str, Any]) -> RoutingSettings:
    """A table over its chain's defaults. Its venues replace those of the same name or factory."""
    given = _converted(table)
    defaults = known_chain(given.chain_id).settings
    names = {venue.name for venue in given.venues}
    factories = {venue.factory.lower() for venue in given.venues}
    venues = [
        venue
        for venue in defaults.get("venues", [])
        if venue["name"] not in names and venue["factory"].lower() not in factories
    ]
    settings = _converted(defaults | table | {"venues": venues + table.get("venues", [])})
    _check_chain(settings)
    _check_venues(settings)
    _check_addresses(settings)
    return settings


def _converted(table: dict[str, Any]) -> RoutingSettings:
    try:
        return msgspec.convert(table, RoutingSettings, strict=False)
    except msgspec.ValidationError as error:
        raise ValueError(mismatch(error, RoutingSettings).sentence) from None


def _check_chain(settings: RoutingSettings) -> None:
    if not 0 < settings.chain_id < 2**63:
        raise ValueError("chain_id names no chain; give its number, such as 1 for Ethereum")
    for name, least, most in (
        ("endpoints", 1, ENDPOINTS_ITEMS_MAX),
        ("private_endpoints", 0, ENDPOINTS_ITEMS_MAX),
        ("simulation_endpoints", 0, ENDPOINTS_ITEMS_MAX),
        ("venues", 0, VENUES_ITEMS_MAX),
        ("via", 0, VIA_ITEMS_MAX),
    ):
        if not least <= (count := len(getattr(settings, name))) <= most:
            raise ValueError(f"{name} has {count} entries; give {least} to {most}")
    urls = settings.endpoints + settings.private_endpoints + settings.simulation_endpoints
    if not all(map(_URL.fullmatch, urls)):
        raise ValueError("an endpoint is not a URL; write it like https://rpc.example.org/KEY")
    if any("://" in one for one in settings.token_lists):
        raise ValueError("token_lists has a URL; download the list, and give its path")


def _check_venues(settings: RoutingSettings) -> None:
    names = [OUTCRY, *(venue.name for venue in settings.venues)]
    for venue in settings.venues:
        for holds, problem in (
            (_NAME.fullmatch(venue.name), "name; use up to 32 small letters, digits, - and _"),
            (names.count(venue.name) == 1, "name; choose one that no other venue has"),
            (venue.kind in KINDS, f"kind; choose among {', '.join(KINDS)}"),
            (_HASH.fullmatch(venue.code_hash), "code_hash; write 0x and 64 hex digits"),
            (0 <= venue.fee_ppm < PPM, "fee_ppm; give millionths, such as 3000 for 0.3%"),
            (venue.first_block >= 0, "first_block; give the block that created its factory"),
            (len(venue.tiers) <= TIERS_ITEMS_MAX, f"number of tiers; give up to {TIERS_ITEMS_MAX}"),
            (
                all(0 <= fee < PPM and 0 < step <= SPACING_TICKS_MAX for fee, step in venue.tiers),
                "tier; give a fee in millionths and a tick spacing, such as [3000, 60]",
            ),
        ):
            if not holds:
                raise ValueError(f"the venue {quoted(venue.name)} has a wrong {problem}")


def _check_addresses(settings: RoutingSettings) -> None:
    contracts = "wrapped_coin", "aggregator", "limit_orders", "announcer"
    optional = [(name, getattr(settings, name)) for name in contracts]
    optional.append(("wallets.signer_address", settings.wallets.signer_address))
    required = [(f"factory of {venue.name}", venue.factory) for venue in settings.venues]
    required += [("limits.receivers", receiver) for receiver in settings.limits.receivers]
    if settings.safe is not None:
        required.append(("safe.address", settings.safe.address))
        optional.append(("safe.multi_send", settings.safe.multi_send))
    for name, address in required + [one for one in optional if one[1]]:
        try:
            parse_address(address)
        except InvalidKey as fault:
            raise ValueError(f"{name}: {fault}") from None
