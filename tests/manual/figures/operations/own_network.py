"""Limits and defaults in docs/operations/own-network.md; `tests/cli/operating/test_own_network.py`
runs its steps."""

from outcry.cli.doctor.fee_checks import DECIMALS_MAX
from outcry.consensus.participation.power import STAKE_FLOOR_PERCENT
from outcry.evm.polling import POLL_S
from outcry.exchange.types.genesis import SEATS_DEFAULT, SEATS_MIN, TOKENS_ITEMS_MAX
from outcry.exchange.types.vault_terms import TREE_USE_DAYS_MAX
from outcry.features.staking.rules.stakes import BACKING_EPOCHS_MAX
from outcry.node.config import OWN_CHAIN_POLL_MS
from outcry.node.genesis.network_file import DAY_S, SIGNERS_MAX, WINDOW_S_MAX, WINDOW_S_MIN
from outcry.node.genesis.pool import FEES_PER_DAY, FEES_PER_TOKEN
from outcry.settlement.deploying import block_rate
from tests.evm.idling import REQUESTS_PER_DAY_MAX
from tests.settlement.forks.ethereumjs import CALL_GAS
from tests.test_tidy import ROOT

_NUMBERS = {4: "four"}
_TIMES = {2: "twice"}
assert f"up to {DECIMALS_MAX}\n" in (ROOT / "docs/operations/own-network.md").read_text()

FIGURES = [
    f"geth estimates up to {CALL_GAS // 10**6} million",
    f"the limit is {block_rate.BLOCKS_PER_SECOND_MAX} for each second",
    f"at most {TREE_USE_DAYS_MAX} days together",
    f"{WINDOW_S_MIN // 60} minutes, whichever is shorter, to {WINDOW_S_MAX // DAY_S} days",
    f"measures {block_rate.SAMPLES} ranges of up to {block_rate.SAMPLE_BLOCKS_MAX:,} recent blocks",
    f"{block_rate.SAMPLES * block_rate.SAMPLE_BLOCKS_MIN:,} blocks, the default is 0",
    f"`[[founders]]` table for each, up to {SIGNERS_MAX}. ",
    f"from {SEATS_MIN} to {SIGNERS_MAX}. The default is {SEATS_DEFAULT}, or the number of founders",
    f"and {STAKE_FLOOR_PERCENT}% of the median. ",
    f"There can be 2 to {TOKENS_ITEMS_MAX} tokens",
    f"Do this within {BACKING_EPOCHS_MAX} epochs",
    f"1/{FEES_PER_TOKEN:,} of a token, and at least one unit",
    f"{FEES_PER_DAY:,} times the default fee",
    f"sends fewer than {REQUESTS_PER_DAY_MAX:,} requests a day",
    f"asks every {_NUMBERS[POLL_S]} seconds",
    f"with `confirmations = 0` {_TIMES[1_000 // OWN_CHAIN_POLL_MS]} a second",
]
