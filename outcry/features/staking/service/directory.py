"""A node's responses about validators: the sets, who joins and leaves, and what each did.

    validators = node.service(Validators)
    await validators.listing()                    # the set in force, the next one, all others
    await validators.score("v2", epoch=7)         # each missed duty and its cost
    validators.proofs()                           # contradictions in committed blocks

Everything follows from blocks that this node executed. Amounts are units of the stake token,
scores parts of 10**9, powers parts of the total.
"""

from collections.abc import Iterator, Mapping
from typing import Final

import trio

from outcry.answers.node import OwnView
from outcry.consensus import Member, Slot, ValidatorSet
from outcry.consensus.participation import Standing, first_standing, keepers
from outcry.consensus.participation.takeover import Takeover, cheapest_third
from outcry.exchange import RegistrationView
from outcry.exchange.types.faults import NoStaking
from outcry.exchange.types.network import FIRST_EPOCH, NodeRecord, decode_node_record
from outcry.features.staking.rules.elections import Elections
from outcry.features.staking.rules.registry import Registrant
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.service.electorate import Electorate, unbonding_view
from outcry.features.staking.service.scores import Scores, ScoresStatistics
from outcry.features.staking.types import responses
from outcry.node.api.faults import NoSuchValidator
from outcry.node.execution.marks import stored_position
from outcry.node.execution.recording import set_mark
from outcry.node.node import Node
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from outcry.node.validators.participation import Participation, Proof
from outcry.primitives import codec
from outcry.primitives.hashing import digest
from outcry.primitives.validator_set import SET_CERTIFICATE_BYTES_MAX, SetCertificate

OTHERS_ITEMS_MAX: Final = 256  # a listing only counts further registrations
OPERATOR_CHARS = 42  # 0x and 20 bytes: a text like this names an operator, any other a name
_FREE_SOON: Final = "was in no set: its stake is free when the next epoch begins"
_SCORES_SHOWN: Final = Shown(frozenset({"looks", "blocks", "refused"}))


class Validators(Service):
    """The service for queries about validators; without `participation` it refuses them all."""

    def __init__(self, node: Node) -> None:
        super().__init__(node)
        self._genesis = node.genesis
        self._exchange = node.exchange
        self._time_ms = node.time_ms
        self._known = node.participation
        self._index = node.index
        self._network = node.network
        self._scores: Scores | None = None
        if node.participation is not None:
            self._scores = Scores(
                node.participation, node.index, node.network, height=lambda: node.exchange.height
            )
        self._began: tuple[int, int] = (0, 0)  # height above which an epoch begins, time there
        self._certified: tuple[int, SetCertificate | None] = (FIRST_EPOCH, None)  # served last
        self._own = b""  # the operator of this node's validator, once it was looked for
        self._electorate: Electorate | None = None
        self._third: tuple[int, Takeover] | None = None  # with the epoch of its ballots
        self._estimating = trio.Lock()

    async def listing(self) -> responses.ListingView:
        """Everybody. Errors: `NoStaking`."""
        known, epoch = self._participation(), -1
        while epoch != known.epoch:  # that an epoch ends meanwhile is rare, but it happens
            epoch = known.epoch
            began_ms = await self._began_ms(known)
        # From here on nothing waits: all of it is of one block.
        staking = self._genesis.exchange.staking
        assert staking is not None  # `_participation`
        others, omitted = self._others(known)
        return responses.ListingView(
            epoch=known.epoch,
            height=self._exchange.height,
            time_ms=self._time_ms(),
            began_ms=began_ms,
            ends_ms=began_ms + self._participation().epoch_ms,
            stake_token=self._genesis.exchange.tokens[staking.token].symbol,
            stake_wanted=self._stake_wanted(),
            power_total=sum(known.in_force.powers()),
            in_force=[self._view(item.operator) for item in known.in_force.members],
            following=self._following(),
            others=[self._view(item.operator) for item in others],
            omitted=omitted,
        )

    def _others(self, known: Participation) -> tuple[list[Registrant], int]:
        """The registrations outside the set that a listing shows, and how many it omits."""
        held = {member.operator for member in known.in_force.members}
        registry = self._staking().registry
        others = [item for item in registry.all() if item.operator not in held]
        if len(others) <= OTHERS_ITEMS_MAX:
            return others, 0
        following, signers = self._computed(), self._node.rollups.awaited()
        entering = {member.operator for member in following.members} if following else set()
        others.sort(key=lambda item: not (item.operator in entering or item.node.anchor in signers))
        shown = sorted(others[:OTHERS_ITEMS_MAX], key=lambda item: item.number)
        return shown, len(others) - len(shown)

    def electorate(self) -> Electorate:
        """The stakes and ballots after the newest block. Errors: `NoStaking`."""
        known, context = self._participation(), self._exchange.context
        if self._electorate is None or self._electorate.height != context.height:
            self._electorate = Electorate(context, known.in_force, self._status)
        return self._electorate

    def _stake_wanted(self) -> int:
        """The smallest stake that registers a validator; in a full registry it has to outbid."""
        staking = self._staking()
        smallest = staking.registry.next_displaced(staking.epoch)
        least = 0 if smallest is None else smallest.account.bonded + smallest.delegated
        return max(staking.stake_min, least + 1)

    async def cheapest_third(self) -> Takeover:
        """The stake that an outsider needs for a third of the power. Errors: `NoStaking`.

        The estimate takes a whole count, so a thread makes it once in an epoch.
        """
        known = self._participation()
        elections = self._exchange.context.the(Elections)
        async with self._estimating:
            if self._third is None or self._third[0] != known.epoch:
                poll = elections.poll([member.operator for member in known.in_force.members])
                epoch, given = known.epoch, (poll.ballots, poll.candidates, set(poll.sitting))
                third = await trio.to_thread.run_sync(
                    cheapest_third, known.rules, *given, poll.seats
                )
                self._third = epoch, third
            return self._third[1]

    async def sealing(self, epoch: int | None = None) -> responses.SealingView:
        """The validators to seal to in `epoch`, by default the current one. Errors: `NoStaking`."""
        known = self._participation()
        began_ms = await self._began_ms(known)
        since = known.decides_since(known.epoch if epoch is None else min(epoch, known.epoch))
        if self._certified[0] != since:
            self._certified = since, await trio.to_thread.run_sync(self._certificate, since)
        certificate = self._certified[1]
        return responses.SealingView(
            epoch=FIRST_EPOCH if certificate is None else certificate.following().epoch,
            left_ms=max(0, began_ms + self._participation().epoch_ms - self._time_ms()),
            certificate="" if certificate is None else "0x" + codec.encode(certificate).hex(),
        )

    async def ends_ms(self) -> int:
        """The block time at which the running epoch ends. Errors: `NoStaking`."""
        return await self._began_ms(self._participation()) + self._participation().epoch_ms

    def keepers(self, key: bytes, decliners: set[bytes]) -> list[str]:
        """The names of those who keep the file whose lease has this key. Errors: `NoStaking`."""
        members = self._participation().in_force.members
        found = keepers(key, members, self._genesis.exchange.storage.copies, decliners)
        return [decode_node_record(item.node).name for item in found]

    def validator(self, who: str) -> responses.ValidatorView:
        """One of them, by name or operator. Errors: `NoStaking`, `NoSuchValidator`."""
        return self._view(self._find(who))

    def registrant(self, who: str) -> Registrant:
        """A registration, by name or operator. Errors: `NoStaking`, `NoSuchValidator`."""
        operator = self._find(who)
        found = self._staking().registry.get(operator)
        if found is None:
            raise NoSuchValidator(who)
        return found

    def own(self, evm: bytes) -> OwnView | None:
        """How the validator stands that has this EVM key, which a rotation normally keeps.

        None where nobody stakes.
        """
        staking, known = self._exchange.staking, self._known
        if staking is None or known is None:
            return None
        found = staking.registry.get(self._own)
        if found is None or found.node.evm != evm:
            found = next((item for item in staking.registry.all() if item.node.evm == evm), None)
        if found is None:
            return OwnView("unregistered")
        self._own = found.operator
        shown, electorate = self._view(found.operator), self.electorate()
        standing = known.standings.get(found.operator) or first_standing(found.operator)
        return OwnView(
            status=shown.status,
            reason=shown.reason,
            jailed_until=shown.jailed_until,
            asked=found.jailed and found.unjail,
            stake=shown.stake,
            short=standing.below,
            score=shown.score,
            needed=not shown.is_outside,
            backs_voter=electorate.backs_voter(found.operator),
            stands=electorate.stands(found.operator),
            quality=electorate.quality(found.operator),
        )

    async def score(self, who: str, epoch: int | None = None) -> responses.ScoreView:
        """What one of them did in an epoch.

        Errors: `NoStaking`, `NoSuchValidator`, and those of `Scores.score`.
        """
        operator = self._find(who)
        assert self._scores is not None  # `_find`
        full_share = self.electorate().full_share(operator)
        return await self._scores.score(operator, epoch, full_share)

    def proofs(self) -> list[responses.ContradictionView]:
        """Contradictions that committed blocks prove, the newest first. Errors: `NoStaking`."""
        return [self._proof(item) for item in reversed(self._participation().proofs)]

    def statistics(self) -> ScoresStatistics:
        """What answering has cost since start."""
        return ScoresStatistics(0, 0, 0, 0) if self._scores is None else self._scores.statistics()

    def metrics(self) -> Iterator[Metric]:
        return from_statistics("outcry_api_scores", self.statistics(), _SCORES_SHOWN)

    # ---- who is who ---------------------------------------------------------------------------

    def _participation(self) -> Participation:
        """Return the record of the validators' participation.

        Errors: `NoStaking`.
        """
        if self._known is None:
            raise NoStaking
        return self._known

    def _staking(self) -> Staking:
        return self._exchange.context.the(Staking)

    def _find(self, who: str) -> bytes:
        """The operator that `who` means. Errors: `NoStaking`, `NoSuchValidator`."""
        members = self._participation().in_force.members
        registry, address = self._staking().registry, _operator(who)
        found = registry.get(address) if len(who) == OPERATOR_CHARS else registry.named(who)
        if found is not None:
            return found.operator
        for member in members:  # its registration may have ended, or have another name by now
            if who.lower() == "0x" + member.operator.hex() or who == _record(member).name:
                return member.operator
        raise NoSuchValidator(who)

    # ---- views --------------------------------------------------------------------------------

    def _status(self, operator: bytes) -> responses.State:
        known, following = self._participation(), self._computed()
        registered, standing = self._staking().registry.get(operator), known.standings.get(operator)
        is_member = known.in_force.member(operator) is not None
        if registered is not None and registered.release_epoch is not None:
            return "unbonding"
        if registered is None or registered.leaving:
            return "leaving"
        if not is_member and following is not None and following.member(operator) is not None:
            return "entering"
        if registered.jailed or (standing is not None and standing.jailed_until):
            return "jailed"
        return "voting" if is_member else "candidate"

    def _view(self, operator: bytes) -> responses.ValidatorView:
        """A member of the set in force, or a registration, or both."""
        known, electorate = self._participation(), self.electorate()
        registered = self._staking().registration(operator)
        member = known.in_force.member(operator)
        following = self._computed()
        later = None if following is None else following.member(operator)
        standing = known.standings.get(operator) or first_standing(operator)
        keys, keys_next = _keys(member, registered)
        name = registered.name if registered else _record(member).name
        power_next = None if following is None else (later.power if later else 0)
        reasons: Mapping[bytes, str] = known.election.reasons if known.election else {}
        verdict = reasons.get(operator, "")
        awaits_admission = not (member or later) and self._exchange.awaits_admission(operator)
        if awaits_admission:
            verdict = f"waits until operators admit it: outcry vote validator 0x{operator.hex()}"
        reason = _reason(registered, later or member, standing, verdict)
        awaits_release = standing.jailed_until and registered and not registered.leaving
        if registered and not (member or later or awaits_release):
            reason = _attester_reason(self._staking().registry.known(operator), electorate, verdict)
        release_ms = registered.release_ms if registered else 0
        return responses.ValidatorView(
            operator="0x" + operator.hex(),
            name=name,
            status=self._status(operator),
            reason=reason,
            place=member.place if member else None,
            since=member.since if member else None,
            power=member.power if member else 0,
            power_next=power_next,
            stake=registered.stake if registered else 0,
            unbonding=[
                unbonding_view(self._exchange.context, units, epoch, release_ms)
                for units, epoch in (registered.unbonding if registered else ())
            ],
            score=standing.score if member else electorate.score(operator),
            jailed_until=standing.jailed_until,
            signs_rollups=self._node.rollups.is_awaited(bytes.fromhex(keys.anchor[2:])),
            keys=keys,
            keys_next=keys_next,
            awaits_admission=awaits_admission,
        )

    def _computed(self) -> ValidatorSet | None:
        """The set of the next epoch as execution computed it, once it has."""
        known = self._participation()
        if known.election is None or known.election.set.epoch != known.epoch + 1:
            return None
        return known.election.set

    def _following(self) -> responses.NextSetView | None:
        found = self._computed()
        if found is None:
            return None
        return responses.NextSetView(
            found.epoch,
            self._participation().decides_since(found.epoch) == found.epoch,
            [
                responses.NextMemberView(
                    "0x" + item.operator.hex(), _record(item).name, item.place, item.power
                )
                for item in found.members
            ],
        )

    def _proof(self, found: Proof) -> responses.ContradictionView:
        evidence, member = found.evidence, found.member
        wire = codec.encode(evidence)
        return responses.ContradictionView(
            id=proof_id(self._network, wire),
            kind=Slot(evidence.slot).name.lower(),
            epoch=evidence.epoch,
            number=evidence.number,
            signer=evidence.signer,
            height=found.height,
            operator="0x" + member.operator.hex(),
            name=_record(member).name,
            key="0x" + member.consensus.hex(),
            first=responses.SaidView(
                "0x" + evidence.first.content.hex(), "0x" + evidence.first.signature.hex()
            ),
            second=responses.SaidView(
                "0x" + evidence.second.content.hex(), "0x" + evidence.second.signature.hex()
            ),
            wire="0x" + wire.hex(),
        )

    # ---- what only blocks tell ----------------------------------------------------------------

    async def _began_ms(self, known: Participation) -> int:
        """The block time at which the running epoch began."""
        opening = known.opening(known.epoch)
        height = 0 if opening is None else opening.height
        if height == 0:
            return self._genesis.time_ms
        if self._began[0] != height:
            self._began = height, await trio.to_thread.run_sync(self._start_time_ms, height)
        return self._began[1]

    def _start_time_ms(self, height: int) -> int:
        """The time of an epoch's start block, which may be pruned, or older than this node."""
        if (row := self._index.block(height)) is not None:
            return row.time_ms
        position = stored_position(self._index)
        return self._exchange.time_ms if position is None else position.began_ms

    def _certificate(self, since: int) -> SetCertificate | None:
        """The agreement on the set that decides since then; None for that of the genesis.

        A node that joined lately knows of earlier ones only what it needed as proof: then it is
        the newest of those before.
        """
        wire = self._index.mark_between(set_mark(0), set_mark(since))
        if wire is None:
            return None
        return codec.decode(SetCertificate, wire, bytes_max=SET_CERTIFICATE_BYTES_MAX)


def proof_id(network: bytes, wire: bytes) -> str:
    """A short name for a proof."""
    return digest("outcry/proof-id/1", network, wire)[:8].hex()


def _operator(text: str) -> bytes:
    try:
        return bytes.fromhex(text.removeprefix("0x"))
    except ValueError:
        return b""


def _record(member: Member | None) -> NodeRecord:
    assert member is not None  # each one shown is a member or registered
    return decode_node_record(member.node)


def _reason(
    registered: RegistrationView | None, member: Member | None, standing: Standing, verdict: str
) -> str:
    """Why a validator is where it is: the newest election's `verdict`, or what comes next."""
    if registered and registered.unjail and standing.jailed_until and not registered.leaving:
        return f"asked for its release: granted from epoch {standing.jailed_until} on"
    if member is not None or registered is None:
        return verdict
    if registered.leaving and registered.last_epoch is None:
        return _FREE_SOON
    return verdict or "the next election decides"


def _attester_reason(registered: Registrant, electorate: Electorate, verdict: str) -> str:
    """Why a validator has no seat. Only the winners of a count get a `verdict`."""
    if registered.leaving:
        unbonds = registered.last_epoch is not None or electorate.overview.unbonding_ms
        return "leaving" if unbonds else _FREE_SOON
    if not electorate.stands(registered.operator):
        return "attests: its own ballot does not name it for a seat"
    return verdict or "attests until the ballots elect it"


def _keys(
    member: Member | None, registered: RegistrationView | None
) -> tuple[responses.KeysView, responses.KeysView | None]:
    """The keys that are in force, and those that replace them."""
    theirs = None if member is None else _keys_view(member.consensus, _record(member))
    if registered is None:
        assert theirs is not None  # see `_record`
        return theirs, None
    given = _keys_view(registered.consensus, registered.node)
    return (given, None) if theirs in (None, given) else (theirs or given, given)


def _keys_view(consensus: bytes, node: NodeRecord) -> responses.KeysView:
    return responses.KeysView(
        consensus="0x" + consensus.hex(),
        peer_id=node.peer_id,
        address=node.address,
        sealing="0x" + node.sealing.hex(),
        anchor="0x" + node.anchor.hex(),
        evm="0x" + node.evm.hex(),
    )
