"""`outcry private`: balances and payments that nobody else sees."""

from outcry.cli.option_groups import App
from outcry.features.notes.cli.balances import balance, history, pool, receive, viewing_key
from outcry.features.notes.cli.proofs import association, check, show
from outcry.features.notes.cli.sending import pay, shield, withdraw
from outcry.features.notes.cli.spending_keys import export_key, import_key

app = App(
    help="Hold and pay money without showing who has how much.",
    no_args_is_help=True,
    epilog="To begin: outcry private shield 100 USD, or outcry private receive",
)
for name, command, example in (
    ("balance", balance, ""),
    ("history", history, "--limit 10"),
    ("receive", receive, "--wait"),
    ("shield", shield, "100 USD"),
    ("pay", pay, "12.5 USD --to outcry_... --memo 'invoice 17'"),
    ("withdraw", withdraw, "50 USD --to 0x70997970C51812dc3A010C7d01b50e0d17dc79C8"),
    ("show", show, "17 > payment.txt"),
    ("check", check, "payment.txt"),
    ("viewing-key", viewing_key, "--yes > viewing.key"),
    ("export-key", export_key, "--yes > spending.key"),
    ("import-key", import_key, "outcry-spending-key.txt --wallet page.json"),
    ("pool", pool, ""),
):
    app.command(name, epilog=f"Example: outcry private {name} {example}".rstrip())(command)
app.add_typer(association, name="association")
