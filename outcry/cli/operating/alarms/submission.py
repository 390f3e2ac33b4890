"""Sends collected votes to the guard, in as few transactions as possible."""

from collections import defaultdict
from collections.abc import Mapping
from typing import Any, Final

from outcry.cli.operating.alarms.files import SignedVote
from outcry.primitives.evm.guard import VOTES_ITEMS_MAX, VoteKind
from outcry.settlement import Chain, TransactionReverted
from outcry.settlement.access.votes import Motion, Vote, read_votes
from outcry.settlement.faults import VoteFileInvalid

PART_ITEMS_MAX: Final = VOTES_ITEMS_MAX  # further votes go into the next transaction


async def submit(chain: Chain, signed: Mapping[str, SignedVote]) -> dict[str, Any]:
    """Send the votes that still count. A bad one is refused under its name, and stops no other.

    Errors: `ChainFault`; a second run leaves out what was counted.
    """
    motions: dict[Motion, dict[int, Vote]] = defaultdict(dict)
    refused, sent = {}, []
    for name, one in signed.items():
        try:
            motion, votes = await _checked(chain, one)
            motions[motion] |= {vote.place: vote for vote in votes}
        except (VoteFileInvalid, TransactionReverted) as fault:
            refused[name] = fault.sentence.partition(";")[0]
    for motion in sorted(motions):
        sent += await _send_in_parts(chain, motion, list(motions[motion].values()))
    return {"sent": sent, "refused": refused, "disputed": await chain.disputed()}


async def _checked(chain: Chain, signed: SignedVote) -> tuple[Motion, list[Vote]]:
    guard = (await chain.guard()).address
    if (signed.chain_id, signed.to) != (chain.deployment.chain_id, guard):
        raise VoteFileInvalid("it is for another vault")
    motion, votes = read_votes(signed.data)
    await chain.gas_of(motion.calldata(votes), guard)
    return motion, votes


async def _send_in_parts(chain: Chain, motion: Motion, votes: list[Vote]) -> list[str]:
    sent, kind, number = [], motion.kind, motion.number
    while votes:
        state = await chain.guard_state()
        is_reached = kind is VoteKind.ALARM and await state.is_extended(number)
        votes = [one for one in votes if not await state.has_voted(kind, number, one.place)]
        if is_reached or not votes or not await state.is_open(number):
            break
        part, votes = votes[:PART_ITEMS_MAX], votes[PART_ITEMS_MAX:]
        receipt = await chain.send(motion.calldata(part), state.guard.address)
        sent.append("0x" + receipt.tx.hex())
    return sent
