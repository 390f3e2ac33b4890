"""The allowances and the trees of validators that the third vault has, by rollup blocks alone."""

from collections import Counter
from itertools import pairwise

from outcry.exchange import BlockResult
from outcry.exchange.types.vault_terms import first_allowances, first_floor_sizes, first_stakers
from outcry.features.governance.types.events import ParameterChanged
from outcry.features.staking.rules.trees import ValidatorTrees
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.evm.guard import SAME_TREE, Staker, ValidatorTree, decode_terms
from tests.all_features.findings import require
from tests.all_features.ledger import STAKE, Ledger
from tests.exchange.guard.stakers import stakers_of

DAY_MS = 86_400_000
TREE_BLOCKS = 12  # enough to hash a tree, even with small limits


class TermsReader:
    """Remembers all holdings and stakes, and compares the terms with them."""

    def __init__(self, ledger: Ledger, seen: Counter[str]) -> None:
        self._ledger, self._exchange, self._seen = ledger, ledger.exchange, seen
        genesis = self._exchange.genesis
        self._day_ms = genesis.validator_day_ms
        floor = first_floor_sizes(genesis)
        self._values = {"allowance_share": 20_000, "allowance_floor": floor}
        self._allowances = first_allowances(genesis)
        self._holdings: list[tuple[int, Counter[int]]] = [(0, Counter())]  # each from a time on
        self._tree = first_stakers(genesis, self._exchange.context.validators)
        self._roots: list[tuple[int, bytes]] = []  # each with the time at which it was stated
        self._stakes: list[tuple[float, list[Staker]]] = []  # after each block since the last tree

    def check(self, result: BlockResult, held: Counter[int]) -> None:
        """`held` are the deposits less the withdrawals of all rollup blocks."""
        exchange, rollup = self._exchange, result.rollup
        if not exchange.genesis.has_guard:
            require(rollup is None or not rollup.terms, "this vault takes no terms")
            return
        changes = (one for one in result.events if type(one) is ParameterChanged)
        self._values.update((one.parameter, one.value) for one in changes)
        day = exchange.time_ms / self._day_ms if self._day_ms else exchange.staking.epoch
        if exchange.context.the(ValidatorTrees) not in exchange.pauses.features:
            self._stakes.append((day, self._stakers()))
        if rollup is not None:
            terms = decode_terms(rollup.terms)
            bound = max((rollup.entries, rollup.accumulator), (terms.executed, terms.accumulator))
            executed = exchange.inbox.next_index, exchange.inbox.accumulator
            require(bound == executed, "the vault would not notice an invented entry")
            self._holdings.append((exchange.time_ms, held.copy()))
            self._check_allowances(terms.allowances)
            self._check_tree(terms.validators)

    def _check_allowances(self, changes: dict[int, int]) -> None:
        context, day_ms = self._exchange.context, self._day_ms or DAY_MS
        require(not changes.items() & self._allowances.items(), "it repeats an allowance")
        self._allowances |= changes
        self._seen["allowance stated"] += len(changes)
        require(self._allowances.keys() == context.tokens.keys(), "other tokens have allowances")
        since_ms = (context.time_ms // day_ms - 7) * day_ms
        first = max(0, sum(time_ms < since_ms for time_ms, _ in self._holdings) - 1)
        for token, units in self._allowances.items():
            lowest = min(AMOUNT_MAX, *(held[token] for _, held in self._holdings[first:]))
            share = lowest * self._values["allowance_share"] // 10**6
            size = 0 if token in context.later_tokens else context.size_units(token)
            floor = min(AMOUNT_MAX, self._values["allowance_floor"] * size)
            is_right = max(floor, share * 8 // 9) <= units <= max(floor, share)
            require(is_right, f"token {token} has an allowance of {units} for {lowest} units")

    def _stakers(self) -> list[Staker]:
        ledger, staking, found = self._ledger, self._exchange.staking, []
        for one in staking.registry.all():
            own = ledger.balances[one.operator, STAKE, staking.token]
            if 0 < one.release_ms < self._exchange.time_ms + 14 * self._day_ms:
                own = 0
            if stake := own + one.delegated + (one.unbacked if staking.epoch <= 16 else 0):
                found.append(Staker(one.node.evm, one.operator, min(stake, AMOUNT_MAX)))
        return found

    def _check_tree(self, root: bytes) -> None:
        exchange, roots = self._exchange, self._roots
        for (_, older), (replaced_ms, _) in pairwise(roots):
            is_used = exchange.time_ms < replaced_ms + 13 * DAY_MS
            require(not is_used or stakers_of(exchange, older), "a tree in use was forgotten")
        if root == SAME_TREE:
            self._check_current()
            return
        stakers = stakers_of(exchange, root)
        require(ValidatorTree(stakers).root == root, "its tree has other validators")
        require(stakers != self._tree, "it repeats the tree")
        require(any(stakers == had for _, had in self._stakes), "there never were such stakes")
        require(not roots or exchange.time_ms >= roots[-1][0] + self._day_ms, "two trees in a day")
        roots.append((exchange.time_ms, root))
        self._tree, self._stakes = stakers, []
        self._seen["tree stated"] += 1

    def _check_current(self) -> None:
        """The stakes must not have differed from the tree for more than a day."""
        older = self._stakes[:-TREE_BLOCKS]
        days = [day for day, had in older if had in (self._tree, [])]
        later = [day for day, _ in older if not days or day > days[-1]]
        require(not later or later[-1] - later[0] <= 1, "the tree is out of date")
