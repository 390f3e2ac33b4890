"""Proving the validators of an epoch from any set that is known, without all the sets in between.

    async for known in skip_to(certificate, known, network, ask):
        ...                                       # at last the set of `certificate`

Validators of the epoch before signed a set's certificate, and nobody who is honest signs another
set than follows from final blocks. So one signature of an honest validator is enough, whoever else
signed; and there is one where those who signed have more than a third of the power of *any* set
that is known already, as long as fewer of that set lie. Where too few of it are left, the set
halfway between it and the wanted one has to be proven first.

Source: skipping verification of light clients, arXiv 2010.07031.
"""

from collections.abc import AsyncIterator, Awaitable, Callable, Mapping

from outcry.primitives import ed25519
from outcry.primitives.hashing import digest
from outcry.primitives.validator_set import (
    SET_DOMAIN,
    BadValidatorSet,
    SetCertificate,
    ValidatorSet,
)

STEPS_MAX = 1_024  # certificates checked for one proof; more: E313

Ask = Callable[[int], Awaitable[SetCertificate | None]]
"""The certificate of the set that decides in an epoch, from a node that need not be trusted; None
where that is the set of the genesis."""


async def skip_to(
    certificate: SetCertificate, known: ValidatorSet, network: bytes, ask: Ask
) -> AsyncIterator[ValidatorSet]:
    """The sets that are proven on the way, each by the one before, ascending.

    Errors: `BadValidatorSet` when there is no way; those of `ask` and of a certificate.
    """
    ahead = [certificate]
    for _ in range(STEPS_MAX):
        if is_vouched_for(ahead[-1], known, network):
            known = ahead.pop().following()
            yield known
            if not ahead:
                return
        else:
            ahead.append(await _halfway(known.epoch, ahead[-1].epoch + 1, ask))
    raise BadValidatorSet(
        f"more than {STEPS_MAX} certificates lie between the known set and this one"
    )


def is_vouched_for(certificate: SetCertificate, known: ValidatorSet, network: bytes) -> bool:
    """Whether members with more than a third of the power of the known set signed it.

    Who has left, or has another key, does not count: the signature at its place is another's.
    """
    signatures = {item.voter: item.signature for item in certificate.signatures}
    return have_signed(known, digest(SET_DOMAIN, network, certificate.body(network)), signatures)


def have_signed(known: ValidatorSet, message: bytes, signatures: Mapping[int, bytes]) -> bool:
    """Whether members with more than a third of the power of a set signed; `signatures` by place.

    Then somebody honest did, as long as fewer of them lie.
    """
    power = sum(
        member.power
        for member in known.members
        if member.place in signatures
        and ed25519.verify(member.consensus, message, signatures[member.place])
    )
    return 3 * power > sum(known.powers())


async def _halfway(low: int, wanted: int, ask: Ask) -> SetCertificate:
    """The certificate of a set between that of epoch `low` and the one of `wanted`.

    Errors: `BadValidatorSet` where there is none.
    """
    known = low
    while low + 1 < wanted:
        middle = (low + wanted) // 2
        certificate = await ask(middle)
        if certificate is not None and low < certificate.following().epoch <= middle:
            return certificate
        low = middle  # nothing was agreed on in between
    raise BadValidatorSet(
        f"no set that a third of the validators of epoch {known} signed leads to this one"
    )
