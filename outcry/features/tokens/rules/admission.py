"""New tokens: anybody proposes one, validators try its contract, and operators admit it.

    tokens.act(ActionContext(account, ProposeToken("LINK", contract, 6), source, position))
    tokens.on_report(place, TrialReport(1, "sound", scale))
    tokens.act(ActionContext(operator, AdmitToken(1, "LINK", contract, 1_000), source, position))

A trial is not enough, because ids never come back, and no trial sees what a contract does later.
A proposal reserves neither its symbol nor its contract, so a wrong one keeps no right one out.
"""

from functools import partial
from typing import Final

from msgspec.structs import astuple, replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.system_accounts import burn_address
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.reports import ValidatorReport
from outcry.exchange.types.tokens import FIRST_FUND_ID, AdmittedToken, TrialReport
from outcry.exchange.work.meter import LOOKS_PER_UNIT
from outcry.features.tokens.rules.proposals import Outcome, Proposal
from outcry.features.tokens.rules.symbols import check_symbol, comparison_work
from outcry.features.tokens.types.actions import AdmitToken, ProposeToken, proposal_fee
from outcry.features.tokens.types.errors import TokenRefused, TrialNotPassed, UnknownProposal
from outcry.features.tokens.types.events import TokenAdmitted, TokenProposed, TokenTried
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form

PROPOSALS_ITEMS_MAX: Final = 64  # one more ends the oldest without a vote, refused ones first
PROPOSAL_DAYS_MAX: Final = 30  # then it ends, and a vote for it is refused with E692


class TokensRecord(Record):
    """The stored `Tokens`. The last rollup block has `named` so many of the `admitted`."""

    admitted: list[AdmittedToken]
    named: Unsigned
    proposed: Unsigned
    proposals: list[Proposal]
    votes: list[tuple[Bytes20, AdmitToken]]


class Tokens(StakedFeature):
    """The feature for tokens after genesis."""

    actions = (ProposeToken, AdmitToken)
    reports = (TrialReport,)
    needs = ("resolutions", "epochs")
    form = Form("tokens", 1, TokensRecord)
    defines_markets = True

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._resolutions = context.the(Resolutions)
        self._proposed = 0
        self._proposals: dict[int, Proposal] = {}

    def proposals(self) -> dict[int, Proposal]:
        """The open proposals by number, oldest first."""
        now_ms = self.context.time_ms
        return {number: one for number, one in self._proposals.items() if now_ms <= one.until_ms}

    def outcome(self, proposal: Proposal) -> Outcome:
        """What the reports of the present validators add up to."""
        return proposal.outcome(self.context.the(Inbox).powers_by_operator())

    def on_report(self, validator: int, report: ValidatorReport) -> None:
        """Replace a validator's report on an open proposal. Effects: `TokenTried` if it is new."""
        if not isinstance(report, TrialReport):
            return
        holders, proposal = self.context.the(Inbox).holders, self.proposals().get(report.proposal)
        operator = holders[validator] if validator < len(holders) else b""
        if proposal is None or not operator or (operator, report) in proposal.reports:
            return
        reports = {who: old for who, old in proposal.reports if who in holders} | {operator: report}
        self._proposals[proposal.number] = replace(proposal, reports=list(reports.items()))
        fields = proposal.number, operator, report.verdict, report.scale, report.reason
        self.context.engine.emit(TokenTried(NO_SOURCE, proposal.proposer, *fields))

    def act(self, request: ActionContext) -> None:
        """Take a proposal, or count a vote. Errors: see `_propose` and `_check_motion`."""
        action = request.action
        if isinstance(action, ProposeToken):
            self._propose(request, action)
        else:
            assert isinstance(action, AdmitToken)
            admit = partial(self._admit, request.source)
            self._resolutions.vote(request, action, self._check_motion, admit)

    def _propose(self, request: ActionContext, terms: ProposeToken) -> None:
        """Open a proposal.

        From: an envelope of any account with the scopes TRANSFER and WITHDRAW.
        Checks: the network could take the token; the fee is free.
        Effects: `Transferred` for the burnt fee, `TokenProposed`.
        Errors: `TokenRefused`, `SymbolTaken`, `InsufficientFunds`; then nothing changed.
        """
        context, proposer = self.context, request.account.address
        self._check_terms(terms)
        self._burn_fee(request)
        self._make_room()
        self._proposed = number = self._proposed + 1
        until_ms = context.time_ms + PROPOSAL_DAYS_MAX * DAY_MS
        self._proposals[number] = Proposal(number, proposer, terms, until_ms, [])
        context.engine.emit(TokenProposed(request.source, proposer, number, *astuple(terms)))

    def _burn_fee(self, request: ActionContext) -> None:
        """Burn the fee for a token proposal.

        Errors: `TokenRefused`, `InsufficientFunds`.
        """
        context, staking = self.context, self.context.genesis.staking
        assert staking is not None, "see `is_in`"
        fee, address = proposal_fee(staking), burn_address(context.network)
        context.money.check_free(request.account, staking.token, fee, "the fee of a proposal")
        if not context.accounts.can_open(address):
            raise TokenRefused("no account is left for burnt fees; move to a new network first")
        burnt = context.accounts.open(address)
        context.the(Transfers).move(request.account, burnt, staking.token, fee, request.source)

    def _make_room(self) -> None:
        """Forget the proposals that have ended, and one more if the list is still full."""
        self._proposals = self.proposals()
        if len(self._proposals) >= PROPOSALS_ITEMS_MAX:
            self.context.engine.meter.add(
                len(self._proposals) * len(self.context.the(Inbox).holders) // 2
            )
            voted = {vote.proposal for _, vote in self._resolutions.votes_for(AdmitToken)}
            weakest = min(
                self._proposals.values(),
                key=lambda one: (one.number in voted, self.outcome(one).state != "refused"),
            )
            del self._proposals[weakest.number]

    @property
    def _next_id(self) -> int:
        return len(self.context.tokens) + 1  # lenders' shares have one of the ids

    def _check_terms(self, terms: ProposeToken) -> None:
        """Check that the network could admit a token with these terms.

        Errors: `TokenRefused`, `SymbolTaken`.
        """
        context = self.context
        if context.genesis.vault_version <= 1:
            raise TokenRefused(
                "this network's vault does not accept new tokens; move to a new one first"
            )
        if self._next_id >= FIRST_FUND_ID:
            raise TokenRefused("all ids for tokens are used; trade the tokens that there are")
        if not any(terms.contract) or terms.contract == context.vault:
            raise TokenRefused("this address is not a token; give that of an ERC-20 contract")
        context.engine.meter.add(comparison_work(terms.symbol, len(context.tokens)))
        for other in context.later_tokens.values():
            if other.contract == terms.contract:
                raise TokenRefused(f"this is the contract of {other.token.symbol}; use that token")
        check_symbol(terms.symbol, (token.symbol for token in context.tokens.values()))

    def _check_motion(self, motion: AdmitToken) -> None:
        """Check that a motion refers to an open proposal whose token has passed its trial.

        Errors: `UnknownProposal`, `TokenRefused`, `SymbolTaken`, `TrialNotPassed`.
        """
        proposal, named = self.proposals().get(motion.proposal), (motion.symbol, motion.contract)
        if proposal is None or (proposal.terms.symbol, proposal.terms.contract) != named:
            raise UnknownProposal(
                f"no open proposal has the number {motion.proposal}, the symbol {motion.symbol} "
                f"and this contract; {UnknownProposal.advice}"
            )
        self._check_terms(proposal.terms)
        outcome = self.outcome(proposal)
        if outcome.state != "passed":
            raise TrialNotPassed.because(motion.symbol, outcome.reason)
        if motion.contract in self.context.contracts:
            # Voters can lie about the trial, and a second id would have an allowance of its own.
            raise TokenRefused("this is the contract of a token of the genesis; use that token")

    def _admit(self, source: bytes, motion: AdmitToken) -> None:
        """Effects: `TokenAdmitted`; a rollup block is due, which names the token to the vault."""
        proposal, number = self._proposals.pop(motion.proposal), self._next_id
        token = Token(motion.symbol, proposal.terms.decimals, 0, motion.payout_fee_units)
        scale = self.outcome(proposal).scale
        # The protocol counts a look at each account, for which the last voter is not to pay.
        self.context.engine.meter.add_prepaid(len(self.context.accounts) // LOOKS_PER_UNIT)
        self.context.add_token(
            AdmittedToken(number, token, motion.contract, scale, motion.size_units)
        )
        fields = proposal.proposer, proposal.number, motion.symbol, number
        self.context.engine.emit(TokenAdmitted(source, *fields))

    def record(self) -> TokensRecord:
        return TokensRecord(
            list(self.context.later_tokens.values()),
            len(self.context.the(Rollups).named),
            self._proposed,
            list(self._proposals.values()),
            self._resolutions.votes_for(AdmitToken),
        )

    def restore(self, record: TokensRecord) -> None:
        for admitted in record.admitted:
            self.context.add_token(admitted)
        self.context.the(Rollups).name_tokens(record.named)
        self._proposed = record.proposed
        self._proposals = {proposal.number: proposal for proposal in record.proposals}
        self._resolutions.restore_votes(record.votes)
