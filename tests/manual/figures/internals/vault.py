"""Limits and defaults in docs/internals/vault.md; `tests/settlement/vault/test_vault_gas.py`
computes its gas."""

from outcry.exchange.money.inbox import REQUESTS_PER_BLOCK_ITEMS_MAX
from outcry.exchange.money.rollups import SILENCE_MS_MAX, UNSETTLED_ITEMS_MAX
from outcry.features.perpetuals.rules.feature import ROLLUP_MOVE_PPM
from outcry.node.config import EvmSection
from outcry.node.genesis.network_file import DAY_S, WINDOW_S_MIN, NetworkFile
from outcry.node.settlement import observer
from outcry.node.settlement.disputes import OBJECT_AFTER_S
from outcry.primitives.evm.anchors import ACTIONS_BYTES_MAX, PART_BYTES_MAX
from outcry.settlement._payouts import PAYMENT_GAS_MAX, PAYOUTS_PER_TRANSACTION_MAX
from outcry.settlement.access.rollup_calls import PARTS_IN_FLIGHT_ITEMS_MAX
from outcry.settlement.compile import ROOM

_HOURS = {6: "six"}
_DEFAULTS = dict(
    zip(NetworkFile.__struct_fields__[-len(NetworkFile.__struct_defaults__) :],
        NetworkFile.__struct_defaults__,
        strict=True)
)  # fmt: skip
assert _DEFAULTS["silence_s"] == _DEFAULTS["deadline_s"] == 7 * DAY_S
assert _DEFAULTS["window_s"] == 7_200
assert EvmSection(endpoints=["http://127.0.0.1:8545"]).turn_ms == 60_000
assert "ENTRIES_PER_SECOND: constant(uint256) = 4" in (ROOM / "contracts/inbox.vy").read_text()
assert "GRACE_S: constant(uint256) = 180 * 86_400" in (ROOM / "contracts/Pool.vy").read_text()
assert "\nTOKENS_MAX: constant(uint256) = 256" in (ROOM / "contracts/purse.vy").read_text()

assert observer.REPORT_PAUSE_MS == 500
_LONGEST = observer.ENTRIES_PER_VIEW_BYTES_MAX // (observer.ENTRY_BYTES + ACTIONS_BYTES_MAX)

FIGURES = [
    f"reports {_LONGEST} of the longest kind, or {observer.ENTRIES_PER_VIEW_ITEMS_MAX} short ones, "
    f"twice a second, and up to {observer.ENTRIES_AHEAD_ITEMS_MAX} ahead",
    "180 days after the opening",
    "up to 256 tokens",
    f"up to {REQUESTS_PER_BLOCK_ITEMS_MAX} requests in a block",
    f"when the last one is {_HOURS[SILENCE_MS_MAX // 3_600_000]} hours old",
    f"more than {UNSETTLED_ITEMS_MAX} rollup blocks behind",
    f"up to {PAYOUTS_PER_TRANSACTION_MAX} in one transaction",
    f"with at most {PAYMENT_GAS_MAX:,} gas",
    f"at least {WINDOW_S_MIN // 60} minutes",
    f"waits {OBJECT_AFTER_S // 60} minutes",
    f"up to {PARTS_IN_FLIGHT_ITEMS_MAX} of its",
    "Each has a minute (`turn_ms`)",
    "no rollup block came for `silence_s`, 7 days by default",
    "was not executed for `deadline_s`, 7 days by default",
    "one second later for every four entries",
    f"at least two epochs long, or {2 * SILENCE_MS_MAX // 3_600_000} hours if that is shorter",
    f"of up to {ACTIONS_BYTES_MAX:,} bytes",
    f"in parts of at most {PART_BYTES_MAX:,} bytes",
    f"has moved {ROLLUP_MOVE_PPM / 10**4:g}% since the last rollup block",
]
