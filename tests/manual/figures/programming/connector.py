"""Limits and defaults of docs/programming/connector.md."""

from outcry.cli.connector.commands import PORT_DEFAULT
from outcry.cli.wallet.api_key import DAYS_DEFAULT
from outcry.connector.account.feed import RESUMABLE_S_MAX
from outcry.connector.account.intents import UNTOLD_MS_MAX
from outcry.connector.account.journal import RETRY_MS
from outcry.connector.account.outbox import RESEND_MS_MAX
from outcry.connector.account.sender import ANSWER_S_MAX
from outcry.connector.bots.freqtrade import STAKE_TOKENS
from outcry.connector.keys import WARNING_MS
from outcry.connector.market_data.books import LEVELS_ITEMS_MAX

FIGURES = [
    f"ws://127.0.0.1:{PORT_DEFAULT}/stream",
    f"with {STAKE_TOKENS} quote tokens",
    f"can trade for {DAYS_DEFAULT:g} days",
    f"warns in the last {WARNING_MS // 86_400_000} days",
    f"unknown after {ANSWER_S_MAX:g} seconds",
    f"stays taken for {RETRY_MS // 3_600_000} hours",
    f"at most {RESEND_MS_MAX // 60_000} minutes old",
    f"within {UNTOLD_MS_MAX // 60_000} minutes",
    f"returns within {RESUMABLE_S_MAX / 3_600:g} hour",
    f"the best {LEVELS_ITEMS_MAX} levels",
]
