"""What an import has to say about the cells of a file."""

from typing import Final

from msgspec import Struct

from outcry.primitives.text.wording import quoted

_SENTENCES: Final = {
    "sum": "{value} looks like a row of sums: remove it, or give it a handle",
    "missing": "it is empty: fill it in",
    "long": "it is too long: shorten it to {limit} characters",
    "choice": "{value} is not known: write one of {limit}",
    "differs": "{value} differs from row {limit}: leave it out, or give this row another handle",
    "twice": "{value} is there twice: give it another name, or this row another handle",
    "count": "{value} is no whole number from 0 to {limit}",
    "amount": "{value} is no amount with at most {limit} decimals: write it like 12.50",
    "ambiguous": "{value} can mean two numbers: leave the sign out, or add a 0 to the decimals",
    "currency": "{value} is not in {limit}: convert it, or name another token",
    "cheap": "{value} is too low: ask {limit} or more",
    "country": "{value} is no country: write codes such as DE or GB",
    "many": "there are more than {limit}: split the product",
    "token": "the listing is in {limit}, not in {value}: name that token, or close the listing",
    "kind": "the listing is {limit}, not {value}: write that in a column kind, or close it",
    "foreign": "prices in {value} cannot be listed in {limit}: convert them, and change this cell",
    "shipped": "this row needs shipping, so it cannot be {value}: make it goods, or remove it",
    "orphan": "{value} is no variable product of this file: export that product too",
    "date": "{value} does not show whether the sale is on: write it like 2030-12-31",
    "absent": "{value} is not in {limit}, or several pictures have its name",
    "other": "{limit}",
    "cut": "only the first {limit} are taken",
    "assumed": "it is empty or not tracked, so it is 1",
    "default": "the file does not say, so it is taken to be {value}",
    "split": "the variants are of several kinds, so {value} is a separate listing",
    "divided": "its variants share a stock of {value}, which is divided among them",
    "lowest": "Etsy exports one price, which all variants get: check them",
    "sale": "the sale price {value} is taken, and stays until you change it",
    "regular": "the sale price {value} does not apply today, so the regular price is taken",
    "files": "downloads are not imported: deliver them with each sale",
    "unsupported": "a product of the type {value} cannot be listed, and is left out",
    "disabled": "this variation is disabled or has no price, and is left out",
    "listed": "{value} is not active in the file, but listing {limit} stays until you close it",
    "ignored": "this column is not read",
    "address": "{value} is a web address, and is left out without --download",
}


class RowNote(Struct, frozen=True, order=True):
    """A problem with a cell, or a remark on it. Row 0 is the head."""

    row: int
    column: str
    kind: str
    value: str = ""
    limit: str = ""

    def __str__(self) -> str:
        sentence = _SENTENCES[self.kind].format(value=quoted(self.value), limit=self.limit)
        return f"{f'row {self.row}' if self.row else 'head'}, {self.column}: {sentence}"
