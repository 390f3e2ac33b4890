"""The columns in docs/trading/taxes.md."""

from outcry.cli.export import COLUMNS

FIGURES = [f"`{column}`" for column in COLUMNS]
