"""The errors of an import."""

from collections.abc import Sequence

from outcry.client.faults import ClientFault
from outcry.features.marketplace.client.sheets.notes import RowNote

NOTES_ITEMS_MAX = 100  # further problems are only in `problems`


class SheetUnreadable(ClientFault, code="E385"):
    """The file is not a table with title and price columns."""

    advice = "save it as CSV, with the columns of docs/trading/shop-files.md"


class RowsRefused(ClientFault, code="E386"):
    """Some rows of a file cannot become listings, so nothing was imported."""

    advice = "correct these rows, and repeat this"

    def __init__(self, problems: Sequence[RowNote]) -> None:
        super().__init__(f"nothing was imported, and the file has problems: {len(problems)}")
        self.problems = sorted(problems, key=lambda note: note.row)
        for problem in self.problems[:NOTES_ITEMS_MAX]:
            self.add_note(str(problem))
