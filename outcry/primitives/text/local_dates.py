"""Dates as spreadsheets save them in their country's form, such as 15.01.2026 or 1/15/2026 2:00 PM.

form = day_form(cells)                  # "%d.%m.%Y"
read_time(in_iso(cells[0], form))
"""

import re
from collections.abc import Iterable
from datetime import UTC, datetime
from typing import Final

_DAY_FORMS: Final = ("%d.%m.%Y", "%d/%m/%Y", "%m/%d/%Y", "%Y/%m/%d", "%d %b %Y", "%b %d, %Y")
_HOUR_FORMS: Final = ("", " %H:%M:%S", " %H:%M", " %H:%M:%S.%f", " %I:%M:%S %p", " %I:%M %p")
_TIME_OF_DAY = re.compile(r" \d\d?:.*", re.ASCII)


def day_form(cells: Iterable[str]) -> str:
    """The form of a column's days; empty if it has none of these, or none shows the month."""
    forms = list(_DAY_FORMS)
    for cell in cells:
        forms = [form for form in forms if _parsed(_TIME_OF_DAY.sub("", cell), form)]
        if len(forms) <= 1:
            return "".join(forms)
    return ""


def in_iso(cell: str, form: str) -> str:
    """A time whose day has this `form`, in ISO 8601 without a zone; anything else as it is."""
    for hours in _HOUR_FORMS if form else ():
        if moment := _parsed(cell, form + hours):
            return f"{moment:%Y-%m-%dT%H:%M:%S.%f}"
    return cell


def _parsed(text: str, form: str) -> datetime | None:
    try:
        return datetime.strptime(text, form).replace(tzinfo=UTC)
    except ValueError:
        return None
