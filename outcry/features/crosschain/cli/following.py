"""The progress and the results of swaps, for people and programs."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

import typer

from outcry.cli.output import progress, warn
from outcry.primitives.faults import Fault
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.features.crosschain.client.swaps import (
        CrosschainAmount,
        CrosschainSwap,
        OnSwapProgress,
    )

_AWAITED = {
    "requested": "waiting for the solver",
    "locked": "waiting for the payment on {chain}",
    "paid": "waiting until the payment is final and confirmed",
    "confirmed": "waiting until the lock is taken",
    "cancelling": "waiting until the lock has ended",
    "unswept": "emptying the joint address on {chain}",
}
_USUAL = (("locked", 1), ("paid", 1), ("confirmed", 2))  # states in turns; others can take days


@contextmanager
def following(trader: "Trader") -> "Iterator[OnSwapProgress]":
    """Show the progress of the swaps in here. If they stop early, say what is still open."""
    import trio

    from outcry.features.crosschain.cli.warnings import swap_warnings

    newest: dict[bytes, CrosschainSwap] = {}

    def show(swap: "CrosschainSwap") -> None:
        newest[swap.id] = swap
        for line in _progress_lines(swap):
            print(f"  {harmless(line)}", file=sys.stderr)  # Rich puts this above its spinner

    try:
        with progress("swapping; keep this running"):
            yield show
    except (KeyboardInterrupt, trio.Cancelled, BaseExceptionGroup, Fault) as cause:
        if not isinstance(cause, Fault):
            typer.echo("\nstopped, which undoes no swap; see: outcry crosschain list", err=True)
        seen = [swap.seen for swap in newest.values() if swap.seen and swap.state in _AWAITED]
        warn(swap_warnings(trader, trader.wallet, seen))
        raise


def _progress_lines(swap: "CrosschainSwap") -> Iterator[str]:
    from outcry.features.crosschain.cli.warnings import short_id, stake_text

    if swap.state not in _AWAITED:
        return
    name, seen = short_id(swap.id), swap.seen
    yield f"{name} {swap.state}: {_AWAITED[swap.state].format(chain=swap.chain)}"
    is_usual = seen and (swap.state, seen.turn.number) in _USUAL
    if seen and seen.lock.status == "open" and not is_usual:
        yield f"{name}: {stake_text(seen)}"
    if swap.fault:
        yield f"{name}: {'; '.join(swap.fault.told())} ({swap.fault.code}); trying again"
    if swap.chain == swap.terms.chain:
        asset = f"{swap.terms.asset or 'the coin'} on {swap.chain}"
        yield f"{name}: its payment cannot be seen; add {asset} to chains.toml, and start again"


def amount_fields(amount: "CrosschainAmount | None") -> dict[str, str] | None:
    """An amount for programs."""
    from outcry.client import plain

    return {"amount": plain(amount.amount), "token": amount.symbol} if amount else None


def swap_fields(swap: "CrosschainSwap") -> dict[str, Any]:
    """A swap for programs. Only an open lock has a turn, and the last turn never ends."""
    from outcry.primitives.secp256k1 import checksum_address

    turn, left_ms, seen = None, None, swap.seen
    if seen and seen.lock.status == "open":
        turn = "trader" if swap.terms.account(seen.turn.side) == swap.terms.trader else "solver"
        left_ms = seen.turn.ends_ms - seen.clock_ms if seen.turn.length_ms else None
    return {
        "id": f"0x{swap.id.hex()}",
        "direction": swap.terms.direction,
        "state": swap.state,
        "chain": swap.chain,
        "address": swap.terms.address,
        "solver": checksum_address(swap.terms.solver),
        "give": amount_fields(swap.gives),
        "get": amount_fields(swap.gets),
        "received": amount_fields(swap.received),
        "refunded": amount_fields(swap.refunded),
        "turn": turn,
        "turn_left_ms": left_ms,
    }


def result_line(swap: "CrosschainSwap") -> str:
    """How a swap has ended, and what has really arrived."""
    from outcry.features.crosschain.cli.warnings import short_id

    way = "from" if swap.terms.direction == "deposit" else "to"
    line = f"{swap.state}: {swap.terms.direction} {short_id(swap.id)} of {swap.gives}"
    line += f" {way} {swap.terms.address} on {swap.chain}"
    line += f"; {swap.received} have arrived" if swap.received else ""
    return line + (f"; {swap.refunded} have come back" if swap.refunded else "")
