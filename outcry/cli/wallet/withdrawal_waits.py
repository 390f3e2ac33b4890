"""What commands say about the wait of a withdrawal, before and after it is sent."""

import sys
from collections.abc import Iterator
from contextlib import suppress
from typing import TYPE_CHECKING

from outcry.cli.output import confirm, instant, say, warn

if TYPE_CHECKING:
    from outcry.answers.node import EvmView
    from outcry.answers.settlement import ClaimView, VaultWindowView, WithdrawalWait
    from outcry.client import Trader
    from outcry.exchange.types.genesis import Token


async def announce_wait(trader: "Trader", token: str, amount: str, *, yes: bool) -> int:
    """Warn if a withdrawal would wait longer than usual, and return that delay in milliseconds.

    At a terminal it asks before the daily limit or an alarm holds one. Errors: Abort.
    """
    from outcry.client.faults import ClientFault

    try:
        wait = await trader.withdrawal_wait(token, amount)
    except ClientFault:  # an unwilling node must not prevent a withdrawal
        return 0
    warn(list(_delays(wait, trader.known_tokens.find(token)[1])))
    is_alarmed = wait.window_wait_ms and wait.window and wait.window.alarm_until_ms
    if (wait.limit_wait_ms or is_alarmed) and not yes and sys.stdin.isatty():
        confirm("A withdrawal cannot be cancelled. Send it?")
    return wait.wait_ms


def announce_alarm(vault: "EvmView") -> None:
    """Warn of an alarm before a deposit, and at a terminal ask whether to go on. Errors: Abort."""
    from outcry.client.evm.payable import alarm_warning

    if warning := alarm_warning(vault):
        warn([warning])
        if sys.stdin.isatty():
            confirm("Deposit anyway?")


async def announce_unclaimed(trader: "Trader", claimed: "list[ClaimView]") -> None:
    """Say until when those withdrawals wait for the vault's window that were not `claimed`."""
    from outcry.client import text
    from outcry.client.faults import ClientFault

    places = {(one.rollup, one.index) for one in claimed}
    with suppress(ClientFault):  # the claims are made, and must be reported
        for one in await trader.withdrawals(later=True):
            if one.final_ms and (one.rollup, one.index) not in places:
                token = trader.known_tokens[one.token]
                amount = f"{text(one.units, token)} {token.symbol}"
                say(f"{amount} wait for the vault's window, until about {instant(one.final_ms)}")


def preview_lines(wait: "WithdrawalWait", token: "Token") -> Iterator[str]:
    """The token's limit, and when a withdrawal would be paid."""
    from outcry.client import text

    if (limit := wait.limit) is None:
        yield f"all {token.symbol} may leave the exchange today"
    else:
        yield (
            f"daily limit on outflow: {text(limit.day_units, token)} {token.symbol}, of which "
            f"{text(limit.available, token)} are left; {text(limit.queued, token)} wait for room"
        )
    if wait.window is not None and not wait.window_wait_ms:
        yield from _window_lines(wait.window, token)
    yield from _delays(wait, token)
    if not wait.wait_ms:
        yield "this withdrawal would be paid after the next rollup block"


def _delays(wait: "WithdrawalWait", token: "Token") -> Iterator[str]:
    """The lines that explain each reason to wait."""
    from outcry.client import text

    if wait.limit_wait_ms and wait.limit is not None:
        yield (
            f"only {text(wait.limit.available, token)} {token.symbol} are left of today's limit on "
            f"outflow, so this withdrawal is held until about "
            f"{instant(wait.time_ms + wait.limit_wait_ms)}"
        )
    if wait.rollup_wait_ms and wait.covered_units is not None:
        yield (
            f"the vault does not have your latest trades and transfers yet, so more than "
            f"{text(wait.covered_units, token)} {token.symbol} must wait for a full rollup block, "
            f"which begins by {instant(wait.time_ms + wait.rollup_wait_ms)}"
        )
        if wait.full_rollup_fee:
            yield (
                f"to have one now, for about {text(wait.full_rollup_fee, token)} {token.symbol}: "
                f"outcry wallet expedite MAX_FEE {token.symbol}"
            )
    if wait.window_wait_ms and wait.window is not None:
        yield from _window_lines(wait.window, token)
        yield (
            "this withdrawal waits while validators can dispute its rollup block, until about "
            f"{instant(wait.time_ms + wait.wait_ms)}"
        )


def _window_lines(window: "VaultWindowView", token: "Token") -> Iterator[str]:
    """What the vault pays at once, and any alarm."""
    from outcry.client import text

    if window.instant_units is None:
        yield "the node cannot read how much the vault pays at once"
    elif window.instant_units:
        yield f"the vault pays up to {text(window.instant_units, token)} {token.symbol} at once"
    if window.alarm_until_ms:
        yield (
            "validators have raised an alarm against a rollup block, which holds large "
            f"withdrawals until {instant(window.alarm_until_ms)}"
        )
