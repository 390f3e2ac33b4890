"""Limits and defaults in docs/trading/page.md, most of which are constants of the page's
TypeScript."""

import re

from outcry.cli.page import HOST, PORT_DEFAULT
from outcry.features.proven.types.queries import ROWS as PROVEN_ROWS
from outcry.node.api.routes.activity import FILLS_ITEMS_MAX
from outcry.node.settlement.claims import WITHDRAWALS_ITEMS_MAX
from outcry.storage.queries import QUERY_ROWS_MAX
from tests.test_tidy import ROOT


def constant(path: str, name: str) -> int:
    found = re.search(rf"\bconst {name} = ([\d_]+)n?;", (ROOT / "web" / path).read_text())
    assert found, f"{path} has no {name}"
    return int(found[1])


SWAPS = "protocol/src/crosschain/"
FIGURES = [
    f"trades at most {constant('src/orders/costs.ts', 'STOP_ROOM_PERCENT')}% beyond that trigger",
    f"{constant('src/staking/ValidatorList.tsx', 'PAGE_ROWS')} at a time",
    f"changes every {constant('src/app/parameters.ts', 'STATUS_MS') // 1_000} seconds",
    f"its fee is at most {constant('src/proven/terms.ts', 'FEE_PPM_MAX') // 10_000}%",
    f"lists the newest {PROVEN_ROWS} until",
    f"it is over {constant('src/crosschain/SwapForm.tsx', 'COST_PPM_MAX') // 10_000}%",
    f"expire after {constant(SWAPS + 'quotes.ts', 'REQUEST_MS') // 60_000} minutes",
    f"not paid {constant(SWAPS + 'policy.ts', 'PATIENCE_MS') // 60_000} minutes after",
    f"address for {constant(SWAPS + 'runner.ts', 'WATCHED_MS') // 86_400_000} days",
    f"up to {constant(SWAPS + 'chain.ts', 'ENDPOINTS_MAX')} listed ones",
    f"account to {constant(SWAPS + 'pending.ts', 'NODES_MAX')} nodes",
    f"newest {constant('src/network/explorer/Account.tsx', 'FILLS_MAX')} fills",
    f"left out for {constant('src/device/pacing.ts', 'PAUSE_MS_MIN') // 1_000} seconds",
    f"repeated within {constant('src/device/pacing.ts', 'REPEAT_MS_MIN') // 60_000} minutes",
    f"http://{HOST}:{PORT_DEFAULT}/",
    f"trade and chat for {constant('src/account/key.ts', 'KEY_DAYS')} days",
    f"loaded, up to {constant('src/market/chart/candles.ts', 'CANDLES_MAX'):,}.",
    f"more than {constant('src/market/headline.ts', 'NEAR_PPM') / 10_000}% from the mark",
    f"back {constant('src/market/chart/marks.ts', 'MINUTES_MAX'):,} minutes",
    f"has {constant('src/market/depth.ts', 'SENT_LEVELS_MAX')} prices or more",
    f"the {constant('src/market/chart/OwnLines.tsx', 'ORDERS_MAX')} nearest",
    f"up to {constant('src/market/tools/layout.ts', 'INDICATORS_MAX')} of MA",
    f"up to {constant('src/market/tools/layout.ts', 'LINES_MAX')} lines",
    f"to {constant('src/market/tools/indicators.ts', 'PERIOD_CANDLES_MAX')} candles",
    f"at most {constant('src/orders/costs.ts', 'SLIPPAGE_PERCENT')}% beyond",
    f"more than {constant('src/prices/comparison.ts', 'DISTANCE_PPM_MAX') // 10_000}% worse",
    f"{constant('src/liquidity/controls.tsx', 'USUAL_SLIPPAGE_PPM') / 10_000}% at first",
    f"the last {constant('src/orders/ledger.ts', 'ENDED_MAX')} that ended",
    f"your last {FILLS_ITEMS_MAX} trades",
    f"among your newest {QUERY_ROWS_MAX:,}",
    f"Every {constant('src/trust/comparisons.ts', 'COMPARE_MS') // 1_000} seconds",
    f"falls {constant('protocol/src/api.ts', 'BEHIND_MS_MAX') // 1_000} seconds behind",
    f"files of up to {constant('protocol/src/chat/files.ts', 'FILE_BYTES_MAX') // 10**6} MB",
    f"up to {constant('src/chat/room.ts', 'KEPT_MESSAGES_MAX'):,} messages of a room",
    f"passphrase of {constant('src/notes/Unlocking.tsx', 'PASSPHRASE_CHARACTERS_MIN')} characters",
    f"price to move by {constant('protocol/src/notes/shares.ts', 'SLIPPAGE_PERCENT')}%",
    f"at most {constant('protocol/src/notes/quoting.ts', 'USUAL_FEES_MAX')} times the usual fee",
    f"up to {WITHDRAWALS_ITEMS_MAX} withdrawals",
    f"at most {constant('protocol/src/shop/pictures.ts', 'PICTURE_PIXELS_MAX') // 10**6} million",
]
