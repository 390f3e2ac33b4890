"""The options that describe a listing, and how they change a draft."""

from dataclasses import dataclass, replace
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer
from typer import Option

from outcry.cli.account_names import receiver_of
from outcry.cli.options import DryRunOption
from outcry.features.credentials.cli.options import RequireOption, requirement_of
from outcry.features.marketplace.cli.options import AskingOptions
from outcry.features.marketplace.types.terms import Category, ListingKind
from outcry.primitives.text.wording import quoted

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.features.marketplace.client import DraftShipping, DraftVariant, ListingDraft

Texts = list[str] | None
_AS_GIVEN = (
    *("token", "kind", "category", "description", "tags", "condition", "language", "returns"),
    *("handling_days", "pictures", "attachments", "days", "is_premium"),
)


@dataclass(frozen=True)
class DraftOptions(AskingOptions):
    """The parts of a listing. None leaves a part as it is."""

    price: Annotated[str | None, Option(help="Price of one piece, if there are no variants.")] = (
        None
    )
    token: Annotated[str | None, Option(help="Token of all prices, such as USD.")] = None
    stock: Annotated[int | None, Option(help="Number of pieces; at first 1.")] = None
    variants: Annotated[
        Texts, Option("--variant", metavar="NAME=PRICE:STOCK", help="A variant; once for each.")
    ] = None
    shipping: Annotated[
        Texts,
        Option(metavar="NAME=PRICE:COUNTRIES", help="A way to ship: Post=5, or Post=5:DE,AT."),
    ] = None
    kind: Annotated[ListingKind | None, Option(help="Kind of item; at first goods.")] = None
    category: Annotated[Category | None, Option(help="Category; at first other.")] = None
    description: Annotated[str | None, Option(help="Description, as plain text.")] = None
    tags: Annotated[Texts, Option("--tag", help="A word for the search; once for each.")] = None
    condition: Annotated[str | None, Option(help="Condition, such as new or used.")] = None
    language: Annotated[str | None, Option(help="Language of the texts, such as en.")] = None
    returns: Annotated[str | None, Option(help="Your return policy.")] = None
    handling_days: Annotated[int | None, Option(help="Days until you ship; at first 3.")] = None
    pictures: Annotated[
        list[Path] | None, Option("--picture", help="A picture; it loses all metadata.")
    ] = None
    attachments: Annotated[
        list[Path] | None, Option("--attach", help="A public document; it stays as it is.")
    ] = None
    arbiters: Annotated[Texts, Option("--arbiter", help="An arbiter that buyers can pick.")] = None
    require: RequireOption = None
    days: Annotated[int | None, Option(help="Days for which it is for sale, from now.")] = None
    is_premium: Annotated[
        bool | None, Option("--premium/--no-premium", help="Pay for a year and higher limits.")
    ] = None
    dry_run: DryRunOption = False


async def edited(draft: "ListingDraft", options: DraftOptions, viewer: "Viewer") -> "ListingDraft":
    """A draft with the given parts. Errors: BadParameter, and those of `receiver_of`."""
    given = {name: getattr(options, name) for name in _AS_GIVEN}
    changes: dict[str, Any] = {name: value for name, value in given.items() if value is not None}
    if options.shipping:
        changes["shipping"] = list(map(_shipping, options.shipping))
    if options.arbiters:
        changes["arbiters"] = [await receiver_of(viewer, who) for who in options.arbiters]
    if options.require:
        changes["requirement"] = requirement_of(options.require)
    return replace(draft, variants=_variants(draft, options), **changes)


def _variants(draft: "ListingDraft", options: DraftOptions) -> "list[DraftVariant]":
    if options.price is None and options.stock is None:
        return [_variant(text, draft) for text in options.variants or ()] or list(draft.variants)
    only, *others = draft.variants
    if others or options.variants:
        raise typer.BadParameter("this listing has variants; give each as --variant Red=25:3")
    price = only.price if options.price is None else options.price
    return [
        replace(only, price=price, stock=only.stock if options.stock is None else options.stock)
    ]


def _variant(text: str, draft: "ListingDraft") -> "DraftVariant":
    """A variant as it was typed. Without a stock, it keeps the one that it has."""
    from outcry.features.marketplace.client import DraftVariant

    name, price, stock = _parts(text, "Red=25:3")
    kept = next((one.stock for one in draft.variants if one.name == name), 1)
    try:
        return DraftVariant(name, price, int(stock or kept))
    except ValueError:
        raise typer.BadParameter(
            f"{quoted(stock)} is not a valid stock quantity; give a whole number"
        ) from None


def _shipping(text: str) -> "DraftShipping":
    from outcry.features.marketplace.client import DraftShipping

    name, price, countries = _parts(text, "Post=5:DE,AT")
    return DraftShipping(name, price, countries.upper().replace(",", " ").split())


def _parts(text: str, example: str) -> tuple[str, str, str]:
    name, _, terms = text.rpartition("=")
    if not name.strip():
        raise typer.BadParameter(f"{quoted(text)} lacks a name or a price; write it like {example}")
    price, _, rest = terms.partition(":")
    return name.strip(), price, rest
