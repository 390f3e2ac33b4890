"""The questions of the setup. Each has an option, so that a script can answer it."""

import sys

import typer


def has_terminal() -> bool:
    """Whether somebody can answer questions."""
    return sys.stdin.isatty()


def answer(given: str, option: str, question: str, default: str | None = None) -> str:
    """The value of an option, or else the user's answer. Errors: BadParameter."""
    if given:
        return given
    if not has_terminal():
        raise typer.BadParameter(f"there is no terminal to ask for it, so give {option}")
    return str(typer.prompt(question, default, err=True)).strip()
