"""The work of a block, counted in steps: the turns of all loops in the state machine.

    with counting_steps():
        result, steps = measured(exchange.apply, block)
        proportion.check(steps, block, result)

While it counts, each function of the exchange runs a copy of its code in which every loop and
comprehension calls `_step`. `sys.settrace` would triple the time of a block.
"""

import ast
import inspect
import re
import sys
from collections import Counter, deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache
from math import inf
from types import CodeType, FunctionType, ModuleType
from unittest.mock import patch

from outcry.exchange import BlockInput, BlockResult, Exchange
from outcry.exchange.dispatch import Dispatcher
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from tests.all_features.findings import require

BLOCK_STEPS_MAX = 1_000_000  # a block that takes more counts as endless
FREE_STEPS = 1_000  # a block is costly if it takes more than these,
INPUT_STEPS = 1_000  # and these for each action, transaction and inbox entry,
EVENT_STEPS = 100  # and these for each event,
ORDER_STEPS = 8  # and these for each order of one account, which limited work takes as a whole
COSTLY_BLOCKS_MAX = 6  # more among the last `RECENT_BLOCKS` are a finding: one may clean up
RECENT_BLOCKS = 30

_STATE_MACHINE = re.compile(
    r"(?!outcry\.features\.states\.types)"  # their loops pack words and hash trees of fixed size
    r"outcry\.(exchange\.|features\.\w+\.(types|rules)|primitives\.liquidity\.(curve|lots))"
)
_STEP = "_count_step"
_left = inf


class Endless(BaseException):
    """A block has taken `BLOCK_STEPS_MAX` steps. No handler in the exchange catches this."""


def _step() -> bool:
    global _left
    _left -= 1
    if _left < 0:
        raise Endless(f"the block has not ended after {BLOCK_STEPS_MAX} steps")
    return True


def measured(
    apply: Callable[[BlockInput], BlockResult], block: BlockInput
) -> tuple[BlockResult, int]:
    """The result of a block, and its steps. Errors: `Endless`, and those of `apply`."""
    global _left
    _left = BLOCK_STEPS_MAX
    try:
        return apply(block), int(BLOCK_STEPS_MAX - _left)
    finally:
        _left = inf


@contextmanager
def steps_by_owner() -> Iterator[Counter[bytes]]:
    """Collect the steps of each owner's envelopes and waiting orders in a `measured` block."""
    steps, is_nested = Counter[bytes](), False

    def attributed(method: Callable[..., object]) -> Callable[..., object]:
        def call(dispatcher: Dispatcher, first: Account | ActionContext, *rest: object) -> object:
            nonlocal is_nested
            if is_nested:
                return method(dispatcher, first, *rest)
            account = first if isinstance(first, Account) else first.account
            before, is_nested = _left, True
            try:
                return method(dispatcher, first, *rest)
            finally:
                is_nested = False
                steps[account.owner.address] += int(before - _left)

        return call

    methods = {name: attributed(getattr(Dispatcher, name)) for name in ("carry_out", "_resume")}
    with patch.multiple(Dispatcher, **methods):
        yield steps


class Proportion:
    """Finds work that blocks repeat although nobody asks for it, and that no limit bounds.

    It needs a history whose limits per block are small: otherwise bounded work looks the same.
    """

    def __init__(self, exchange: Exchange) -> None:
        self._accounts = exchange.accounts.by_index
        self._costly: deque[bool] = deque(maxlen=RECENT_BLOCKS)

    def check(self, steps: int, block: BlockInput, result: BlockResult) -> None:
        """Raise `Violation` if too many blocks cost more than their inputs and events explain."""
        inputs = sum(1 + len(getattr(item, "actions", ())) for item in block.transactions)
        inputs += max((len(seen.entries) for _, seen in block.observations), default=0)
        allowed = FREE_STEPS + INPUT_STEPS * inputs + EVENT_STEPS * len(result.events)
        allowed += ORDER_STEPS * max(account.open_count for account in self._accounts)
        self._costly.append(steps > allowed)
        require(
            sum(self._costly) <= COSTLY_BLOCKS_MAX,
            f"{steps} steps for {inputs} inputs and {len(result.events)} events, where {allowed} "
            f"are in proportion; {sum(self._costly)} of {RECENT_BLOCKS} blocks took too many",
        )


def exchange_modules() -> list[ModuleType]:
    """All loaded modules of the state machine, by name."""
    names = sorted(name for name in sys.modules if _STATE_MACHINE.match(name))
    return [sys.modules[name] for name in names]


@contextmanager
def counting_steps() -> Iterator[None]:
    """Let the loops of the exchange count their turns, and restore them afterwards."""
    originals: dict[FunctionType, CodeType] = {}
    try:
        for module in exchange_modules():
            vars(module)[_STEP], copies = _step, _counting_code(module)
            for function in _functions(module, module.__name__):
                code = originals.setdefault(function, function.__code__)
                function.__code__ = copies.get((code.co_qualname, code.co_firstlineno), code)
        yield
    finally:
        for function, code in originals.items():
            function.__code__ = code


def _functions(owner: ModuleType | type, module: str) -> Iterator[FunctionType]:
    """The functions, methods and properties that a module defines."""
    for item in vars(owner).values():
        if isinstance(item, property):
            item = item.fget
        item = getattr(item, "__wrapped__", item) if callable(item) else item
        item = item.__func__ if isinstance(item, classmethod) else item
        if isinstance(item, FunctionType) and item.__module__ == module:
            yield item
        elif isinstance(item, type) and item.__module__ == module:
            yield from _functions(item, module)


@cache
def _counting_code(module: ModuleType) -> dict[tuple[str, int], CodeType]:
    """The code of a module's functions with a step in each loop, by name and first line."""
    tree = ast.parse(inspect.getsource(module))
    for node in list(ast.walk(tree)):
        if isinstance(node, ast.For | ast.While):
            node.body.insert(0, ast.copy_location(ast.Expr(_step_at(node.body[0])), node))
        elif isinstance(node, ast.comprehension):
            node.ifs.insert(0, _step_at(node.target))
    found, waiting = {}, [compile(tree, str(module.__file__), "exec", dont_inherit=True)]
    while waiting:
        code = waiting.pop()
        found[code.co_qualname, code.co_firstlineno] = code
        waiting += [item for item in code.co_consts if isinstance(item, CodeType)]
    return found


def _step_at(place: ast.AST) -> ast.expr:
    name = ast.copy_location(ast.Name(_STEP, ast.Load()), place)
    return ast.copy_location(ast.Call(name, [], []), place)
