"""`outcry loan`: borrow against a private position, and take part in liquidations."""

from outcry.cli.option_groups import App
from outcry.features.loans.cli.positions import add, borrow, list_, open_, repay, take_out
from outcry.features.loans.cli.rounds import bid, bids, liquidate, rounds, unbid

app = App(
    help="Borrow against collateral that the public does not see.",
    no_args_is_help=True,
    epilog="To begin: outcry private shield 2 ETH, outcry loan open, outcry loan add 1 ETH",
)
for name, command, example in (
    ("list", list_, ""),
    ("open", open_, ""),
    ("add", add, "1.5 ETH"),
    ("borrow", borrow, "1000 USD"),
    ("repay", repay, "all"),
    ("take-out", take_out, "all ETH"),
    ("rounds", rounds, "--limit 10"),
    ("bid", bid, "ETH 5000 USD --discount 3"),
    ("unbid", unbid, "ETH"),
    ("bids", bids, ""),
    ("liquidate", liquidate, ""),
):
    app.command(name, epilog=f"Example: outcry loan {name} {example}".rstrip())(command)
