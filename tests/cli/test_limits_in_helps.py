"""The limits that help texts name are those of the program."""

from typing import Any

import pytest
from typer.main import get_command

from outcry.chat._retention import MESSAGE_BOUNDS
from outcry.cli.exits.exit_offer import PAYMENT_GAS_MAX
from outcry.cli.main import app
from outcry.client.orders.placing import SLICE_S_DEFAULT
from outcry.exchange.orders.commitments import BOND_RATIO
from outcry.exchange.orders.parents import SLICE_MS_MIN
from outcry.exchange.orders.switches import SWITCH_MS_MIN
from outcry.exchange.types.actions import (
    CLIENT_ID_CHARS_MAX,
    RATE_PPM_MAX,
    SLICES_MAX,
    SPAN_MS_MAX,
    SWITCH_MS_MAX,
)
from outcry.features.crosschain.client.quoting import COST_PERCENT_MAX
from outcry.features.names.rules import REST_MS
from outcry.features.rooms.types import ABOUT_CHARS_MAX, MODERATORS_ITEMS_MAX, SLOW_MS_MAX
from outcry.features.staking.types.ballots import CHOICES_ITEMS_MAX

NUMBERS = {1: "one", 10: "ten"}
LIMITS = [
    ("order place", "client_id", f"up to {CLIENT_ID_CHARS_MAX} characters"),
    ("order place", "commit", f"a bond of {100 // BOND_RATIO}% of the order"),
    ("order place", "twap", f"at most {SPAN_MS_MAX // 3_600_000}h"),
    (
        "order place",
        "slices",
        f"at most {SLICES_MAX:,} and {NUMBERS[SLICE_MS_MIN // 1_000]} a second",
    ),
    ("order place", "slices", f"default: one every {NUMBERS[SLICE_S_DEFAULT]} seconds"),
    ("order place", "participate", f"at most {RATE_PPM_MAX // 10_000}%"),
    ("order cancel-after", "seconds", f"from {SWITCH_MS_MIN // 1_000} to {SWITCH_MS_MAX // 1_000}"),
    ("withdraw", "max_cost", f"default: {COST_PERCENT_MAX}."),
    ("account name", "", f"reserved for you for {REST_MS // 86_400_000} days"),
    ("room open", "about", f"up to {ABOUT_CHARS_MAX} characters"),
    ("room open", "slow", f"at most {SLOW_MS_MAX // 3_600_000}h"),
    ("room open", "keep", f"the newest {MESSAGE_BOUNDS.in_room:,}"),
    ("room open", "moderator", f"up to {MODERATORS_ITEMS_MAX}"),
    ("chat search", "", f"up to {MESSAGE_BOUNDS.in_room:,}"),
    ("validator ballot", "validators", f"Up to {CHOICES_ITEMS_MAX} validators"),
    ("exit-send", "", f"at most {PAYMENT_GAS_MAX:,} gas"),
]


@pytest.mark.parametrize(("path", "parameter", "limit"), LIMITS)
def test_a_help_text_names_the_limit(path: str, parameter: str, limit: str) -> None:
    command: Any = get_command(app)
    for name in path.split():
        command = command.commands[name]
    texts = {item.name: item.help for item in command.params} | {"": command.help}
    assert limit in texts[parameter]
