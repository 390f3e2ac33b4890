"""Options that take two words, as in `--amount 100 USD`. They have the metavar `AMOUNT TOKEN`.

Typer cannot repeat an option of two words, so its command gets each pair as `TOKEN=AMOUNT`.
"""

from typing import Any


def join_pairs(command: Any) -> None:
    """Let a command read an amount and its token as one value."""
    if pairs := {one.opts[0] for one in command.params if one.metavar == "AMOUNT TOKEN"}:
        parse = command.parse_args
        command.parse_args = lambda context, words: parse(context, _joined(words, pairs))


def _joined(words: list[str], options: set[str]) -> list[str]:
    """The words, with `TOKEN=AMOUNT` in place of the two that follow one of the options."""
    match words:
        case [option, amount, token, *rest] if (
            option in options and "=" not in amount and not token.startswith("-")
        ):
            return [option, f"{token}={amount}", *_joined(rest, options)]
        case [first, *rest] if options.intersection(rest):
            return [first, *_joined(rest, options)]
    return words
