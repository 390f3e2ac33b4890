"""The contents of a batch: its envelopes, the verdicts on them, and the openings of sealed ones."""

from collections.abc import Iterable, Mapping, Sequence

from outcry.exchange import Admitted, Refused, SealedEnvelope, Void, judge, unsealed
from outcry.node.orders.mempool.mempool import Mempool
from outcry.node.orders.unsealing.groups import Groups, Locked
from outcry.node.validators.beacon import Seed
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.sealing import BadOpening, BadSeal, Opening, verify_opening

Verdicts = tuple[Admitted | Refused, ...]
Openings = Mapping[bytes, Opening]
"""The opening of each envelope that was sealed in a batch, by name."""


def sealed_in(verdicts: Iterable[Admitted | Refused], seeds: Iterable[Seed]) -> dict[bytes, Locked]:
    """What was sealed in a batch and is opened with it, by name."""
    found: dict[bytes, Locked] = {
        verdict.id: verdict.transaction
        for verdict in verdicts
        if isinstance(verdict, Admitted) and isinstance(verdict.transaction, SealedEnvelope)
    }
    return found | {seed.context: seed for seed in seeds}


def verified_openings(
    proofs: Mapping[bytes, bytes], sealed: Mapping[bytes, Locked], epoch: int, groups: Groups
) -> Openings:
    """What the proofs in a batch of `epoch` show of all that is `sealed` in it; each is checked.

    Errors: `BadOpening`, also where a proof has nothing to prove.
    """
    found = {
        name: verify_opening(locked.sealed, locked.context, group, proofs.get(name, b""))
        for name, locked, group in groups.openable(sealed.items(), epoch)
    }
    if not proofs.keys() <= found.keys():
        raise BadOpening("there is a proof for an envelope that was not sealed")
    return found


def opened(verdicts: Sequence[Admitted | Refused], openings: Openings) -> Verdicts:
    """The verdicts once sealed envelopes are opened; one without an opening came too late for the
    validators that it was sealed to."""
    found: list[Admitted | Refused] = []
    for verdict in verdicts:
        if isinstance(verdict, Admitted) and isinstance(verdict.transaction, SealedEnvelope):
            opening = openings.get(verdict.id)
            if opening is None:
                found.append(Void(verdict.id, BadSeal.code, verdict))
            else:
                found.append(unsealed(verdict, opening.plain))
        else:
            found.append(verdict)
    return tuple(found)


def missing(mempool: Mempool, ids: Sequence[bytes]) -> set[bytes]:
    """The envelopes of a batch that are not at hand and must be fetched."""
    return {name for name in ids if name not in mempool}


def gather(
    mempool: Mempool, ids: Sequence[bytes], fetched: Mapping[bytes, bytes], domain: Domain
) -> tuple[tuple[bytes, ...], Verdicts]:
    """Bytes and verdicts of a batch; `fetched` holds at least what is `missing`."""
    wires, verdicts = [], []
    for name in ids:
        held = mempool.get(name)
        if held is not None:
            wires.append(held.wire)
            verdicts.append(held.verdict)
        else:
            wires.append(fetched[name])
            verdicts.append(judge(fetched[name], domain))
    return tuple(wires), tuple(verdicts)
