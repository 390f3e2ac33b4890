"""What `outcry wallet balance` shows once the vault has stopped.

Nodes keep the last balances, and only the vault knows which of them an emergency exit has paid.
"""

from contextlib import suppress
from typing import TYPE_CHECKING, Any

from outcry.cli.output import print_table

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.client.evm.chain import Chain

_PAID = {True: "yes", False: "no", None: "?"}


async def mark_as_ended(
    rows: list[dict[str, Any]], trader: "Trader", chain: "Chain | None"
) -> None:
    """Move each token's balance to `at_end`, and say whether it has `exited`; None if unknown."""
    from outcry.client import RefusedByNode, text

    held, index = dict[int, int](), None
    with suppress(RefusedByNode):  # nothing was ever deposited
        account = await trader.account(trader.address)
        held = {one.token: one.free + one.reserved for one in account.all_balances}
        index = account.index
    numbers = {token.symbol: number for number, token in trader.known_tokens.items()}
    for row in rows:
        number = numbers[row["token"]]
        token, is_exited = trader.known_tokens[number], None
        if chain is not None and index is not None:
            is_exited = await chain.is_exited(index, number)
        row["free"] = row["reserved"] = text(0, token)
        row |= {"at_end": text(held.get(number, 0), token), "exited": is_exited}


def print_ended(address: str, rows: list[dict[str, Any]]) -> None:
    """Print the rows of `mark_as_ended`."""
    cells = [
        [row["token"], row["at_end"], _PAID[row["exited"]], row["chain"] or "?"] for row in rows
    ]
    print_table(address, ["token", "at the end>", "paid by an exit", "on chain>"], cells)
