"""The option `--require` of other features' commands, and the check of files to be written."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.output import check_target

if TYPE_CHECKING:
    from outcry.features.credentials.types.requirements import ClaimRequirement

RequireOption = Annotated[
    list[str] | None,
    typer.Option(
        "--require",
        metavar="TERM",
        help="Require a claim with age=18, country=DE,AT or issuer=1,2; repeat it for more terms.",
    ),
]


def requirement_of(terms: list[str] | None) -> "ClaimRequirement | None":
    """The requirement in the terms of `--require`. Errors: BadParameter."""
    if not terms:
        return None
    import msgspec

    from outcry.features.credentials.types.requirements import ClaimRequirement

    found: dict[str, list[str]] = {"age": [], "country": [], "issuer": []}
    try:
        for term in terms:
            name, values = term.split("=")
            found[name] += values.upper().split(",")
        (age,) = found["age"] or ["0"]
        fields = int(age), found["country"], [*map(int, found["issuer"])]
        return msgspec.convert(fields, ClaimRequirement)
    except (KeyError, ValueError, msgspec.ValidationError):
        raise typer.BadParameter(
            "no claim can meet these terms of --require; write age=18, country=DE,AT or issuer=1"
        ) from None


def check_new(*paths: Path) -> None:
    """Check that these files can be written, and replace nothing. Errors: BadParameter."""
    for path in paths:
        check_target(path)
        if path.exists():
            raise typer.BadParameter(f"{path} already exists; move it, or choose another file")
    if len({path.resolve() for path in paths}) < len(paths):
        raise typer.BadParameter("two files have the same name; choose another for --output")
