"""Certificates of the next set, right and wrong ones, before the real check of consensus."""

import random
from dataclasses import dataclass

from outcry.consensus import Committee, Member, ValidatorSet, set_agreement
from outcry.consensus.faults import ConsensusFault
from outcry.consensus.set_agreement import sign_set
from outcry.devnet.lab.simulation.standin import StandInKey, verify
from outcry.primitives import codec
from outcry.primitives.validator_set import BadValidatorSet, SetCertificate, SetSignature
from tests.mutants.engines import BySeed, Finding

NETWORK = b"\x07" * 32
EPOCH = 3
OFFERS = 60


@dataclass(frozen=True)
class Offered(BySeed):
    """One committee of uneven powers; calm, only good certificates are offered."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "set certificates"

    def run(self) -> Finding | None:
        return _Offers(random.Random(self.seed)).judge(OFFERS)

    def calm(self) -> Finding | None:
        return _Offers(random.Random(self.seed)).judge(0)


class _Offers:
    def __init__(self, dice: random.Random) -> None:
        self._dice = dice
        self._keys = [StandInKey(bytes([number]) * 32) for number in range(6)]
        self._powers = [dice.randint(1, 9) * 10 for _ in self._keys]
        self._committee = Committee.of(NETWORK, self._set(EPOCH, self._powers), verify=verify)

    def judge(self, count: int) -> Finding | None:
        for epoch, following, signers in [(EPOCH, EPOCH + 1, list(range(6)))] + [
            self._drawn() for _ in range(count)
        ]:
            power = sum(self._powers[index] for index in signers)
            good = (epoch, following) == (EPOCH, EPOCH + 1) and signers == sorted(set(signers))
            good = good and 3 * power > 2 * sum(self._powers)
            if self._accepts(epoch, following, signers) != good:
                what = f"of epoch {epoch} for {following} by {signers} with {self._powers}"
                return Finding("set-certificate", f"{what}: accepted is {not good}")
        return None

    def _drawn(self) -> tuple[int, int, list[int]]:
        dice = self._dice
        epoch = dice.choice((EPOCH, EPOCH, EPOCH - 1))
        following = epoch + dice.choice((1, 1, 1, 2))
        signers = sorted(dice.sample(range(6), dice.randint(3, 6)))
        if dice.random() < 0.2:
            signers = sorted([*signers[:3], signers[0]])
        return epoch, following, signers

    def _set(self, epoch: int, powers: list[int]) -> ValidatorSet:
        return ValidatorSet(
            epoch,
            [
                Member(bytes([place + 1]) * 20, place, key.public, power, 1, b"")
                for place, (key, power) in enumerate(zip(self._keys, powers, strict=True))
            ],
        )

    def _accepts(self, epoch: int, following: int, signers: list[int]) -> bool:
        found = self._set(following, self._powers)
        content = found.digest(NETWORK)
        votes = [sign_set(self._keys[i], NETWORK, epoch, content, i) for i in signers]
        if following != epoch + 1:
            votes = [sign_set(self._keys[i], NETWORK, following - 1, content, i) for i in signers]
        signatures = [SetSignature(vote.voter, vote.signature) for vote in votes]
        certificate = SetCertificate(epoch, codec.encode(found), signatures)
        try:
            set_agreement.check_set_certificate(certificate, self._committee)
        except (ConsensusFault, BadValidatorSet):
            return False
        return True
