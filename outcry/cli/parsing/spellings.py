"""The spellings of earlier releases, which keep their meaning but are shown nowhere.

A command declares today's form. An option lists its earlier names after today's, as in
`typer.Option("--max-fee", "--fee-max")`, and an earlier order of arguments is a row below.
An option with the metavar `AMOUNT TOKEN` takes these two words, or the earlier `TOKEN=AMOUNT`.
Its command gets the latter, because Typer cannot repeat an option of two words.
"""

import re
import sys
from collections.abc import Callable
from copy import copy
from typing import Any

import typer

from outcry.primitives.text.wording import shortened

EARLIER_ARGUMENTS = {
    "account transfer": "token amount to",
    "liquidity reward": "market token amount",
    "loan add": "token amount",
    "loan take-out": "token amount",
    "margin add": "token amount",
    "margin remove": "token amount",
    "private pay": "token amount address",
    "private shield": "token amount",
    "private withdraw": "token amount account",
    "proven deposit": "token amount",
    "proven move": "token amount",
    "proven transfer": "to token amount",
    "proven withdraw": "token amount=",
    "settlement withdraw": "token amount=all",
    "state deposit": "token amount",
    "state transfer": "to token amount",
    "state withdraw": "token amount=",
    "wallet deposit": "token amount",
    "wallet expedite": "token max_fee",
    "wallet send": "token amount address",
    "withdraw": "token amount",
}
"""The names of a command's arguments in their earlier order; a default stands after `=`."""

# From what is surely an amount to what is surely none. Tokens may be called ALL or 1INCH.
_AMOUNT_FORMS = (r"all|\+?[\d.,][\d.,_\s]*([eE][+-]?\d+)?", "(?i:all)", "[^A-Za-z].*", "[^A-Z]*")


def keep_earlier_spellings(command: Any, path: str) -> None:
    """Let the command that is typed as `path` read its earlier spellings, and hide them."""
    options = [one for one in command.params if len(one.opts) > 1]
    for option in options:
        option.get_error_hint = _with_first_names([option], option.get_error_hint)
    command.format_help = _with_first_names(options, command.format_help)
    if path in EARLIER_ARGUMENTS:
        _read_both_orders(command, EARLIER_ARGUMENTS[path].split())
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


def _with_first_names(options: list[Any], show: Callable[..., Any]) -> Callable[..., Any]:
    """`show`, during which the options have only today's names."""

    def shown(*given: Any, **named: Any) -> Any:
        all_names = [option.opts for option in options]
        for option in options:
            option.opts = option.opts[:1]
        try:
            return show(*given, **named)
        finally:
            for option, names in zip(options, all_names, strict=True):
                option.opts = names

    return shown


def _read_both_orders(command: Any, earlier: list[str]) -> None:
    declared = {one.name: one for one in command.params}
    for name in earlier:
        if name in declared and declared[name].param_type_name == "option":
            command.params.append(_hidden_argument(name, like=declared["token"]))
    today = [one.name for one in command.params if one.param_type_name == "argument"]
    make_parser = command.make_parser

    def parser_of_both(context: Any) -> Any:
        parser = make_parser(context)
        parser._args, read_options = [], parser.parse_args  # it leaves all arguments over

        def parse(args: list[str]) -> Any:
            options, words, order = read_options(args)
            arguments = _named(words, today, earlier)
            for name in arguments.keys() & options.keys():
                context.fail(f"with {declared[name].opts[0]}, give only an amount and a token")
            return options | arguments, words[len(today) :], order

        parser.parse_args = parse
        return parser

    command.make_parser = parser_of_both


def _hidden_argument(name: str, like: Any) -> Any:
    """A last, optional argument that gives its value to the option of the same name."""
    argument = copy(like)
    argument.name, argument.opts, argument.hidden = name, [name], True
    argument.required = argument.expose_value = False
    argument.get_usage_pieces = lambda _: []
    return argument


def _named(words: list[str], today: list[str], earlier: list[str]) -> dict[str, str]:
    """The words by name, in the order that has the likelier amount; in doubt, the earlier one."""
    names = [name.partition("=")[0] for name in earlier]
    defaults = [name.partition("=")[2] for name in earlier[len(words) :] if "=" in name]
    new = dict(zip(today, words, strict=False))
    if len(words) + len(defaults) != len(names):
        return new
    old = dict(zip(names, words + defaults, strict=True))
    if defaults:
        return old
    amount = names[names.index("token") + 1]
    old_doubt, new_doubt = (_doubt(one[amount], one["token"]) for one in (old, new))
    if old_doubt == new_doubt == 0 and old != new:
        receiver = f", to account {old['to']}" if "to" in old else ""
        meaning = shortened(f"{old[amount]} of token {old['token']}{receiver}")
        typer.echo(f"warning: as in earlier releases, this means: {meaning}", err=True)
        if old.get("to") != new.get("to"):
            _confirm_receiver(old, new)
    return old if old_doubt <= new_doubt else new


def _confirm_receiver(old: dict[str, str], new: dict[str, str]) -> None:
    """At a terminal, ask before a payment that may go to the wrong account. Errors: Abort."""
    if sys.stdin.isatty() and sys.stderr.isatty():
        other = "to pay account {to} instead, write: {amount} {token} --to {to}"
        typer.echo(other.format_map(new), err=True)
        typer.confirm("Pay {amount} {token} to account {to}?".format_map(old), abort=True, err=True)


def _doubt(amount: str, token: str) -> int:
    """How unlike an amount of the token a word is; 0 if it is one, such as 5, 5USD or all."""
    word = re.sub(rf"(?i)(?<=\d)\s*{re.escape(token)}$", "", amount.strip())
    places = (place for place, form in enumerate(_AMOUNT_FORMS) if re.fullmatch(form, word))
    return next(places, len(_AMOUNT_FORMS))
