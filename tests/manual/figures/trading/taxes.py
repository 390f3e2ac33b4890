"""The columns in docs/trading/taxes.md."""

from outcry.cli.export.commands import COLUMNS

FIGURES = [f"`{column}`" for column in COLUMNS]
