"""Who has what after each failure, if a side is also killed. To print the whole table:

OUTCRY_TEST_FULL=1 .venv/bin/python -m pytest -qs tests/features/crosschain/failures
"""

from itertools import product

import pytest

from outcry import Trader
from outcry.exchange.money.rollups import SILENCE_MS_MAX
from outcry.primitives.evm.balances import Balances
from tests.features.crosschain.failures import rows
from tests.features.crosschain.failures.history import EVERY_EFFECT, LOCKED, USD, History, Kill
from tests.features.crosschain.failures.mishaps import list_freezable_token
from tests.sizes import sized

pytestmark = pytest.mark.long

ROUTES = list(product(("deposit", "withdrawal"), ("base", "solana")))
TELLING_CASES = [
    (rows.NoFailure, "withdrawal", "base"),
    (rows.ShareLate, "deposit", "base"),
    (rows.ReorganisedBeforeFinality, "deposit", "solana"),
]
CASES = sized(TELLING_CASES, [(row, *route) for row in rows.ROWS for route in ROUTES])
TELLING_KILLS = {
    (rows.NoFailure, "confirm", "phrase"),
    (rows.NoFailure, "pay gas", "phrase"),
}


@pytest.fixture
def node(outcry_node):
    return outcry_node


def kills(history):
    """The single kills in a history.

    If the journal is lost, a write to it makes no new case. Nor does staying away after the lock's
    end, since each side comes back at last.
    """
    row = type(history.row)
    for side in history.sides:
        for count, effect in enumerate(side.effects, 1):
            is_new = {
                "journal": row is rows.NoFailure,  # the others have `EVERY_EFFECT`
                "phrase": not effect.startswith("store"),
                "never": not effect.startswith(("store", "sweep", "close")),
            }
            for comeback in filter(is_new.get, is_new):
                if sized((row, effect, comeback) in TELLING_KILLS, full=True):
                    yield Kill(side.name, count, comeback)


async def check(history):
    """Play a history and print its line. In the end, sides that stayed away come back."""
    kill, outcomes = history.kill, []
    while not outcomes or outcomes[-1][1]:
        outcome = await history.play()
        outcomes.append((outcome, [side.name for side in history.sides if side.is_away]))
        for side in history.sides:
            side.is_away = False
    done, death = [], "both after every effect, journal" if kill else "no kill"
    if kill and kill.effects:
        done = getattr(history, kill.side).effects[: kill.effects]
        death = f"{kill.side} after {kill.effects} ({done[-1]}), {kill.comeback}"
    route = f"{history.terms.direction}, {history.chain.settings.name}"
    ends = "; once back, ".join("lock: {}, payment: {}".format(*one) for one, _ in outcomes)
    print(f"\n| {type(history.row).__name__} | {route} | {death} | {ends} |", end="")
    assert kill is None or len(done) == kill.effects
    assert outcome == history.row.expected(kill, done)
    for earlier, away in outcomes:
        for holder, last in zip(earlier, outcome, strict=True):
            assert holder == last or last in away, "a side that is there waits for nobody"


@pytest.mark.parametrize(("row", "direction", "dev_chain"), CASES, indirect=["dev_chain"])
async def test_who_has_what_in_the_end(
    node, solver, dev_chain, row, direction, tmp_path, monkeypatch
):
    if issubclass(row, rows.FrozenBeforeConfirmation):
        list_freezable_token(dev_chain, monkeypatch)

    async def played(kill):
        async with History(node, dev_chain, tmp_path, row, kill).opened(solver, direction) as one:
            await check(one)
        return one

    first = await played(sized(EVERY_EFFECT, None))
    for kill in (*sized([], [EVERY_EFFECT]), *kills(first)):
        await played(kill)


class OutcryEnds(rows.NoFailure):
    """Notes after each step what the vault would pay if only one more rollup block came."""

    def prepare(self):
        self.outsider = self.history.node.wallet(USD=1_000)
        silence_s = SILENCE_MS_MAX / 1_000  # then a rollup block has the sides' deposits
        self.history.node.advance(silence_s, step=silence_s)

    def begin(self):
        self.first, self.paid_out = self.leaves(), {}

    async def after_step(self):
        node, lock = self.history.node, self.history.seen.lock
        if (lock.decision, lock.status) not in self.paid_out:
            async with Trader.connect(node.url, self.outsider) as outsider:
                await outsider.confirm(await outsider.withdraw("USD", 1))  # it pays for that block
        node.advance(1)  # the least time between two rollup blocks
        gains = tuple(now - first for now, first in zip(self.leaves(), self.first, strict=True))
        self.paid_out.setdefault((lock.decision, lock.status), set()).add(gains)

    def leaves(self):
        node = self.history.node
        index, balances = node._validator.node.index, Balances(len(node.genesis.exchange.tokens))
        for rollup in reversed(index.rollups(100)):
            balances.apply(index.rollup_changes(rollup.number))
            assert balances.root == rollup.balance_root
        return [
            sum(balances.leaf(at)[1][USD] for at in balances.of_owner(side.trader.address))
            for side in self.history.sides
        ]


@pytest.mark.parametrize("is_taken", sized([True], [True, False]))
@pytest.mark.parametrize(
    ("direction", "dev_chain"), sized(ROUTES[3:], ROUTES), indirect=["dev_chain"]
)
async def test_if_outcry_ends_a_lock_is_the_payers_once_confirmed(
    node, solver, dev_chain, direction, is_taken, tmp_path
):
    history = History(node, dev_chain, tmp_path, OutcryEnds)
    async with history.opened(solver, direction):
        await history.payer.step()
        await history.row.after_step()
        history.payer.is_away = not is_taken
        await history.play()
    owners, payers = {(0, 0)}, {(LOCKED, -LOCKED)}
    last = {("confirmed", "taken"): payers} if is_taken else {("confirmed", "taken_back"): owners}
    expected = {("undecided", "open"): owners, ("confirmed", "open"): payers} | last
    assert history.row.paid_out == expected
