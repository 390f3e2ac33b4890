"""Without a window and a grace period, the third vault passes the tests of the second."""

from functools import partial, wraps
from importlib import import_module

import pytest

from outcry.primitives.evm.anchors import keccak
from outcry.settlement import artifacts
from tests.settlement.guard.bench import GuardedBench
from tests.settlement.vault.test_pool_notes import end  # noqa: F401
from tests.settlement.vault.test_vault_exits import balances, ended, live  # noqa: F401
from tests.settlement.vault.test_vault_rollups import chain_without_bls, continued, with_signers  # noqa: F401
from tests.settlement.vault.test_vault_tokens import coin, crooked, odd, over  # noqa: F401

pytestmark = pytest.mark.long

WHOLE = "claims", "exits", "inbox", "later_tokens", "rollups", "tokens"
# By file, how the names of its tests begin.
BORROWED = {f"vault_{name}": "test_" for name in WHOLE} | {
    "vault_invariants": "test_the_vault_owes_what_it_holds_until",
    "pool_notes": "test_",
    "pool_loans": ("test_the_vault_is_empty", "test_a_debt_in_the_coin"),
}
WITH_DISPUTES = "test_after_a_dispute", "test_a_token_counts_only"


class ThirdBench(GuardedBench):
    def create_vault(self, artifact, *arguments):
        codes = self.plan.codes()
        vault = self.create(artifact, *arguments, 0, 0, b"", *map(keccak, codes))
        self.send("complete", codes[0], contract=vault)
        return vault


@pytest.fixture(scope="module")
def make_bench(evm):
    return partial(ThirdBench, evm.url, stakes=[1], plan={"grace_s": 0}, window_s=0)


@pytest.fixture(scope="module")
def vault_artifact():
    return artifacts.load("Vault3")


def borrowed(test):
    """The same test with its cases, but without the marks that say when it runs."""

    @wraps(test)
    def twin(**fixtures):
        test(**fixtures)

    marks = getattr(test, "pytestmark", [])
    twin.pytestmark = [mark for mark in marks if mark.name != "exhaustive"]
    return twin


globals().update(
    (name, borrowed(test))
    for file, beginnings in BORROWED.items()
    for name, test in vars(import_module(f"tests.settlement.vault.test_{file}")).items()
    if name.startswith(beginnings) and not name.startswith(WITH_DISPUTES)
)
