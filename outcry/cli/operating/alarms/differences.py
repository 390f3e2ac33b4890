"""Lists how a rollup block in the vault differs from the one that a node has computed."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence

import msgspec

from outcry.cli.exits.vault import money_text
from outcry.primitives.evm.guard import SAME_TREE, decode_terms
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import RollupStatement, TokenDeployment
from outcry.settlement.publication import Payment


class Difference(msgspec.Struct, frozen=True):
    """One fact as the vault and this node have it; None if one of them does not."""

    what: str
    vault: str | None
    own: str | None


def differences(vault: Mapping[str, str], own: Mapping[str, str]) -> list[Difference]:
    """The facts on which the two disagree."""
    pairs = (Difference(what, vault.get(what), own.get(what)) for what in {**vault, **own})
    return [one for one in pairs if one.vault != one.own]


def stated(statement: RollupStatement | None, tokens: Sequence[TokenDeployment]) -> dict[str, str]:
    """The fields and terms of a rollup block, by name."""
    if statement is None:
        return {}
    fields, terms = msgspec.structs.asdict(statement), decode_terms(statement.terms)
    if terms.validators != SAME_TREE:
        fields["tree of validators"] = terms.validators
    if terms.executed or any(terms.accumulator):
        fields["executed entries"] = terms.executed
        fields["accumulator of executed entries"] = terms.accumulator
    for token, units in terms.allowances.items():
        fields[f"allowance of token {token}"] = _money(units, token, tokens)
    if statement.terms != terms.encode():
        fields["malformed terms"] = statement.terms
    return {
        name: "0x" + value.hex() if isinstance(value, bytes) else str(value)
        for name, value in fields.items()
        if name not in ("chain_id", "vault", "number", "terms")
    }


def paid(withdrawals: Iterable[Payment], tokens: Sequence[TokenDeployment]) -> dict[str, str]:
    """The sums that withdrawals pay, by token and receiver, the largest first."""
    sums: Counter[tuple[int, str]] = Counter()
    for one in withdrawals:
        sums[one.token, checksum_address(one.account)] += one.units - one.fee
        sums[one.token, "the claim's sender"] += one.fee
    return {
        f"withdrawal of token {token} to {receiver}": _money(units, token, tokens)
        for (token, receiver), units in sums.most_common()
        if units > 0
    }


def _money(units: int, token: int, tokens: Sequence[TokenDeployment]) -> str:
    return money_text(units, tokens[token]) if token < len(tokens) else f"{units} units"
