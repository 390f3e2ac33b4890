"""The tables in which `outcry devnet demo` shows its report."""

from decimal import Decimal
from typing import TYPE_CHECKING

import typer

from outcry.cli.output import print_table
from outcry.primitives.amounts import to_tokens

if TYPE_CHECKING:
    from outcry.devnet.report import DemoReport


def show_demo(report: "DemoReport") -> None:
    """Validators, trades, money and chat."""
    from outcry.devnet.creation import TOKENS

    print_table(
        "validators",
        ["id", "pid>", "height>", "checkpoint>", "root", "peers>", "memory MB>"],
        [
            (
                item.id,
                item.pid,
                item.height,
                item.checkpoint_height,
                item.checkpoint_root[:16],
                item.peers,
                item.rss_mb,
            )
            for item in report.validators
        ],
    )
    latency = report.latency_ms
    typer.echo(
        f"{len(report.fills)} fills; time until another node has executed an order: "
        f"{latency.p50} ms (median of {latency.count}), {latency.p99} ms (p99)."
    )
    print_table(
        "on chain",
        ["what", "block>", "gas>", "transaction"],
        [(item.what, item.block, item.gas, item.tx) for item in report.settlement],
    )
    decimals = {token.symbol: token.decimals for token in TOKENS}

    def amount(units: int, token: str) -> Decimal:
        return to_tokens(units, decimals[token])

    print_table(
        "balances on chain",
        ["trader", "token", "before>", "after>", "change>"],
        [
            (
                item.trader,
                item.token,
                f"{amount(item.before, item.token):,}",
                f"{amount(item.after, item.token):,}",
                f"{amount(item.after - item.before, item.token):+,}",
            )
            for item in report.balances
        ],
    )
    typer.echo("Together the traders have less than before: the difference is the exchange's fees.")
    same = (
        "the same on all nodes" if report.chat.equal_on_all_nodes else "NOT the same on all nodes"
    )
    typer.echo(f"room {report.chat.room}: {len(report.chat.messages)} messages, {same}")
    for text in report.chat.messages:
        typer.echo(f"  > {text}")
