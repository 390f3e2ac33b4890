"""The figures on docs/fairness.md."""

from outcry.consensus.fair_order import RANKED_ITEMS_MAX
from outcry.consensus.sequencer import HELD_MS_MAX, WAITING_PER_AUTHOR_ITEMS_MAX
from outcry.devnet.creation import TOKENS
from outcry.devnet.lab.attacks.report import BLIND_PERCENT_MAX
from outcry.devnet.lab.attacks.sandwiches import POOL_LOTS, SLIPPAGE_PPM, VICTIM_LOTS
from outcry.exchange.money.accounts import UNDER_WAY_MS_MAX
from outcry.exchange.orders.commitments import BLOCK_MS_MAX, BOND_RATIO
from outcry.exchange.orders.pending_auction import WAITING_ITEMS_MAX, WAITING_OWNER_ITEMS_MAX
from outcry.node.agreement.driver import UNEXECUTED_BLOCKS_MAX
from outcry.node.api.routes.blocks import EXPORT_HEIGHTS_MAX
from outcry.node.orders.admission.intake import SEAL_LEFT_MS_MIN
from outcry.node.orders.backpressure.backlog import SHARE_ITEMS_MAX
from outcry.node.orders.mempool.batches import UNOPENED_BATCHES_MAX
from outcry.primitives.sealing.sealed import PADDED_BYTES
from outcry.primitives.sealing.sealer import CONTEXTS_ITEMS_MAX
from outcry.primitives.sealing.secret_cache import SEGMENT_ITEMS_MAX
from outcry.primitives.sealing.shamir import KEY_BYTES

_SMALL, _MIDDLE, _LARGE = PADDED_BYTES
_WORDS = {2: "two", 10: "ten", 20: "twentieth", 100: "hundredth"}
(_BOND_PART,) = {10**token.decimals // token.void_bond_units for token in TOKENS[:2]}

FIGURES = [
    f"buys {VICTIM_LOTS:,} tokens of a pool's {POOL_LOTS:,}",
    f"with a slippage of {SLIPPAGE_PPM / 10**6:.0%}",
    f"a fresh {KEY_BYTES}-byte key",
    f"a padded size of {_SMALL}, {_MIDDLE:,} or {_LARGE:,} bytes",
    f"for up to {CONTEXTS_ITEMS_MAX:,} envelopes of one account",
    f"caches {SEGMENT_ITEMS_MAX:,} new secrets",
    f"A node exports up to {EXPORT_HEIGHTS_MAX:,} heights at a time",
    f"A circle of more than {RANKED_ITEMS_MAX} envelopes",
    f"for at most {HELD_MS_MAX} ms of block time",
    f"they get their places after {HELD_MS_MAX} ms",
    f"does not become ready within {HELD_MS_MAX} ms of block time",
    f"`b` waits for up to {HELD_MS_MAX} ms",
    f"blind races succeed in at most {BLIND_PERCENT_MAX}% of the trials",
    f"more than {SHARE_ITEMS_MAX} envelopes waiting that came through one node",
    f"only the newest {WAITING_PER_AUTHOR_ITEMS_MAX:,} envelopes that are not ready",
    f"In the last {_WORDS[SEAL_LEFT_MS_MIN // 1_000]} seconds of an epoch",
    f"Agreement continues for up to {UNEXECUTED_BLOCKS_MAX + UNOPENED_BATCHES_MAX} blocks",
    f"on a devnet a {_WORDS[_BOND_PART]} of an XOM or a dollar",
    f"at most {_WORDS[UNDER_WAY_MS_MAX // 1_000]} seconds of block time before",
    f"a {_WORDS[BOND_RATIO]} of what the order would pay",
    f"worth more than {BOND_RATIO} times its bond",
    f"a block takes at most {BLOCK_MS_MAX} ms off the time",
    f"An owner can have {WAITING_OWNER_ITEMS_MAX:,} actions and commitments waiting",
    f"If {WAITING_ITEMS_MAX:,} actions wait",
]
