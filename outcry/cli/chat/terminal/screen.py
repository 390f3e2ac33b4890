"""The terminal: a line of input, with messages above it and the market below."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import TYPE_CHECKING, Final

import trio

if TYPE_CHECKING:
    from outcry.cli.chat.terminal.conversation import Text

REFRESH_S: Final = 0.5  # between two updates of the line below
ENDING_S: Final = 0.02  # between two attempts to end a prompt that waits for input
_STYLE: Final = {
    "dim": "ansibrightblack",
    "name": "bold ansicyan",
    "own": "bold ansigreen",
    "notice": "ansiyellow",
    "card": "ansimagenta",
    "bottom-toolbar": "noreverse ansibrightblack",
}


class Screen:
    """A terminal with one line of input. All output scrolls above it."""

    def __init__(self, below: Callable[[], str], commands: Iterable[str]) -> None:
        from prompt_toolkit import PromptSession
        from prompt_toolkit.completion import WordCompleter
        from prompt_toolkit.styles import Style

        self._style = Style.from_dict(_STYLE)
        self._session: PromptSession[str] = PromptSession(
            completer=WordCompleter(sorted(commands), sentence=True),
            complete_while_typing=False,
            bottom_toolbar=below,
            refresh_interval=REFRESH_S,
            erase_when_done=True,
            style=self._style,
        )

    @property
    def typed(self) -> str:
        """The present text of the line of input."""
        return self._session.default_buffer.text

    @contextmanager
    def shared(self) -> Iterator[None]:
        """Inside, `show` does not disturb the line of input."""
        from prompt_toolkit.patch_stdout import patch_stdout

        with patch_stdout(raw=True):
            yield

    def show(self, text: "Text") -> None:
        """Print a line above the line of input."""
        from prompt_toolkit import print_formatted_text
        from prompt_toolkit.formatted_text import FormattedText

        pieces = [(f"class:{style}" if style in _STYLE else style, piece) for style, piece in text]
        print_formatted_text(FormattedText(pieces), style=self._style)

    async def ask(self, prompt: str) -> str | None:
        """The next line that the user types; None at Ctrl-C and at the end of the input.

        If it is cancelled, the terminal is restored.
        """
        ended = trio.Event()
        line: str | None = None

        async def read() -> None:
            nonlocal line
            try:
                with suppress(EOFError, KeyboardInterrupt):
                    line = await trio.to_thread.run_sync(
                        partial(self._session.prompt, handle_sigint=False), prompt
                    )
            finally:
                ended.set()

        async with trio.open_nursery() as nursery:
            nursery.start_soon(read)  # SIGINT cannot reach a main task that waits for a thread
            await self._end_if_cancelled(ended)
        return line

    async def _end_if_cancelled(self, ended: trio.Event) -> None:
        try:
            await ended.wait()
        finally:
            with trio.CancelScope(shield=True):
                while not ended.is_set():  # the prompt may not have started yet
                    if (loop := self._session.app.loop) is not None:
                        with suppress(RuntimeError):  # it has just closed
                            loop.call_soon_threadsafe(self._end)
                    await trio.sleep(ENDING_S)

    def _end(self) -> None:
        app = self._session.app
        if app.is_running and not app.is_done:
            app.exit(exception=EOFError())
