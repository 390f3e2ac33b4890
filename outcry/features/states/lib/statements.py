"""The statements of proven states: a piece of a block, and a balance for an exit."""

from functools import cache, partial, reduce
from typing import Final, NamedTuple

from outcry.features.states.lib.slot import SlotResult, describe_slot, slot_secrets
from outcry.features.states.types.blocks import DIGEST_STEP, PieceClaim, PieceSecrets
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.slots import HEAD
from outcry.privacy.circuit import Statement, gadgets
from outcry.privacy.circuit.builder import Circuit

_TOKEN_BITS: Final = HEAD["sells"]


@cache
def piece_statement(size: int) -> Statement[PieceClaim, PieceSecrets]:
    """That so many slots lead from one root to the next, each with its account's consent."""
    return Statement(f"piece of {size}", 3, partial(_describe_piece, size), _piece_secrets)


@cache
def _slot() -> SlotResult:
    return describe_slot(*Circuit(inputs=3).inputs)


def _describe_piece(size: int, circuit: Circuit) -> None:
    point, digest, value = circuit.inputs
    domain, time_s, root = scalars = [circuit.secret(name) for name in ("domain", "time", "root")]
    for number in range(size):
        with circuit.named(f"slot {number}: "):
            root, word, extra = circuit.include(_slot(), (domain, time_s, root))
        scalars += [word, extra]
    scalars.append(root)
    hashed = domain
    for start in range(1, len(scalars), DIGEST_STEP):
        hashed = gadgets.poseidon(hashed, *scalars[start : start + DIGEST_STEP])
    circuit.equal("the digest is that of the words", hashed, digest)
    found = reduce(lambda total, scalar: circuit.product(total, point, plus=scalar), scalars)
    circuit.equal("the words are the published ones", found, value)


def _piece_secrets(_claim: PieceClaim, piece: PieceSecrets) -> dict[str, int]:
    secrets = {"domain": piece.domain, "time": piece.time_s, "root": piece.root}
    for number, (slot, paths) in enumerate(piece.slots):
        own = slot_secrets(piece.domain, slot, paths)
        secrets |= {f"slot {number}: {name}": scalar for name, scalar in own.items()}
    return secrets


class ExitClaim(NamedTuple):
    """Under `root`, there are `units` at `place`: 256 times an account, plus a token."""

    root: int
    place: int
    units: int

    @classmethod
    def of(cls, ledger: StateLedger, account: int, token: int) -> "ExitClaim":
        """The true claim about a balance."""
        units = ledger.account(account).balances[token]
        return cls(ledger.root, account << _TOKEN_BITS | token, units)


def _describe_exit(circuit: Circuit) -> None:
    root, place, units = circuit.inputs
    key, fence, history = map(circuit.secret, ("key", "fence", "history"))
    bits = circuit.fits("the place has these bits", place, _TOKEN_BITS + HEAD["account"])
    (balances,) = gadgets.roots("balance", bits[:_TOKEN_BITS], [units])
    leaf = gadgets.poseidon(key, fence, balances, history)
    (found,) = gadgets.roots("account", bits[_TOKEN_BITS:], [leaf])
    circuit.equal("the balance is in the state", found, root)


def _exit_secrets(claim: ExitClaim, ledger: StateLedger) -> dict[str, int]:
    number, token = divmod(claim.place, 1 << _TOKEN_BITS)
    account = ledger.account(number)
    secrets = {"key": account.key, "fence": account.fence, "history": account.history.root}
    secrets |= gadgets.sibling_secrets("balance", token, account.balances.path(token))
    return secrets | gadgets.sibling_secrets("account", number, ledger.tree.path(number))


EXIT: Final = Statement("exit", 3, _describe_exit, _exit_secrets)
