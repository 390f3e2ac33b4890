"""docs/reference/sdk.md has every method of the SDK, with what its docstring says."""

import re

import pytest

from outcry.client import Chain, Trader
from outcry.client.orders.outcomes import EXECUTED_DEADLINE_S, HEARD_DEADLINE_S
from outcry.client.orders.placing import SLICE_S_DEFAULT
from outcry.client.private_chat import Private
from outcry.client.transport.http import ANSWER_BYTES_MAX
from outcry.exchange.orders.switches import SWITCH_MS_MIN
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, SPAN_MS_MAX, SWITCH_MS_MAX
from outcry.features.leases.types import LEASE_BYTES_MAX
from outcry.features.notes.client.shielded_wallet import ShieldedWallet
from outcry.primitives.evm.anchors import ACTIONS_BYTES_MAX
from tests.client.single_node import ROOT

PAGE = (ROOT / "docs" / "reference" / "sdk.md").read_text()


@pytest.mark.parametrize("real", [Trader, Chain, Private, ShieldedWallet])
def test_the_reference_has_every_public_method(real: type) -> None:
    public = {name for name in dir(real) if not name.startswith("_")}
    if real is Trader:
        namespaces = {"notes", "listings", "liquidity", "funds", "tokens", "routing", "crosschain"}
        namespaces |= {"marketplace", "credentials", "moderation", "pricing", "calls", "proven"}
        namespaces |= {"states", "marketdata", "governance", "keepers", "feeds", "outcomes"}
        public -= namespaces
    entries = " ".join(line for line in PAGE.splitlines() if line.startswith("- `"))
    calls = re.findall(r"`(?:await |async with |with )?([\w.]+)[( `]", entries)
    assert public - set(calls) == set()


DAY_MS = 86_400_000


@pytest.mark.parametrize(
    ("method", "fact"),
    [
        ("export", f"{ANSWER_BYTES_MAX >> 20} MiB"),
        ("batch", f"{ACTIONS_ITEMS_MAX} actions"),
        ("scale", f"2 to {ACTIONS_ITEMS_MAX}"),
        ("twap", f"every {SLICE_S_DEFAULT} seconds"),
        ("twap", "at most a day"),
        ("cancel_after", f"{SWITCH_MS_MIN // 1_000} seconds to a day"),
        ("wait_executed", f"{EXECUTED_DEADLINE_S:g}, or to {HEARD_DEADLINE_S:g}"),
        ("insist", f"{ACTIONS_BYTES_MAX:,} bytes"),
        ("leases.lease_file", f"{LEASE_BYTES_MAX >> 30} GiB"),
    ],
)
def test_a_limit_in_the_reference_is_the_programs(method: str, fact: str) -> None:
    entries = re.split(r"\n(?=- `|#)", PAGE)
    [entry] = [one for one in entries if re.match(rf"- `(await )?{method}\(", one)]
    assert fact in " ".join(entry.split())


def test_limits_in_words_are_the_programs() -> None:
    assert SWITCH_MS_MAX == SPAN_MS_MAX == DAY_MS  # "a day"
