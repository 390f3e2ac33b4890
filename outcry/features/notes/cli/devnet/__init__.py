"""The commands of `outcry devnet` for private payments."""

from outcry.cli.option_groups import App
from outcry.features.notes.cli.devnet import linking, payments

app = App()
app.command(epilog=linking.EXAMPLES)(linking.linking)
app.command(epilog=payments.EXAMPLE)(payments.payments)
