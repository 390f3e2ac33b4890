"""A validator's trials of proposed tokens on its own EVM node, and its reports of them."""

import math
import re
from dataclasses import dataclass
from typing import Final

import structlog
import trio

from outcry.exchange.types.tokens import REASON_CHARS_MAX, SCALE_UNITS_MAX, TrialReport, Verdict
from outcry.features.tokens.rules.admission import Tokens
from outcry.features.tokens.rules.proposals import Proposal
from outcry.node.node import Node
from outcry.settlement import Chain
from outcry.settlement.deploying.trial import try_proposed
from outcry.settlement.faults import ChainFault, TokenUnfit, TokenUnsound

log = structlog.get_logger(__name__)

RETRY_S_MIN: Final = 60  # a contract is tried again after this pause, which doubles each time
RETRY_S_MAX: Final = 6 * 3_600  # it stops growing here


@dataclass(slots=True)
class _Trial:
    """The newest report on a proposal, and when to try again."""

    report: TrialReport | None = None
    pause_s: float = RETRY_S_MIN
    try_s: float = -math.inf


class Trials:
    """The trials of one validator."""

    def __init__(self, node: Node, chain: Chain) -> None:
        self._node, self._chain = node, chain
        self._trials: dict[int, _Trial] = {}

    async def step(self, place: int) -> None:
        """Try the proposals that are due, and report what the exchange does not know yet."""
        node, holders = self._node, self._node.exchange.inbox.holders
        tokens = node.exchange.context.get(Tokens)
        if tokens is None or place >= len(holders):
            return
        proposals = tokens.proposals()
        self._trials = {number: self._trials.get(number, _Trial()) for number in proposals}
        for number, trial in self._trials.items():
            if trio.current_time() >= trial.try_s:
                trial.report = await try_proposal(self._chain, proposals[number])
                trial.try_s = trio.current_time() + trial.pause_s
                trial.pause_s = min(2 * trial.pause_s, RETRY_S_MAX)
            is_known = (holders[place], trial.report) in proposals[number].reports
            if trial.report is not None and not is_known:
                node.reports.send(trial.report)


async def try_proposal(chain: Chain, proposal: Proposal) -> TrialReport:
    """Try a proposed contract. An endpoint's own words stay in the log: they may hold its key."""
    terms = proposal.terms

    def failed(verdict: Verdict, reason: str) -> TrialReport:
        printable = re.sub("[^ -~]", "?", reason)[:REASON_CHARS_MAX]
        return TrialReport(proposal.number, verdict, reason=printable)

    for token in chain.deployment.tokens:
        if token.address_bytes == terms.contract:
            return failed("unsound", f"this is the contract of {token.symbol}")
    given = terms.symbol, terms.contract, terms.decimals, proposal.proposer
    try:
        scale, untried = await chain.inspect_untrusted(lambda web3: try_proposed(web3, *given))
    except TokenUnsound as fault:
        return failed("unsound", fault.why)
    except TokenUnfit as fault:
        return failed("unsound", fault.sentence)
    except ChainFault as fault:
        log.warning("token_untried", proposal=proposal.number, reason=fault.sentence)
        return failed("untried", f"the validator's endpoint failed with {fault.code}")
    if scale > SCALE_UNITS_MAX:
        return failed("unsound", "the contract has too many decimals; propose it with more")
    if untried:
        log.warning("token_untried", proposal=proposal.number, reason=untried)
        return failed("untried", "no transfer could be tried; send some to the proposer's address")
    return TrialReport(proposal.number, "sound", scale)
