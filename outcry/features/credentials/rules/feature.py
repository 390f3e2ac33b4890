"""Claims: operators admit issuers, a holder shows a credential, and validators check the proof.

    credentials.act(ActionContext(account, ShowCredential(claim, cid, fee_max), source, position))
    credentials.on_report(place, ShowingReport(1, "valid"))
    credentials.check(account, ClaimRequirement(18, ["DE"], []))

A proof is too large and too slow for a block, so the state has only its CID. Claims and showings
expire by comparison with the block's time, which takes no work in any block.
"""

from functools import partial
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.reports import ValidatorReport
from outcry.exchange.types.resolutions import MotionRefused
from outcry.features.credentials.rules.showings import Showing
from outcry.features.credentials.types.actions import (
    AdmitIssuer,
    Claim,
    Issuer,
    RemoveIssuer,
    ShowCredential,
)
from outcry.features.credentials.types.errors import (
    ClaimMissing,
    ShowingRefused,
    ShowingsFull,
    UnknownIssuer,
)
from outcry.features.credentials.types.events import (
    CredentialShown,
    IssuerAdmitted,
    IssuerRemoved,
    ShowingChecked,
)
from outcry.features.credentials.types.reports import ShowingReport
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.pricing.rules import Pricing
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form

ISSUERS_ITEMS_MAX: Final = 64  # one more: refused with E196
SHOWINGS_ITEMS_MAX: Final = 256  # that wait; one more: refused with E326
SHOWING_MS_MAX: Final = 3_600_000  # then it expires
CLAIMS_PER_OWNER_ITEMS_MAX: Final = 4  # one more replaces the first to end


class CredentialsRecord(Record):
    """The stored `Credentials`. `removed_ms` is by issuer; `shown` counts all showings."""

    removed_ms: list[tuple[Unsigned, Unsigned]]
    issuers: list[tuple[Unsigned, Issuer]]
    votes: list[tuple[Bytes20, AdmitIssuer | RemoveIssuer]]
    shown: Unsigned
    showings: list[Showing]
    claims: list[tuple[Bytes20, list[Claim]]]


class Credentials(StakedFeature):
    """The feature for claims. It has `issuers` by number, and the newest `showings` by owner."""

    actions = (AdmitIssuer, RemoveIssuer, ShowCredential)
    reports = (ShowingReport,)
    needs = ("resolutions", "epochs")
    form = Form("credentials", 1, CredentialsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._resolutions = context.the(Resolutions)
        self._shown = 0
        self._removed_ms: dict[int, int] = {}
        self.issuers: dict[int, Issuer] = {}
        self.showings: dict[bytes, Showing] = {}
        self._undecided: dict[int, Showing] = {}
        self._claims: dict[bytes, list[Claim]] = {}

    def claims(self, account: Account, time_ms: int) -> list[Claim]:
        """The claims of an account's owner that had not ended at a time.

        Ended ones stay in the state, because nodes check old chat messages against them.
        """
        claims = self._claims.get(account.owner.address, ())
        return [claim for claim in claims if time_ms < self._end_ms(claim)]

    def _end_ms(self, claim: Claim) -> int:
        return min(claim.until_ms, self._removed_ms.get(claim.issuer, NEVER))

    def check(self, account: Account, required: ClaimRequirement) -> None:
        """Check that one claim of an account's owner shows all of this. Errors: `ClaimMissing`."""
        if not any(claim.meets(required) for claim in self.claims(account, self.context.time_ms)):
            raise ClaimMissing(f"this requires {required.text()}; {ClaimMissing.advice}")

    def check_issuer(self, number: int) -> None:
        """Check that an issuer is admitted. Errors: `UnknownIssuer`."""
        if number not in self.issuers:
            raise UnknownIssuer(f"no issuer has the number {number}; {UnknownIssuer.advice}")

    def waiting(self) -> dict[int, Showing]:
        """The showings that validators have to check, by number."""
        return {number: one for number, one in self._undecided.items() if self.is_waiting(one)}

    def is_waiting(self, showing: Showing) -> bool:
        """Whether a showing can still become a claim."""
        is_open = showing.state == "waiting" and self.context.time_ms <= showing.until_ms
        return is_open and showing.claim.issuer in self.issuers

    def act(self, request: ActionContext) -> None:
        """Take a showing, or count a vote. Errors: `NoVote`; see `_show` and `_check_motion`."""
        action = request.action
        if isinstance(action, ShowCredential):
            self._show(request, action)
        else:
            assert isinstance(action, AdmitIssuer | RemoveIssuer)
            carry_out = partial(self._carry_out, request)
            self._resolutions.vote(request, action, self._check_motion, carry_out)

    def _check_motion(self, motion: AdmitIssuer | RemoveIssuer) -> None:
        """Check that a motion could be carried out. Errors: `UnknownIssuer`, `MotionRefused`."""
        if isinstance(motion, RemoveIssuer):
            self.check_issuer(motion.issuer)
            return
        if len(self.issuers) >= ISSUERS_ITEMS_MAX:
            raise MotionRefused(f"{ISSUERS_ITEMS_MAX} issuers are admitted; remove one first")
        for number, other in self.issuers.items():
            if other.key == motion.issuer.key or other.name.lower() == motion.issuer.name.lower():
                raise MotionRefused(f"issuer {number} has this name or key; remove it first")

    def _carry_out(self, request: ActionContext, motion: AdmitIssuer | RemoveIssuer) -> None:
        emit, vote = self.context.engine.emit, (request.source, request.account.address)
        if isinstance(motion, RemoveIssuer):
            del self.issuers[motion.issuer]
            self._removed_ms[motion.issuer] = self.context.time_ms
            emit(IssuerRemoved(*vote, motion.issuer))
        else:
            number = len(self.issuers) + len(self._removed_ms) + 1
            self.issuers[number] = motion.issuer
            emit(IssuerAdmitted(*vote, number))

    def _show(self, request: ActionContext, action: ShowCredential) -> None:
        """Let a showing wait for validators, in place of the owner's last one.

        From: an envelope of any account with the scopes TRANSFER and CHAT.
        Checks: issuer, jurisdiction, day, room among those that wait, the fee.
        Effects: those of `Pricing.charge`, `CredentialShown`.
        Errors: `UnknownIssuer`, `ShowingRefused`, `ShowingsFull`, those of `Pricing.charge`.
        """
        context, owner = self.context, request.account.owner.address
        self._check_claim(action.claim)
        others = {number: one for number, one in self.waiting().items() if one.owner != owner}
        context.engine.meter.look(2 * len(others))
        if len(others) >= SHOWINGS_ITEMS_MAX:
            raise ShowingsFull(f"{len(others)} showings wait; {ShowingsFull.advice}")
        pricing = context.the(Pricing)
        pricing.charge(request, {"showing": pricing.table.showing}, action.fee_max)
        self._undecided = others
        self._shown += 1
        until_ms = context.time_ms + SHOWING_MS_MAX
        self._store(Showing(self._shown, owner, action.claim, action.proof, until_ms, []))
        context.engine.emit(CredentialShown(request.source, request.account.address, self._shown))

    def _check_claim(self, claim: Claim) -> None:
        """Check what needs no proof. Errors: `UnknownIssuer`, `ShowingRefused`."""
        self.check_issuer(claim.issuer)
        issuer, today = self.issuers[claim.issuer], self.context.time_ms // DAY_MS
        if claim.country is not None and claim.country not in issuer.jurisdictions:
            raise ShowingRefused(
                f"{issuer.name} is not admitted for {claim.country}; {UnknownIssuer.advice}"
            )
        if claim.day not in (today - 1, today):
            raise ShowingRefused(f"the proof is for {claim.first_date}; make one for today")

    def _store(self, showing: Showing) -> None:
        self.showings[showing.owner] = showing
        if self.is_waiting(showing):
            self._undecided[showing.number] = showing
        else:
            self._undecided.pop(showing.number, None)

    def on_report(self, validator: int, report: ValidatorReport) -> None:
        """Count a validator's report on a showing. Effects: `ShowingChecked` if it is new."""
        if not isinstance(report, ShowingReport):
            return
        inbox, showing = self.context.the(Inbox), self._undecided.get(report.showing)
        operator = inbox.holders[validator] if validator < len(inbox.holders) else b""
        if showing is None or not operator or not self.is_waiting(showing):
            return
        if (operator, report.verdict) in showing.reports:
            return
        powers = inbox.powers_by_operator()
        showing = showing.after(operator, report.verdict, powers)
        self._store(showing)
        if showing.state == "accepted":
            self._grant(showing.owner, showing.claim)
        fields = showing.number, operator, report.verdict, showing.state
        self.context.engine.emit(ShowingChecked(NO_SOURCE, showing.owner, *fields))

    def _grant(self, owner: bytes, claim: Claim) -> None:
        """Add a claim, in place of one that shows the same."""
        shown = claim.issuer, claim.age, claim.country
        claims = sorted(self._claims.get(owner, ()), key=self._end_ms)
        others = [one for one in claims if (one.issuer, one.age, one.country) != shown]
        self._claims[owner] = [*others, claim][-CLAIMS_PER_OWNER_ITEMS_MAX:]

    def record(self) -> CredentialsRecord:
        return CredentialsRecord(
            list(self._removed_ms.items()),
            list(self.issuers.items()),
            [*self._resolutions.votes_for(AdmitIssuer), *self._resolutions.votes_for(RemoveIssuer)],
            self._shown,
            list(self.showings.values()),
            list(self._claims.items()),
        )

    def restore(self, record: CredentialsRecord) -> None:
        self._removed_ms, self._shown = dict(record.removed_ms), record.shown
        self.issuers, self._claims = dict(record.issuers), dict(record.claims)
        self._resolutions.restore_votes(record.votes)
        for showing in record.showings:
            self._store(showing)
