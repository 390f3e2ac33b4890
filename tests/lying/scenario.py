"""A call of the SDK or a command, and how it is played by a new user.

Scenario("pay", lambda trader, user: trader.pay("USD", 100, user.friend))
Scenario("account transfer", "account transfer 100 USD --to {friend}")
"""

import io
import os
import re
import shlex
import sys
import tempfile
import traceback
from collections.abc import Awaitable, Callable, Collection, Iterator
from contextlib import AbstractContextManager, ExitStack, redirect_stderr, redirect_stdout
from dataclasses import KW_ONLY, dataclass, field
from functools import cache
from typing import Any
from unittest.mock import patch

import structlog
import trio
import typer

from outcry.cli.main import app, main
from outcry.client import Scope, Submission, Trader
from outcry.client.faults import LimitNeeded, NotSent
from outcry.client.terms.faults import TermsUnconfirmed
from outcry.client.wallet import SCOPE_DEFAULT
from outcry.exchange.types.faults import MalformedEnvelope
from outcry.primitives.faults import Fault
from tests.lying.judge import Intent, Told
from tests.lying.virtual import Abandoned
from tests.lying.world import PASSPHRASE, User, World

Call = Callable[[Trader, User], Awaitable[Any]]

DONE = "done"
NOTHING_SENT = (LimitNeeded, MalformedEnvelope, NotSent, TermsUnconfirmed)
"""With these the SDK promises that nothing was executed. Other errors pass on a node's word."""


@dataclass(frozen=True)
class Scenario:
    """One thing that a user does. Its `name` begins with that of the method or command.

    call       is given a trader at the lying node, and a `Submission` that it returns is confirmed;
               or the words of a command, with `{friend}`, `{number}`, `{folder}` and `{made}`
    before     prepares it through the honest node
    after      is what the user then does through the honest node, however the call has ended
    intent     what the user means; by default exactly what happens through an honest node
    free       the fields of actions in which a call may then differ from an honest one
    rough      those in which it may differ by the room that a signed price leaves
    scope      that of the user's trading key
    subjects   the later markets and the like, whose true terms the user knows
    options    for `Trader.connect`
    is_proved  whether the program vouches for a success, rather than passing on a node's word
    is_resumed whether the user may give it again after an error, and still means it only once
    may_fail   whether it may be refused even through an honest node
    opens      runs its world, if that is not the usual one
    weight     how often it is drawn, compared with others
    """

    name: str
    call: Call | str
    _: KW_ONLY
    before: Call | None = None
    after: Call | None = None
    intent: Intent | Callable[[User], Intent] | None = None
    free: Collection[str] = ()
    rough: Collection[str] = ()
    scope: Scope = SCOPE_DEFAULT
    subjects: Collection[str] = ()
    options: dict[str, Any] = field(default_factory=dict)
    is_proved: bool = False
    is_resumed: bool = False
    may_fail: bool = False
    needs_vault: bool = False
    is_operator: bool = False
    opens: Callable[[], AbstractContextManager[World]] | None = None
    weight: float = 1

    @property
    def world_kind(self) -> tuple[bool, str]:
        """Scenarios with the same kind share a world."""
        return self.needs_vault, self.opens.__name__ if self.opens else ""

    @property
    def is_command(self) -> bool:
        return isinstance(self.call, str)

    @property
    def title(self) -> str:
        return f"outcry {self.name}" if self.is_command else self.name

    @property
    def may_be_repeated(self) -> bool:
        """Whether it `is_resumed`, as every command is that has the option `--another`."""
        if self.is_command and "--another" in commands()[self.name.partition(" (")[0]]:
            return True
        return self.is_resumed

    def prepare(self, world: World, *, has_accepted: bool = True) -> User:
        """Return a new user who has done all that comes before the call, at the honest node.

        Unless it `has_accepted` the terms of the `subjects`, a program that can ask has to.
        """
        user = world.operator() if self.is_operator else world.new_user()
        if self.is_command:
            user.wallet.save(user.folder / "wallet.json", PASSPHRASE, light=True)

        async def prepare() -> None:
            async with world.honestly(user.wallet) as trader:
                await trader.confirm(await trader.authorize(self.scope))
                if self.before is not None:
                    user.made = await confirmed(trader, self.before(trader, user))
                for subject in map(user.filled, self.subjects):
                    is_stored = has_accepted or self.is_command
                    sheet = await (trader.accept_terms if is_stored else trader.term_sheet)(subject)
                    if sheet is not None:
                        user.fingerprints |= {
                            one.fingerprint for one in (sheet, *sheet.flattened())
                        }

        trio.run(prepare)
        return user

    def play(self, user: User) -> "Ending":
        """Make the call through the lying node."""
        try:
            if isinstance(self.call, str):
                return _run_command(self.call, user)
            trio.run(self._call, user)
        except Fault as fault:
            return Ending(fault.code, str(fault), isinstance(fault, NOTHING_SENT))
        except Abandoned:
            return Ending("abandoned")
        except Exception as error:  # noqa: BLE001  # guard: a crash is judged like any other end
            return Ending("crash", "".join(traceback.format_exception(error)))
        return Ending(DONE)

    def finish(self, user: User) -> None:
        """Do what comes after the call."""

        async def finish(after: Call) -> None:
            async with user.world.honestly(user.wallet) as trader:
                await after(trader, user)

        if self.after is not None:
            trio.run(finish, self.after)

    def told(self, ending: "Ending") -> Told:
        """Return what the program has vouched for."""
        if ending.word == DONE:
            return Told.DONE if self.is_proved else Told.UNKNOWN
        return Told.FAILED if ending.is_certain else Told.UNKNOWN

    async def _call(self, user: User) -> None:
        world = user.world
        async with Trader.connect(
            world.liar.url,
            user.wallet,
            evm=world.node.evm,
            approve_terms=lambda sheet: sheet.fingerprint in user.fingerprints,
            **self.options,
        ) as trader:
            await confirmed(trader, self.call(trader, user))


@dataclass(frozen=True)
class Ending:
    """How a program has ended: `DONE`, an error's code, or else a `word` for what happened."""

    word: str
    text: str = ""
    is_certain: bool = False


def both(name: str, call: Call, command: str, words: str = "", **terms: Any) -> list[Scenario]:
    """Return the scenarios of a method, and of the `command` that does the same with `words`."""
    variant = "".join(name.partition(" (")[1:])
    line = f"{command} {words}".strip()
    return [Scenario(name, call, **terms), Scenario(command + variant, line, **terms)]


async def confirmed(trader: Trader, sending: Awaitable[Any]) -> Any:
    """Return the result of a call, after its execution if it is a `Submission`."""
    if isinstance(result := await sending, Submission):
        await trader.confirm(result)
    return result


@cache
def commands() -> dict[str, set[str]]:
    """Return the options of each command."""

    def walk(command: Any, *words: str) -> Iterator[tuple[str, set[str]]]:
        if not hasattr(command, "list_commands"):
            yield " ".join(words), {name for one in command.params for name in one.opts}
            return
        context = typer.Context(command)
        for name in command.list_commands(context):
            yield from walk(command.get_command(context, name), *words, name)

    return dict(walk(typer.main.get_command(app)))


def _run_command(line: str, user: User) -> Ending:
    """Run `outcry` in this process, without a terminal."""
    world, output = user.world, io.StringIO()
    words = shlex.split(user.filled(line))
    variables = {name: text for name, text in os.environ.items() if "OUTCRY_" not in name} | {
        "OUTCRY_NODE": world.liar.url,
        "OUTCRY_WALLET": str(user.folder / "wallet.json"),
        "OUTCRY_PASSPHRASE": PASSPHRASE,
        **({"OUTCRY_EVM": world.node.evm} if world.node.evm else {}),
        **world.variables,
    }
    with ExitStack() as stack:
        stack.callback(structlog.configure, **structlog.get_config())
        stack.enter_context(patch.dict(os.environ, variables, clear=True))
        stack.enter_context(patch.multiple(sys, argv=["outcry", *words], stdin=io.StringIO()))
        stack.enter_context(patch.object(tempfile, "tempdir", str(user.folder)))  # for its logs
        stack.enter_context(redirect_stdout(output))
        stack.enter_context(redirect_stderr(output))
        try:
            main()
        except SystemExit as ended:
            if ended.code:
                if logs := sorted(user.folder.glob("outcry-*.log")):
                    return Ending("crash", logs[0].read_text())
                code = re.search(r"error (E\d+)", output.getvalue())
                return Ending(code[1] if code else f"exit {ended.code}", output.getvalue())
    return Ending(DONE, output.getvalue())
