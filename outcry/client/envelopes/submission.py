"""Signing envelopes and getting them executed at most once.

A refusal is only a node's word: it may have passed the envelope on all the same. So where another
signature helps, such as after a height has passed, it has the same nonce. If a node says that the
nonce is used, nothing more is signed, and the nodes are asked which envelope has used it.
"""

from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from copy import copy
from functools import cache
from typing import TYPE_CHECKING

import trio

from outcry.answers.accounts import KeyView
from outcry.client import faults
from outcry.client.envelopes.delivery import Delivery
from outcry.client.envelopes.delivery import Submission as Submission
from outcry.client.envelopes.intents import Intent, SentLately, read_envelope
from outcry.client.envelopes.joining import CANCELS
from outcry.client.envelopes.nonces import Nonces
from outcry.client.envelopes.proofs import Proofs
from outcry.client.envelopes.refusals import order_of
from outcry.client.envelopes.sealing import Seals
from outcry.client.envelopes.versions import require_live_rules
from outcry.client.genesis import check_receivers
from outcry.client.logs import get_logger
from outcry.client.transport.http import BUSY, NO_ALLOWANCE, Nodes
from outcry.client.views import AccountView, EnvelopeView, Status
from outcry.client.wallet import Wallet
from outcry.exchange.admission import are_exits, check_actions, check_kinds
from outcry.exchange.envelope import envelope_id, seal_envelope, sign_envelope
from outcry.exchange.types.actions import Action, Fence, Place, Reduce, Replace
from outcry.exchange.types.faults import MalformedEnvelope
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.parts.types import TypesPart
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.sealing import Group, Sealer
from outcry.primitives.secp256k1 import checksum_address

if TYPE_CHECKING:
    from outcry.client.transport.pipeline import Pipeline

log = get_logger(__name__)

LIFETIME_BLOCKS = 1_000  # how far ahead an envelope's last valid height lies by default
SIGN_ATTEMPTS_MAX = 4  # signatures for one call, after refusals that another may cure
HEIGHT_AGE_S_MAX = 2.0  # an older height is asked for again
STATUS_AGE_S_MAX = 30.0  # for so long the receipts of a stream tell the height instead
COUNT_AGE_S_MAX = 30.0  # an older nonce count is fetched again
SHARED_COUNT_AGE_S_MAX = 2.0  # likewise if a program with another counter may use the key

EXECUTED = frozenset({"executed", "committed", "final"})  # an envelope's states after its turn

NONCE_USED = "E104"
NO_BOND = "E237"
ONLY_UNSEALED = NO_ALLOWANCE | {NO_BOND}  # refusals after which an exit can still be sent open

_EXPIRED, _NOT_FOUND = "E103", 404
_BAD_SEAL = "E020"
_REJECTED = "rejected"
_FENCED = f"a node says {NONCE_USED}: a fence has overtaken it"
_NONCE_TAKEN = f"a node says {NONCE_USED}: its nonce is used, perhaps by another program"


class Submitter:
    """Sends one wallet's envelopes, for one account."""

    def __init__(
        self,
        nodes: Nodes,
        wallet: Wallet,
        genesis: NetworkGenesis,
        seals: Seals | None,
        proofs: Proofs,
        bond_witnesses: Callable[[bytes], Awaitable[set[str]]],
    ) -> None:
        """With `seals` nobody reads an order before its place is fixed, where a network can.

        `bond_witnesses` finds the nodes that see an account's bond for a seal outside its balances.
        """
        self._nodes = nodes
        self._seals = seals
        self._proofs = proofs
        self._sealer = Sealer()
        self._bond_witnesses = bond_witnesses
        self._wallet, self._key = wallet, wallet.trading
        self.is_perpetual: Callable[[int], bool] = lambda _: False  # of a market's number
        self.last_valid: Callable[[Sequence[Action], int], int] = lambda _, wanted: wanted
        self.check_terms: Callable[[Sequence[Action]], Awaitable[None]] | None = None
        self._account = wallet.account
        self.holder = wallet.account  # who lists the key, and counts its nonces
        self._genesis = genesis
        self._network = genesis.network_id()
        self._learning, self._proving = trio.Lock(), trio.Lock()
        self._height = 0
        self._height_at = float("-inf")
        self.time_ms = 0  # of the last status
        self._status_at = float("-inf")
        self.nonces = self._nonces()
        self._counted_at = float("-inf")
        self.lately = SentLately()
        self.listed: KeyView | None = None  # the key, as its account had it when asked last
        self.pipeline: Pipeline | None = None  # of a trader that joins orders
        self.delivery = Delivery(nodes, self._network)
        self.signed_again = 0

    @property
    def public(self) -> bytes:
        """The trading key that signs."""
        return self._key.public

    def acting_for(
        self, account: bytes, holder: bytes, key: SigningKey | None = None
    ) -> "Submitter":
        """A sender of envelopes for `account`, with the same key or `key`, which `holder` lists.

        If key and holder are the same, the nonces are counted together, as the exchange does.
        """
        other = copy(self)
        other._account, other.holder, other._key = account, holder, key or self._key
        other._sealer = Sealer()
        other.delivery = Delivery(self._nodes, self._network)
        other.signed_again = 0
        if (holder, other.public) != (self.holder, self.public):
            other.nonces, other._learning = other._nonces(), trio.Lock()
            other._counted_at, other.listed = float("-inf"), None
        return other

    def _nonces(self) -> Nonces:
        return Nonces(
            self._wallet, f"{self._network.hex()}/{self.holder.hex()}-{self.public.hex()}"
        )

    async def submit(self, intent: Intent) -> Submission:
        """Sign an envelope for an intent, with its nonce if it has one, and have it accepted.

        An account that has not as much free as a seal may cost still has to get out of its orders:
        what places none, or only closes a position, is sent open then, but not on the word of one
        node where there are others. So are the cancellations and exits of an overdrawn owner.
        Errors: `MalformedEnvelope`, `RefusedByNode`, `NodeUnreachable`, `OutcomeUnknown`,
            `ReceiptInvalid`, `NetworkOutdated`.
        """
        actions, attempt, seals, curable = intent.actions, 0, self._seals, {_EXPIRED, _BAD_SEAL}
        refusing: set[str] = set()  # the nodes that would take it only without a seal
        if not any(map(self.needs_seal, actions)):
            curable |= ONLY_UNSEALED if are_exits(actions) else {NO_BOND}
        while True:
            attempt += 1
            wire, last_valid, group = await self._sign_for(intent, seals)
            if group is None:
                curable -= NO_ALLOWANCE
            try:
                sent = await self.deliver(wire, last_valid, BUSY - curable)
                return Submission(sent.id, sent.last_valid, sent.receipt, len(actions))
            except faults.RefusedByNode as fault:
                fault.envelope = intent.current
                is_taken = fault.code == NONCE_USED
                if (is_taken or len(intent.wires) > 1) and (found := await self.find(intent)):
                    return found
                if fault.code == _BAD_SEAL and seals is not None and group is not None:
                    seals.forget(group)
                if is_taken:
                    await self._leave_nonce(intent)
                elif fault.code not in curable or attempt >= SIGN_ATTEMPTS_MAX:
                    raise
                if fault.code in ONLY_UNSEALED:
                    refusing.add(fault.endpoint)
                    if len(refusing) > 1 or await self._is_confirmed(fault):
                        seals = None
                    else:
                        self._nodes.demote(fault.endpoint)
                if intent.nonce is not None and self.nonces.is_fenced(intent.nonce):
                    raise
                log.info("signing_again", code=fault.code, nonce=intent.nonce)
                self.signed_again += 1
                self._height_at = float("-inf")

    async def find(self, intent: Intent) -> Submission | None:
        """The envelope of an intent that any node shows as executed, or else as under way."""
        identity, found = await self.status_of(intent)
        if found is None:
            return None
        intent.current = identity
        last_valid = read_envelope(intent.wires[identity]).last_valid
        return Submission(identity, last_valid, None, len(intent.actions))

    async def status_of(self, intent: Intent) -> tuple[bytes, EnvelopeView | None]:
        """The id of the envelope that `find` gives, and its status; None if there is none."""
        best: tuple[bytes, EnvelopeView | None] = intent.current, None
        for identity in list(intent.wires):
            for view in await self.delivery.views(identity):
                if view.state in EXECUTED:
                    return identity, view
                if view.state != _REJECTED:
                    best = identity, view
        return best

    async def _leave_nonce(self, intent: Intent) -> None:
        """Let an intent that only cancels take a new nonce, because a node calls its own used.

        Errors: `OutcomeUnknown` for any other intent, and if a fence has overtaken this one.
        """
        with suppress(faults.ClientFault):
            self.nonces.collided(await self._counted())
        only_cancels = CANCELS.issuperset(map(type, intent.actions))
        is_worn = len(intent.wires) >= SIGN_ATTEMPTS_MAX
        if intent.nonce is not None and self.nonces.is_fenced(intent.nonce):
            raise faults.OutcomeUnknown(intent.current, _FENCED)
        if intent.nonce is None or is_worn or not only_cancels:
            raise faults.OutcomeUnknown(intent.current, _NONCE_TAKEN)
        intent.nonce = None

    def needs_seal(self, action: Action) -> bool:
        """Whether it places an order that exits no position, or its feature asks for a seal."""
        order = order_of(action)
        is_closing = isinstance(order, Reduce) and self.is_perpetual(order.market)
        if isinstance(order or action, Place | Replace):
            return not is_closing
        return any(
            isinstance(action, kinds) and not closes(action) for kinds, closes in _always_sealed()
        )

    async def sign(self, actions: Sequence[Action], lifetime_blocks: int) -> bytes:
        """An envelope's wire bytes with the next nonce, not sent."""
        wire, *_ = await self._sign_for(Intent(self, tuple(actions), lifetime_blocks), self._seals)
        await trio.lowlevel.checkpoint()  # a caller may sign thousands in a row
        return wire

    async def _sign_for(
        self, intent: Intent, seals: Seals | None
    ) -> tuple[bytes, int, Group | None]:
        """Sign and note an envelope. Returns it, its last valid height and its seal's group."""
        await require_live_rules(self._nodes)
        if self.check_terms is not None:
            await self.check_terms(intent.actions)
        if intent.nonce is None:
            intent.nonce = await self._nonce(intent.actions)
        height = await self._proofs.believed_height(await self.height(), self.holder)
        last_valid = self.last_valid(intent.actions, height + intent.lifetime_blocks)
        group = await self._group(intent.actions, seals)
        try:
            wire = self._sign(intent.nonce, last_valid, intent.actions, group)
        except MalformedEnvelope as fault:  # it promises that nothing was sent
            if not intent.wires:
                raise
            raise faults.OutcomeUnknown(intent.current, fault.told()[0]) from fault
        if intent.on_signed is not None:
            intent.on_signed(wire)
        self.lately.note(intent, envelope_id(wire, self._network), wire)
        return wire, last_valid, group

    async def spread(self, identity: bytes) -> None:
        """Give all nodes an envelope that was sent here: the one that took it may hang since, or
        have started again without it."""
        intent = self.lately.find(identity)
        if intent is not None:
            body = {"envelope": "0x" + intent.wires[identity].hex()}
            await self._nodes.post_each("/v1/envelopes", body)

    async def sign_again(self, intent: Intent, refused: bytes) -> None:
        """Replace an envelope whose nonce, as a node says, was used when its turn came.

        Errors: `OutcomeUnknown` unless the intent only cancels; those of `submit`.
        """
        async with intent.signing_again:
            if intent.current == refused:  # else another task has replaced it
                await self._leave_nonce(intent)
                log.info("signing_again", code=NONCE_USED)
                self.signed_again += 1
                await self.submit(intent)

    async def _nonce(self, actions: Sequence[Action]) -> int:
        """The next nonce, taken before anything else is asked: a later fence is to be above it."""
        nonces = self.nonces
        age_s_max = SHARED_COUNT_AGE_S_MAX if nonces.is_shared else COUNT_AGE_S_MAX
        if nonces.is_brief or trio.current_time() - self._counted_at > age_s_max:
            await self._learn()
        return await (nonces.fence() if Fence in map(type, actions) else nonces.take())

    async def deliver(
        self, wire: bytes, last_valid: int, waits_for: frozenset[str] = BUSY
    ) -> Submission:
        """Send one envelope or authorization until a node answers for it; errors as `submit`."""
        identity = envelope_id(wire, self._network)
        try:
            found = await self.pipeline.submit(wire, identity) if self.pipeline else None
        except faults.Unanswered:
            return await self.delivery.post(wire, identity, last_valid, BUSY, repeated=True)
        if found is None:
            return await self.delivery.post(wire, identity, last_valid, waits_for, repeated=False)
        receipt = self.delivery.take_receipt(found, identity, self._nodes.endpoints[0])
        if trio.current_time() - self._status_at < STATUS_AGE_S_MAX:
            self._height, self._height_at = receipt.height, trio.current_time()
        return Submission(identity, last_valid, receipt)

    async def height(self) -> int:
        """The network's height, at most `HEIGHT_AGE_S_MAX` old."""
        if trio.current_time() - self._height_at > HEIGHT_AGE_S_MAX:
            async with self._learning:
                if trio.current_time() - self._height_at > HEIGHT_AGE_S_MAX:
                    status = await self._nodes.get("/v1/status", Status)
                    self._height, self._height_at = status.height, trio.current_time()
                    self._status_at, self.time_ms = self._height_at, status.time_ms
        return self._height

    async def _group(self, actions: Sequence[Action], seals: Seals | None) -> Group | None:
        """To whom these are sealed; None for what travels open. Errors: those of `Seals.group`."""
        # The proofs of slow actions are checked before they get a place.
        if seals is None or any(action.is_slow or not action.fits_seal for action in actions):
            return None
        await trio.lowlevel.checkpoint_if_cancelled()
        return seals.current() or await seals.group()

    def _sign(
        self, nonce: int, last_valid: int, actions: Sequence[Action], group: Group | None
    ) -> bytes:
        """Validate the actions and sign them as an envelope.

        Errors: `MalformedEnvelope`, `PaidToNobody`, before anything is signed.
        """
        given = list(actions)
        check_actions(given)
        check_kinds([type(action) for action in given])
        check_receivers(self._genesis, given)
        signer = self._key, self._network, self._account, nonce, last_valid
        if group is None:
            return sign_envelope(*signer, given)
        return seal_envelope(*signer, given, group, self._sealer)

    async def prove_count(self) -> None:
        """Make sure, once, that later nonces lie above those which a signed state shows as used.

        Errors: those of `Proofs.existing`.
        """
        async with self._proving:
            if self.nonces.proven is not None:
                return
            try:
                key = (await self._proofs.owner_of(self.holder)).key(self.public)
            except faults.AccountUnproven:
                await self._nodes.get(_path(self.holder), AccountView)  # it may not exist
                raise
            self.nonces.proven = 0 if key is None else key.next_nonce

    async def _learn(self) -> None:
        requested_at = trio.current_time()
        async with self._learning:
            if self._counted_at < requested_at:
                try:
                    self.nonces.learn(await self._counted())
                except faults.ClientFault:
                    if self._counted_at == float("-inf"):  # else an old count has to do
                        raise
                self._counted_at = trio.current_time()

    async def _counted(self) -> int:
        """The exchange's next nonce of our key; 0 for a key or account that it does not know."""
        try:
            account = await self._nodes.get(_path(self.holder), AccountView)
        except faults.RefusedByNode as fault:
            if fault.status != _NOT_FOUND:
                raise
            return 0
        self.listed = account.key(self._key.public)
        return 0 if self.listed is None else self.listed.next_nonce

    async def _is_confirmed(self, refusal: faults.RefusedByNode) -> bool:
        """Whether one node's refusal of a sealed envelope is reason enough to send it open."""
        if refusal.code == NO_BOND:
            return await self._is_bondless(refusal.endpoint)
        others = await self._nodes.get_each("/v1/status", Status)
        # Without an endpoint, all nodes were asked in turn.
        return not refusal.endpoint or others.keys() <= {refusal.endpoint}

    async def _is_bondless(self, refusing: str) -> bool:
        """Whether the account has no bond for a seal (see `exchange.money.void_bonds`), as the node
        says that is `refusing` one: another node has to see it so, too, unless none answers."""
        bonds = [token.void_bond_units for token in self._genesis.exchange.tokens]
        if not any(bonds):
            return False
        views = await self._nodes.get_each(_path(self._account), AccountView)
        views.pop(refusing, None)
        witnesses = await self._bond_witnesses(self._account)

        def lacks(endpoint: str) -> bool:
            free = {item.token: item.free for item in views[endpoint].balances}
            return endpoint not in witnesses and all(
                free.get(token, 0) < bond for token, bond in enumerate(bonds) if bond
            )

        return not views or any(map(lacks, views))


@cache
def _always_sealed() -> list[tuple[tuple[type[Action], ...], Callable[[Action], bool]]]:
    """Each feature's actions that need a seal, and its test for those that close a position."""
    parts = TypesPart.declared().values()
    return [(tuple(part.always_sealed()), part.closes_position) for part in parts]


def _path(account: bytes) -> str:
    return f"/v1/accounts/{checksum_address(account)}"
