"""Limits in docs/operations/settings.md; `tests/node/test_settings_page.py` compares the
defaults."""

import msgspec

from outcry.cli.doctor.directory_checks import DECIMALS, SYMBOL_CHARS_MAX
from outcry.cli.operating.init import API_DEFAULT, P2P_DEFAULT
from outcry.consensus.timing import ROUND_TIMEOUT_MS_MAX, Timing
from outcry.features.calls.service.servers import CREDENTIAL_S, SECRET_BYTES_MIN
from outcry.features.calls.service.settings import URLS_MAX
from outcry.features.feeds.service.settings import INTERVAL_MS_MAX, KINDS_MAX
from outcry.features.loans.service.service import PROVERS_USUAL_ITEMS_MAX
from outcry.features.notes.service.settings import WORKERS_MAX
from outcry.features.perpetuals.service.oracle.choice import REPORT_IDLE_MS_MAX
from outcry.features.perpetuals.service.settings import LAG_MS_MAX, NOISE_PPM_MAX, SOURCES_MAX
from outcry.features.proven.service.settings import PROVERS_MAX
from outcry.node import config
from outcry.node.directory import ADDRESSES_MAX, KEY_CHARS_MIN
from outcry.node.passphrase import PASSPHRASE_BYTES_MAX


def range_of(section: type[msgspec.Struct], name: str) -> tuple[int, int]:
    """The least and the greatest number that a setting takes."""
    (found,) = (field for field in msgspec.inspect.type_info(section).fields if field.name == name)
    kinds = getattr(found.type, "types", (found.type,))
    (number,) = (kind for kind in kinds if isinstance(kind, msgspec.inspect.IntType))
    return number.ge, number.le


_least_ms, _most_ms = range_of(config.TimingSection, "idle_interval_ms")
assert Timing().patience(1) == 1.5 * Timing().patience(0)

FIGURES = [
    f"run at once, up to {config.API_WORKERS_MAX}",
    f"Up to {config.ANNOUNCED_ITEMS_MAX} addresses at which",
    f"Up to {config.ANNOUNCED_ITEMS_MAX} addresses of",
    f"up to {PROVERS_MAX}, that prove blocks",
    f"`stun` | `[]` | Up to {URLS_MAX} URLs",
    f"`turn` | `[]` | Up to {URLS_MAX} URLs",
    f"share, of at least {SECRET_BYTES_MIN} bytes",
    f"opens relays for {CREDENTIAL_S // 60} minutes",
    f"{DECIMALS} decimals and a symbol of up to {SYMBOL_CHARS_MAX} characters",
    f"a file of more than {config.CONFIG_BYTES_MAX // 1_024} KiB",
    f'`outcry init` writes `"{P2P_DEFAULT}"`',
    f'`outcry init` writes `"{API_DEFAULT}"`',
    f"Processes, up to {config.API_WORKERS_MAX}, that check the signatures",
    f"Processes, up to {WORKERS_MAX}, that check proofs",
    f"Processes, up to {WORKERS_MAX}, that prove liquidations; without it one for each core, up to "
    f"{PROVERS_USUAL_ITEMS_MAX}.",
    f"Connections, up to {config.STRANGERS_MAX}, of peers",
    f"Up to {config.EVM_ENDPOINTS_MAX} JSON-RPC endpoints",
    f"Blocks that have to follow, up to {range_of(config.EvmSection, 'confirmations')[1]:,},",
    f"blocks from outside, up to {range_of(config.StorageSection, 'pinned_gb')[1]:,} GB",
    f"of each account, up to {range_of(config.StorageSection, 'file_gb_per_account')[1]} GB",
    f"or a list of up to {SOURCES_MAX} sources",
    f"source's prices, up to {LAG_MS_MAX:,} ms",
    f"this bound, up to {NOISE_PPM_MAX:,} millionths",
    f"for up to {KINDS_MAX} kinds",
    f"by kind, up to {INTERVAL_MS_MAX:,} ms",
    f"Above {REPORT_IDLE_MS_MAX:,} the node warns",
    f"In milliseconds, {_least_ms} to {_most_ms:,}",
    f"grows by half with each round that fails, up to {ROUND_TIMEOUT_MS_MAX // 1_000} seconds",
    f"Up to {ADDRESSES_MAX} APIs of this network",
    f"Up to {ADDRESSES_MAX} public JSON-RPC endpoints",
    f"a word of {KEY_CHARS_MIN} or more characters",
    f"of at most {PASSPHRASE_BYTES_MAX:,} bytes",
]
