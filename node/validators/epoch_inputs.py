"""What consensus and the exchange tell each other when an epoch begins."""

from collections.abc import Iterable, Mapping

from msgspec import structs

from outcry.consensus import ValidatorSet
from outcry.consensus.participation import Candidate, Judgement, Standing
from outcry.exchange import EpochInput, Registration, VerdictInput, WeightInput
from outcry.exchange.types.block import ScoredEpochInput, VoterInput


def epoch_input(
    in_force: ValidatorSet, judgement: Judgement, released: Iterable[bytes], binding: bytes
) -> EpochInput:
    """What the exchange has to carry out in the first block of the set `in_force`."""
    powers = in_force.powers()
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
    )


def with_scores(
    begun: EpochInput, judged: ValidatorSet, standings: Mapping[bytes, Standing], length_ms: int
) -> ScoredEpochInput:
    """Add what ballots and pay depend on; `judged` is the set of the epoch before."""
    return ScoredEpochInput(
        **structs.asdict(begun),
        voters=[
            VoterInput(
                one.operator, one.power, paid.weight // one.power, standings[one.operator].score
            )
            for one, paid in zip(judged.members, begun.weights, strict=True)
        ],
        jailed=[name for name, one in standings.items() if one.jailed_until > begun.epoch + 1],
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
