"""What the exchange does about private notes: it knows their hashes, and what they hold together.

    notes.act(Asked(account, Shield(token, units, address, box), source, position))
    notes.act(Asked(carrier, spend, source, position))
    notes.check(spend, carrier.address, height)      # what a carrier asks before it sends one

`hidden` falls only by public amounts, and never below 0: so a forged proof takes no money from
accounts. All that is cheap is checked before a proof, and a wrong proof costs its carrier a bond.
The network's fee goes where the fees of trades go.

The log grows no faster than the chain takes it. A rollup block is committed only behind all its
entries, so a flood of them would keep the next one out until anybody may stop the vault.

A proof may speak of any root that the tree has had: one that comes through the vault's inbox can be
a day old. That lets nobody spend twice, because nullifiers are never forgotten either.

The state root binds the log, the tree's root, `hidden` and the keys. Nullifiers, former roots and
limits follow from the log and from the blocks.
"""

from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import islice

from outcry.exchange.envelope import Admitted, Refused
from outcry.exchange.feature import Feature
from outcry.exchange.floor import Floor
from outcry.exchange.money.fees import Fees
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.void_bonds import VoidBonds
from outcry.exchange.notes.forecast import spends_in
from outcry.exchange.notes.limits import Day, Rate, exempt
from outcry.exchange.notes.log import Log, LogRecord
from outcry.exchange.notes.proofs import Check
from outcry.exchange.orders.asked import Asked
from outcry.exchange.types.events import Carried, Shielded, Unshielded
from outcry.exchange.types.faults import (
    ActionFault,
    CarrierBondMissing,
    DayLimitReached,
    NotAScalar,
    NoteSpent,
    PoolBusy,
    PoolClosed,
    PoolFeeWrong,
    PoolShort,
    ProofWrong,
    RootUnknown,
    SpendExpired,
    StateCorrupt,
    TermsRefused,
    TreeFull,
    UnknownRecipient,
    UnknownToken,
)
from outcry.exchange.types.genesis import ExchangeGenesis, PoolTerms
from outcry.exchange.types.notes import PoolCounters, Shield, Spend
from outcry.exchange.views import PoolView
from outcry.primitives.annex import Annex
from outcry.primitives.bn254.field import is_scalar
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.faults import RemoteFault
from outcry.primitives.notes.claims import vault_keys_hash
from outcry.primitives.notes.entries import (
    KEPT_LEAVES_MAX,
    NO_NOTES,
    NO_RECIPIENT,
    Shielding,
    Spending,
)
from outcry.primitives.sections import Form, Unreadable

UNPUBLISHED_WANTED_ITEMS = 500  # with so many entries in no rollup block, the next one is due
BACKLOG_ITEMS_MAX = 20_000  # entries that the vault may lack, some 500 parts; one more is E130


class NotesRecord(Record):
    """Rollup blocks have the first `published` entries of the log, and the last one has `annex`.
    `unsettled` are those that the vault lacked then: the number of each, and its count of entries.

    Proofs and shieldings have used up their rates to the block times `proofs_ms` and
    `shieldings_ms`.
    """

    terms: PoolTerms | None
    log: LogRecord
    roots: list[Bytes32]
    day: Day
    proofs_ms: int
    shieldings_ms: int
    wrong_proofs: Unsigned
    published: Unsigned
    unsettled: list[tuple[Unsigned, Unsigned]]
    annex: Annex | None


class Notes(Feature):
    """The pool, which is open once it has `terms`. `annex` is that of the last rollup block."""

    actions = (Shield, Spend)
    form = Form("notes", 1, NotesRecord)

    def __init__(self, floor: Floor) -> None:
        super().__init__(floor)
        tokens = len(floor.supply)
        self.terms: PoolTerms | None = None
        self.annex: Annex | None = None
        self._keys_digest = b""
        self._log = Log(tokens)
        self._roots = dict.fromkeys([self._log.root])  # a set that keeps their order
        self._day = Day(0, [0] * tokens, [0] * tokens)
        self._proofs, self._shieldings = Rate(), Rate()
        self._foreseen = Rate()
        self._wrong_proofs = 0
        self._published = 0
        self._unsettled: list[tuple[int, int]] = []
        self._counted = [0] * tokens  # `hidden` when conservation was last checked
        self._adopt(floor.genesis.pool)
        floor.the(Rollups).attach(self)

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return genesis.pays_notes

    @property
    def entries(self) -> list[bytes]:
        """The whole log, which only grows: `primitives.notes.entries`."""
        return self._log.entries

    def view(self) -> PoolView:
        """What is public of the pool after the last block."""
        log = self._log
        return PoolView(
            self.terms,
            len(log.entries),
            log.running,
            log.leaves,
            log.root,
            tuple(log.hidden),
            tuple(map(self._may_leave, range(len(log.hidden)))),
            self._published,
            self._wrong_proofs,
        )

    # ---- terms --------------------------------------------------------------------------------

    def check_terms(self, terms: PoolTerms) -> None:
        """Whether the pool could be opened on these. Errors: `TermsRefused`."""
        if self.terms is not None:
            raise TermsRefused("the pool is open, and its terms never change; leave it as it is")
        genesis = self.floor.genesis
        if flaw := terms.contradiction(len(genesis.tokens), genesis.chain_id):
            raise TermsRefused(f"the pool {flaw}; {TermsRefused.advice}")

    def open(self, terms: PoolTerms) -> None:
        """Take notes from now on. Errors: `TermsRefused`; then nothing changed."""
        self.check_terms(terms)
        self._adopt(terms)
        self._day = self._day.next(self.floor.time_ms, self._log.hidden, terms.day_units)

    def _adopt(self, terms: PoolTerms | None) -> None:
        self.terms = terms
        self._keys_digest = b"" if terms is None else terms.keys.digest()

    def _open_terms(self) -> PoolTerms:
        """Errors: `PoolClosed`."""
        if self.terms is None:
            raise PoolClosed(f"the pool of private notes is not open yet; {PoolClosed.advice}")
        return self.terms

    def _network_fee(self, token: int) -> int:
        """In units. Errors: `PoolClosed`, `UnknownToken`."""
        fees = self._open_terms().fee_units
        if token >= len(fees):
            raise UnknownToken(f"there is no token {token}; tokens are 0..{len(fees) - 1}")
        return fees[token]

    # ---- a block ------------------------------------------------------------------------------

    def begin_block(self) -> None:
        """Let a new day have its limit."""
        time_ms = self.floor.time_ms
        if self.terms is not None and self._day.is_over(time_ms):
            self._day = self._day.next(time_ms, self._log.hidden, self.terms.day_units)

    def act(self, asked: Asked) -> None:
        """Errors: those of `_shield` and `_spend`."""
        if isinstance(asked.action, Shield):
            self._shield(asked, asked.action)
        elif isinstance(asked.action, Spend):
            self._spend(asked, asked.action)

    def end_block(self) -> None:
        """Let the tree have the block's leaves: from the next one on they can be spent."""
        self._log.grow()
        self._roots[self._log.root] = None

    def _shield(self, asked: Asked, shield: Shield) -> None:
        """Turn free units into a note, whose origin is the account.

        From: an envelope of the account with the scopes TRANSFER and WITHDRAW.
        Checks: the pool is open; the units and the network's fee are free; there is room.
        Effects: `Shielded`; an entry, and a leaf.
        Errors: `PoolClosed`, `UnknownToken`, `NotAScalar`, `InsufficientFunds`, `TreeFull`,
            `PoolBusy`; then nothing changed.
        """
        floor, account, token, units = self.floor, asked.account, shield.token, shield.units
        fee = self._network_fee(token)
        _check_scalars(shield.address)
        floor.money.check_free(account, token, units + fee, "shielding with its fee")
        self._check_room(1)
        self._check_rate(self._shieldings)
        self._shieldings.use(floor.time_ms)
        floor.money.take(account, token, units + fee)
        floor.the(Fees).collect(token, fee)
        shielded = account.address, token, units
        entry = self._log.append(Shielding(floor.time_ms, *shielded, shield.address, shield.box))
        floor.engine.emit(Shielded(asked.source, asked.position, *shielded, fee, entry))

    def _spend(self, asked: Asked, spend: Spend) -> None:
        """Replace notes by others as a proof says, and pay what it makes public.

        From: an envelope of the carrier with scope TRANSFER; the owner of the notes is nobody here.
        Checks: those of `check`, then the proof.
        Effects: `Carried`, and `Unshielded` if there is a recipient, who gets an account if need
            be; an entry, with its nullifiers and leaves.
        Errors: those of `check`, and then nothing changed; `ProofWrong`, behind `Forfeited`.
        """
        floor, carrier = self.floor, asked.account
        self.check(spend, carrier.address, floor.height)
        self._proofs.use(floor.time_ms)
        key = self._open_terms().keys.transaction
        if not self._proof_check(spend, carrier.address).holds(key, floor.verdicts):
            self._wrong_proofs += 1
            floor.the(VoidBonds).charge(carrier, asked.source, asked.position, "proof")
            raise ProofWrong(f"the proof does not hold; {ProofWrong.advice}")
        public = floor.time_ms, spend.token, spend.out, spend.fee, spend.recipient
        made = spend.blank, spend.told, spend.box, carrier.address
        entry = self._log.append(Spending(*public, spend.nullifiers, spend.leaves, *made))
        self._pay_out(asked, spend, entry)

    def _pay_out(self, asked: Asked, spend: Spend, entry: int) -> None:
        """Divide what a spend has made public between network, carrier and recipient."""
        floor, carrier, token = self.floor, asked.account, spend.token
        place, network_fee = (asked.source, asked.position), self._network_fee(token)
        self._day = self._day.after(token, self._log.hidden[token], exempt(spend.fee, network_fee))
        floor.the(Fees).collect(token, network_fee)
        earned, rest = spend.fee - network_fee, spend.out - spend.fee
        floor.money.give(carrier, token, earned)
        floor.engine.emit(Carried(*place, carrier.address, token, earned, entry))
        if rest:
            floor.money.give(floor.accounts.open(spend.recipient), token, rest)
            floor.engine.emit(Unshielded(*place, spend.recipient, token, rest, entry))

    # ---- checks -------------------------------------------------------------------------------

    def check(self, spend: Spend, carrier: bytes, height: int) -> None:
        """Whether a block at `height` would now take a spend, if its proof holds; changes nothing.

        Day and rate are judged by the time of the last block.
        Errors: `PoolClosed`, `UnknownToken`, `NotAScalar`, `SpendExpired`, `PoolFeeWrong`,
            `UnknownRecipient`, `NoteSpent`, `RootUnknown`, `PoolShort`, `DayLimitReached`,
            `TreeFull`, `CarrierBondMissing`, `PoolBusy`; in this order.
        """
        self._check_spend(spend, height)
        self._check_bond(carrier)
        self._check_rate(self._proofs)

    def _check_spend(self, spend: Spend, height: int) -> None:
        """All that does not depend on who brings it, and when."""
        network_fee = self._network_fee(spend.token)
        _check_scalars(spend.root, *spend.nullifiers, *spend.leaves, spend.blank, spend.told)
        if spend.last_valid < height:
            raise SpendExpired(
                f"the proof held up to height {spend.last_valid}, and the network is at {height}; "
                f"{SpendExpired.advice}"
            )
        if not network_fee <= spend.fee <= spend.out:
            raise PoolFeeWrong(
                f"a fee of {spend.fee} units must cover the network's {network_fee}, and be a part "
                f"of the {spend.out} that become public; {PoolFeeWrong.advice}"
            )
        self._check_recipient(spend)
        self._check_unused(spend.nullifiers)
        if spend.root not in self._roots:
            raise RootUnknown(f"the proof is for an unknown tree; {RootUnknown.advice}")
        self._check_leaving(spend, network_fee)
        self._check_room(0 if spend.box == NO_NOTES else len(spend.leaves))

    def _check_recipient(self, spend: Spend) -> None:
        """Errors: `UnknownRecipient`."""
        recipient = spend.recipient
        if (recipient == NO_RECIPIENT) != (spend.out == spend.fee):
            raise UnknownRecipient(
                "a private payment names a recipient exactly if more than its fee becomes public; "
                "name one, or make only the fee public"
            )
        if recipient == NO_RECIPIENT:
            return
        if recipient == self.floor.vault or not self.floor.accounts.can_open(recipient):
            raise UnknownRecipient(
                f"0x{recipient.hex()} can have no account; withdraw to an address that has one"
            )

    def _check_unused(self, nullifiers: tuple[bytes, ...]) -> None:
        """Errors: `NoteSpent`."""
        used = self._log.nullifiers
        if len(set(nullifiers)) < len(nullifiers) or any(item in used for item in nullifiers):
            raise NoteSpent(f"a note of the payment is spent; {NoteSpent.advice}")

    def _check_leaving(self, spend: Spend, network_fee: int) -> None:
        """Errors: `PoolShort`, `DayLimitReached`."""
        token, may_leave = spend.token, self._may_leave(spend.token)
        if spend.out > self._log.hidden[token]:
            raise PoolShort(
                f"the pool holds {self._log.hidden[token]} units of token {token}, and the proof "
                f"takes out {spend.out}; {PoolShort.advice}"
            )
        leaving = spend.out - exempt(spend.fee, network_fee)
        if leaving > may_leave:
            raise DayLimitReached(
                f"{may_leave} more units of token {token} may leave the pool today, and this takes "
                f"{leaving} beside the usual fees; {DayLimitReached.advice}"
            )

    def _may_leave(self, token: int) -> int:
        """Today, in units, beside the usual fees."""
        return self._log.hidden[token] - self._day.staying[token]

    def _check_room(self, leaves: int) -> None:
        """Errors: `TreeFull`."""
        if self._log.leaves + leaves > KEPT_LEAVES_MAX:
            raise TreeFull(f"the tree of notes is full; {TreeFull.advice}")

    def _check_bond(self, carrier: bytes) -> None:
        """Errors: `CarrierBondMissing`."""
        account = self.floor.accounts.get(carrier)
        if account is None or not self.floor.the(VoidBonds).has_bond(account):
            raise CarrierBondMissing(
                f"account 0x{carrier.hex()} could not pay for a wrong proof; "
                f"{CarrierBondMissing.advice}"
            )

    def _check_rate(self, rate: Rate) -> None:
        """Errors: `PoolBusy`."""
        if not rate.room(self.floor.time_ms):
            raise PoolBusy(f"the pool has all the work that it takes at once; {PoolBusy.advice}")
        if self._unpublished + sum(count for _, count in self._lacking()) >= BACKLOG_ITEMS_MAX:
            raise PoolBusy("the vault lacks too much of the pool's log; wait for a rollup block")

    # ---- proofs -------------------------------------------------------------------------------

    def claims(self, transactions: Iterable[Admitted | Refused], time_ms: int) -> list[Check]:
        """The proofs that the next block, of this time, is likely to ask about; ask once a block.

        None is of notes that an earlier one spends, and they are no more than the block has room
        for. They keep a rate of their own, which is no part of the state: whoever has proofs
        checked that the block then refuses for nothing cannot do so in every block.
        """
        room = min(self._proofs.room(time_ms), self._foreseen.room(time_ms))
        checks = list(islice(self._claims(transactions), room))
        for _ in checks:
            self._foreseen.use(time_ms)
        return checks

    def _claims(self, transactions: Iterable[Admitted | Refused]) -> Iterator[Check]:
        taken: set[bytes] = set()
        for carrier, spend in spends_in(transactions, self.floor):
            try:
                self._check_spend(spend, self.floor.height + 1)
                self._check_bond(carrier)
            except ActionFault:
                continue
            if taken.isdisjoint(spend.nullifiers):
                taken.update(spend.nullifiers)
                yield self._proof_check(spend, carrier)

    def _proof_check(self, spend: Spend, carrier: bytes) -> Check:
        key = self._open_terms().keys.transaction
        return Check.of(key, spend.proof, spend.claim(self.floor.network, carrier))

    # ---- rollup blocks ------------------------------------------------------------------------

    @property
    def _unpublished(self) -> int:
        return len(self._log.entries) - self._published

    def _lacking(self) -> list[tuple[int, int]]:
        """The rollup blocks with entries that the vault does not have yet."""
        settled = self.floor.the(Inbox).settled
        return [(number, count) for number, count in self._unsettled if number > settled]

    def wants_rollup(self) -> bool:
        """Whether so much is unpublished that the next rollup block is due."""
        return self._unpublished >= UNPUBLISHED_WANTED_ITEMS

    def publish(self) -> list[bytes]:
        """Bring the `annex` up to date for a rollup block; the entries that it adds."""
        log, fresh = self._log, self._log.entries[self._published :]
        if fresh:
            keys = vault_keys_hash(self._open_terms().keys)
            self.annex = Annex(log.root, log.hash_nullifiers(), keys, list(log.hidden))
            self._published = len(log.entries)
            self._unsettled = [*self._lacking(), (self.floor.the(Rollups).number, len(fresh))]
        return fresh

    # ---- what must hold, and what is kept -----------------------------------------------------

    def count_held(self, held: list[int]) -> None:
        for token, units in enumerate(self._log.hidden):
            if units < 0:
                raise StateCorrupt(f"the pool holds {units} units of token {token}")
            held[token] += units - self._counted[token]
            self._counted[token] = units

    def in_care(self) -> Counter[int]:
        return Counter(dict(enumerate(self._log.hidden)))

    def audit(self) -> None:
        """Errors: `StateCorrupt` if the entries give another pool, or too much has left today."""
        log = self._log
        again = Log.replayed(len(log.hidden), log.entries)
        kept, found = (
            (one.running, one.root, one.leaves, one.hidden, len(one.nullifiers))
            for one in (log, again)
        )
        if kept != found:
            raise StateCorrupt("the pool is not what the entries of its log give")
        if min(self.view().may_leave) < 0:
            raise StateCorrupt("more has left the pool today than its limit allows")

    def counters(self) -> tuple[PoolCounters, ...]:
        if self.terms is None:
            return ()
        log = self._log
        bound = len(log.entries), log.running, log.root, log.hidden, self._keys_digest
        return (PoolCounters(*bound, self.terms.fee_units),)

    def record(self) -> NotesRecord:
        return NotesRecord(
            self.terms,
            self._log.record(),
            list(self._roots),
            self._day,
            self._proofs.used_ms,
            self._shieldings.used_ms,
            self._wrong_proofs,
            self._published,
            self._unsettled,
            self.annex,
        )

    def restore(self, record: NotesRecord) -> None:
        try:
            self._log = Log.restored(len(self._counted), record.log)
        except RemoteFault as fault:
            raise Unreadable(f"an entry of the pool is damaged: {fault.sentence}") from None
        self._adopt(record.terms)
        self._roots, self._day = dict.fromkeys(record.roots), record.day
        self._proofs, self._shieldings = Rate(record.proofs_ms), Rate(record.shieldings_ms)
        self._wrong_proofs = record.wrong_proofs
        self._published, self.annex = record.published, record.annex
        self._unsettled = list(record.unsettled)
        self._counted = list(self._log.hidden)


def _check_scalars(*words: bytes) -> None:
    """Errors: `NotAScalar`; with the order added, a nullifier would be new and its proof hold."""
    if not all(map(is_scalar, words)):
        raise NotAScalar(f"a hash is too large for the field; {NotAScalar.advice}")
