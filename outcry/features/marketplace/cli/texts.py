"""Listings, members and reviews for people.

A stranger's words stay on one line, or stand behind a bar. So they cannot pass for the program's.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING

import typer

from outcry.cli.option_groups import QueryOptions
from outcry.cli.output import instant, print_json
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.features.marketplace.client import DraftShipping, DraftVariant
    from outcry.features.marketplace.types import responses


def one_line(text: str) -> str:
    """A stranger's words without line breaks or signs that steer a terminal."""
    return " ".join(harmless(text).split())


def row(label: str, text: str) -> str:
    """A line with a label; empty if there is no text."""
    return f"{label:<13} {one_line(text)}" if text else ""


def quotation(label: str, text: str) -> list[str]:
    """The lines of a stranger's text, each behind a bar."""
    lines = enumerate(harmless(text).splitlines())
    return [f"{'' if place else label:<13} | {line}" for place, line in lines]


def print_lines(options: QueryOptions, lines: Iterable[str]) -> None:
    """Print those lines that are not empty; beside JSON, on standard error."""
    for line in filter(None, lines):
        typer.echo(harmless(line), err=options.as_json)


def print_result(options: QueryOptions, result: object, lines: Iterable[str]) -> None:
    """Print a result as JSON, or else its lines."""
    if options.as_json:
        print_json(result)
    else:
        print_lines(options, lines)


def minute_text(time_ms: int) -> str:
    """A block time, such as "2026-05-01 14:30 UTC"."""
    return instant(time_ms)[:16].replace("T", " ") + " UTC"


def percent_text(ppm: int) -> str:
    """Millionths as a percentage."""
    return f"{ppm / 10_000:g}%"


def score_text(reputation: "responses.ReputationView") -> str:
    """The stars of an owner, with the number of reviews."""
    score = reputation.score
    return "no rating" if score is None else f"{score / 100:.2f} stars ({reputation.reviews})"


def reputation_text(reputation: "responses.ReputationView") -> str:
    """The stars of an owner, and what it has cost to get them."""
    return (
        f"{score_text(reputation)}; partners: {reputation.partners}, commission paid: "
        f"${reputation.commission_cents / 100:,.2f}, disputes lost: {reputation.disputes_lost}"
    )


def member_text(member: "responses.ShopMemberView") -> str:
    """An owner's name, address and age in the marketplace."""
    since = "" if member.since_ms is None else f", since {minute_text(member.since_ms)}"
    return f"{member.name} {member.address}{since}"


def arbiter_text(arbiter: "responses.ArbiterView") -> str:
    """An arbiter with its terms."""
    fee, languages = percent_text(arbiter.fee_ppm), ", ".join(arbiter.languages)
    return f"{arbiter.name or arbiter.address}: {fee} for a ruling, speaks {languages}"


def shipping_text(option: "DraftShipping", token: str) -> str:
    """A shipping option with its price and destinations."""
    return f"{option.price} {token} to {', '.join(option.countries) or 'anywhere'}: {option.name}"


def offer_lines(
    token: str, variants: "Sequence[DraftVariant]", shipping: "Sequence[DraftShipping]"
) -> Iterator[str]:
    """The variants and shipping options of a listing."""
    for place, one in enumerate(variants, 1):
        label, name = f"variant {place}" if variants[1:] else "price", one.name and f": {one.name}"
        yield row(label, f"{one.price} {token}, {one.stock} in stock{name}")
    for place, option in enumerate(shipping, 1):
        yield row(f"shipping {place}", shipping_text(option, token))


def review_lines(review: "responses.ReviewView") -> Iterator[str]:
    """A review with its answer."""
    stars = "sealed" if review.stars is None else f"{review.stars} of 5 stars"
    author = f"by the {review.role} {review.author_name or review.author}"
    yield row("review", f"{stars}, {author}, {minute_text(review.time_ms)}")
    yield from quotation("", review.text)
    yield from quotation("answer", review.answer)
