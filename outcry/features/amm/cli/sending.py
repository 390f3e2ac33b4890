"""Runs a command whose result is known only after its execution."""

from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING

from outcry.cli.connect import as_trader, say_done, sending_may_end
from outcry.cli.option_groups import SendOptions
from outcry.cli.output import print_json
from outcry.features.amm.cli.previews import Fields

if TYPE_CHECKING:
    from outcry.client import Trader


def run_sending(
    options: SendOptions,
    work: "Callable[[Trader], Awaitable[Fields]]",
    done: Callable[[Fields], str],
) -> None:
    """Print the result of `work`; if it has sent an envelope, in the words of `done`."""
    with sending_may_end("Before you repeat it, check: outcry wallet balance"):
        result = as_trader(options, work)
    if options.as_json:
        print_json(result)
    elif "envelope" in result:
        say_done(result, done(result))
