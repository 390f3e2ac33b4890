"""Checks that a shipping option serves the country of a postal address.

Addresses are sealed to the seller, so only the buyer's client can do this. `countries.json` has
each country's English and local name from the Unicode CLDR, and other usual ends of its addresses.
"""

import re
from collections.abc import Sequence
from functools import cache
from pathlib import Path
from typing import Final
from unicodedata import combining, normalize

import msgspec

from outcry.features.marketplace.client.drafts import DraftShipping
from outcry.features.marketplace.client.faults import DestinationRefused
from outcry.primitives.text.wording import listed, quoted

_LAST_CODE: Final = re.compile(r"[,\n] *([A-Za-z]{2})\Z")
# Ends of addresses in the United States, Canada, Australia and Brazil that are also countries.
_LAST_STATE: Final = re.compile(
    r"\b(Georgia|AL|AR|AZ|CA|CO|DE|GA|ID|IL|IN|KY|LA|MA|MD|ME|MN|MO|MS|MT|NC|NE|PA|SC|SD|TN|VA"
    r"|NL|NU|PE|SK|YT|SA|AC|AM|BA|ES|MG|PR|RO|RS|SE|TO)\W*\Z",
    re.IGNORECASE,
)


def checked_address(
    address: str, country: str | None, options: Sequence[DraftShipping], chosen: int
) -> str:
    """The address for the seller, which ends with `country` if that is given.

    Without a `country`, the end of the address has to name one, unless the option serves all.
    Errors: `DestinationRefused`.
    """
    code = _named_at_end(address)
    if country:
        named, code = code, _code_of(country)
        name = _names()[code][0]
        if named and named != code and (named, code) != ("GE", "US"):  # Georgia is also a state
            raise DestinationRefused(
                f"the address ends with {_names()[named][0]}, but the country is {name}; "
                "end it with the country that it is in"
            )
        if named != code:
            address = f"{address.rstrip()}\n{name}"
    elif options and options[chosen].countries and (state := _LAST_STATE.search(address)):
        raise DestinationRefused(
            f"{quoted(state[1])} can be a state or a country; name the country with --country"
        )
    elif not code and (last := _LAST_CODE.search(address.rstrip())):
        code = last[1].upper()
    if options and not _serves(options[chosen], code):
        raise DestinationRefused(_refusal(code, options, options[chosen]))
    return address


def _serves(option: DraftShipping, code: str) -> bool:
    return not option.countries or code in option.countries


def _refusal(code: str, options: Sequence[DraftShipping], chosen: DraftShipping) -> str:
    limit = f"{quoted(chosen.name)} ships only to {listed(list(chosen.countries))}"
    if code not in _names():
        return f"{limit}, and the address ends with no country; add it, or give --country"
    others = [quoted(option.name) for option in options if _serves(option, code)]
    step = f"choose the shipping option {' or '.join(others)}" if others else "give another address"
    return f"{limit}, not to {_names()[code][0]}; {step}"


def _code_of(country: str) -> str:
    code = _codes().get(_words(country), country.strip().upper())
    if code not in _names():
        raise DestinationRefused(f"{quoted(country)} is not a country; write it like DE or Germany")
    return code


def _named_at_end(address: str) -> str:
    """The code of the longest name with which an address ends; empty if there is none."""
    words = _words(address)
    names = [name for name in _codes() if words[-len(name) :] == name]
    return _codes()[max(names, key=len)] if names else ""


def _words(text: str) -> tuple[str, ...]:
    bare = "".join(sign for sign in normalize("NFKD", text) if not combining(sign))
    return tuple(re.findall(r"\w+", bare.casefold().replace(".", "").replace("&", " and ")))


@cache
def _names() -> dict[str, list[str]]:
    table = Path(__file__).with_name("countries.json").read_bytes()
    return msgspec.json.decode(table, type=dict[str, list[str]])


@cache
def _codes() -> dict[tuple[str, ...], str]:
    return {_words(name): code for code, names in _names().items() for name in names}
