"""What consensus and the exchange tell each other when an epoch begins."""

from collections.abc import Iterable

from outcry.consensus import ValidatorSet
from outcry.consensus.participation import Candidate, Judgement
from outcry.exchange import EpochInput, Registration, VerdictInput, WeightInput
from outcry.exchange.types.block import VoterInput


def epoch_input(
    in_force: ValidatorSet,
    judged: ValidatorSet,
    judgement: Judgement,
    released: Iterable[bytes],
    binding: bytes,
    length_ms: int,
) -> EpochInput:
    """What the exchange has to carry out in the first block of the set `in_force`.

    `judged` is the set of the epoch before.
    """
    powers, standings = in_force.powers(), judgement.standings
    holders = [b""] * len(powers)
    for member in in_force.members:
        holders[member.place] = member.operator
    return EpochInput(
        epoch=in_force.epoch,
        verdicts=[
            VerdictInput(item.operator, item.slash_ppm, item.jailed) for item in judgement.verdicts
        ],
        released=list(released),
        weights=[WeightInput(operator, weight) for operator, weight in judgement.weights],
        holders=holders,
        powers=powers,
        binding=binding,
        voters=[
            VoterInput(one.operator, one.power, weight // one.power, standings[one.operator].score)
            for one, (_, weight) in zip(judged.members, judgement.weights, strict=True)
        ],
        jailed=[name for name, one in standings.items() if one.jailed_until > in_force.epoch + 1],
        length_ms=length_ms,
    )


def candidates_of(roster: Iterable[Registration], in_force: ValidatorSet) -> list[Candidate]:
    """The candidates for the next set, without those that wait for admission."""
    return [
        Candidate(
            operator=item.operator,
            consensus=item.consensus,
            stake=item.stake,
            leaving=item.leaving,
            unjail=item.unjail,
            node=item.node,
            backing=item.backing,
            score=item.score,
        )
        for item in roster
        if not item.awaits_admission or in_force.member(item.operator)
    ]
