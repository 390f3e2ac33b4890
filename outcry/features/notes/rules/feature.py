"""The shielded pool as a feature: the exchange knows the notes' hashes, and their sums.

    notes.act(ActionContext(account, Shield(token, units, address, box), source, position))
    notes.act(ActionContext(relayer, spend, source, position))
    notes.check(spend, relayer.address, height)      # what a relayer asks before it sends one

`hidden` falls only by public amounts, and never below 0: so a forged proof takes no money from
accounts. All that is cheap is checked before a proof, and a wrong proof costs its relayer a bond.
The network's fee goes where the fees of trades go.

A proof may speak of any root that the tree has had: one that comes through the vault's inbox can be
a day old. That lets nobody spend twice, because nullifiers are never forgotten either.

The state root binds the log, the tree's root, `hidden` and the keys. Nullifiers, former roots and
limits follow from the log and from the blocks.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Final

from outcry.exchange.buffered_feature import BufferedFeature
from outcry.exchange.context import ExchangeContext
from outcry.exchange.envelope import Admitted, Refused
from outcry.exchange.governance.resolutions import PoolMotions
from outcry.exchange.money.daily_limits import Day
from outcry.exchange.money.fees import Fees
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.actions import Action
from outcry.exchange.types.faults import ActionFault, StateCorrupt, UnknownRecipient, UnknownToken
from outcry.exchange.types.genesis import ExchangeGenesis, PoolTerms
from outcry.exchange.views import PoolView
from outcry.features.notes.rules.limits import DAY_PARTS, Rate, exempt
from outcry.features.notes.rules.log import Log, LogRecord, LogSummary, Roots
from outcry.features.notes.rules.proofs import Check
from outcry.features.notes.rules.publishing import Publisher
from outcry.features.notes.rules.verifying import Case, Verifier
from outcry.features.notes.types.actions import PoolCounters, Shield, Spend
from outcry.features.notes.types.errors import (
    DayLimitReached,
    NotAScalar,
    NoteSpent,
    PoolClosed,
    PoolFeeWrong,
    PoolShort,
    RootUnknown,
    SpendExpired,
    TermsRefused,
    TreeFull,
)
from outcry.features.notes.types.events import Carried, Shielded, Unshielded
from outcry.primitives.bn254.field import SCALAR_BYTES, is_scalar
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.evm.pool_commitment import PoolCommitment
from outcry.primitives.faults import RemoteFault
from outcry.primitives.notes.entries import NO_NOTES, NO_RECIPIENT, USABLE_LEAVES_MAX, Shielding
from outcry.primitives.notes.word_index import Shape, WordIndex
from outcry.primitives.runtime.buffers import Buffer, BytesList, pieces
from outcry.primitives.sections import Form, Section, Unreadable, decode, encode

_ATTACHMENTS: Final = "notes.entries", "notes.ends", "notes.roots"


class NotesRecord(Record):
    """The stored state of `Notes`.

    Rollup blocks have the first `published` entries of the log, and the last one has `annex`.
    `unsettled` are those that the vault lacked then: the number of each, and its count of entries.

    Proofs and shieldings have used up their rates to the block times `proofs_ms` and
    `shieldings_ms`. The log's entries and the tree's roots are attachments.
    """

    terms: PoolTerms | None
    log: LogRecord
    day: Day
    proofs_ms: int
    shieldings_ms: int
    wrong_proofs: Unsigned
    published: Unsigned
    unsettled: list[tuple[Unsigned, Unsigned]]
    annex: PoolCommitment | None


class LocalNotesRecord(Record):
    """The state of `Notes` outside its buffers."""

    notes: NotesRecord
    log: LogSummary
    roots: Shape


def _without_lists(fields: list[Any]) -> list[Any]:
    """Drop the lists for entries and roots that format 1 has; the attachments hold both."""
    terms, (_entries, *tree), _roots, *rest = fields
    return [terms, tree, *rest]


def _read_first(sections: Mapping[str, Section]) -> NotesRecord:
    return decode(encode(_without_lists(decode(sections["notes"].data, list[Any]))), NotesRecord)


def _read_first_local(sections: Mapping[str, Section]) -> LocalNotesRecord:
    notes, *rest = decode(sections["notes.local"].data, list[Any])
    return decode(encode([_without_lists(notes), *rest]), LocalNotesRecord)


class Notes(PoolMotions, BufferedFeature):
    """The feature of the shielded pool, which is open once it has `terms`. `features.loans.rules`
    builds on its public face."""

    actions = (Shield, Spend)
    coupled = actions
    form = Form("notes", 2, NotesRecord, older={1: _read_first})
    local_form = Form("notes.local", 2, LocalNotesRecord, older={1: _read_first_local})

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        tokens = len(context.genesis.tokens)
        self.terms: PoolTerms | None = None
        self.log = Log(tokens, context.new_buffer)
        self.verifier = Verifier(context)
        self.publisher = Publisher(context, self.log)
        self._keys_digest = b""
        self._roots = Roots.of([self.log.root], context.new_buffer)
        self._day = Day(0, [0] * tokens, [0] * tokens)
        self._shieldings = Rate()
        self._counted = [0] * tokens  # `hidden` when conservation was last checked
        self._adopt(context.genesis.pool)
        self.verifier.learn(Spend, self._check_spend)
        context.the(Rollups).attach(self.publisher)

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return genesis.pays_notes

    @classmethod
    def refusal(cls) -> ActionFault:
        return PoolClosed("this network's vault cannot pay private notes; pay in public")

    @property
    def entries(self) -> BytesList:
        """The whole log, which only grows: `primitives.notes.entries`."""
        return self.log.entries

    def view(self) -> PoolView:
        """What is public of the pool after the last block."""
        log = self.log
        return PoolView(
            self.terms,
            len(log.entries),
            log.running,
            log.leaves,
            log.root,
            tuple(log.hidden),
            tuple(map(self._may_leave, range(len(log.hidden)))),
            self.publisher.published,
            self.verifier.wrong,
        )

    # ---- terms --------------------------------------------------------------------------------

    def check_terms(self, terms: PoolTerms) -> None:
        """Whether the pool could be opened on these. Errors: `TermsRefused`."""
        if self.terms is not None:
            raise TermsRefused("the pool is open, and its terms never change; leave it as it is")
        genesis = self.context.genesis
        if flaw := terms.contradiction(len(genesis.tokens), genesis.chain_id):
            raise TermsRefused(f"the pool {flaw}; {TermsRefused.advice}")

    def open(self, terms: PoolTerms) -> None:
        """Take notes from now on. Errors: `TermsRefused`; then nothing changed."""
        self.check_terms(terms)
        self._adopt(terms)
        self._day = self._day.next(self.context.time_ms, self._held(), terms.day_units, DAY_PARTS)

    def _adopt(self, terms: PoolTerms | None) -> None:
        self.terms = terms
        self._keys_digest = b"" if terms is None else terms.keys.digest()
        self.publisher.keys = None if terms is None else terms.keys

    def open_terms(self) -> PoolTerms:
        """Return the pool's terms, or raise `PoolClosed`."""
        if self.terms is None:
            raise PoolClosed(f"the pool of private notes is not open yet; {PoolClosed.advice}")
        return self.terms

    def network_fee(self, token: int) -> int:
        """In units. Errors: `PoolClosed`, `UnknownToken`."""
        fees = self.open_terms().fee_units
        if token >= len(fees):
            raise UnknownToken(f"notes cannot hold token {token}; use a token of the genesis")
        return fees[token]

    # ---- a block ------------------------------------------------------------------------------

    def begin_block(self) -> None:
        """Let a new day have its limit."""
        time_ms = self.context.time_ms
        if self.terms is not None and self._day.is_over(time_ms):
            self._day = self._day.next(time_ms, self._held(), self.terms.day_units, DAY_PARTS)

    def act(self, request: ActionContext) -> None:
        """Execute a `Shield` or a `Spend`. Errors: those of `_shield` and `_spend`."""
        if isinstance(request.action, Shield):
            self._shield(request, request.action)
        elif isinstance(request.action, Spend):
            self._spend(request, request.action)

    def end_block(self) -> None:
        """Let the tree have the block's leaves: from the next one on they can be spent."""
        self.log.grow()
        self._roots.add(self.log.root)

    def _shield(self, request: ActionContext, shield: Shield) -> None:
        """Turn free units into a note, whose origin is the account.

        From: an envelope of the account with the scopes TRANSFER and WITHDRAW.
        Checks: the pool is open; the units and the network's fee are free; there is room.
        Effects: `Shielded`; an entry, and a leaf.
        Errors: `PoolClosed`, `UnknownToken`, `NotAScalar`, `InsufficientFunds`, `TreeFull`,
            `PoolBusy`; then nothing changed.
        """
        context, account, token, units = self.context, request.account, shield.token, shield.units
        fee = self.network_fee(token)
        check_scalars(shield.address)
        context.money.check_free(account, token, units + fee, "shielding with its fee")
        self.check_room(1)
        self.verifier.check_rate(self._shieldings, 1)
        self.publisher.check_backlog()
        self._shieldings.use(context.time_ms)
        context.money.take(account, token, units + fee)
        context.the(Fees).collect(token, fee)
        shielded = account.address, token, units
        entry = self.log.append(Shielding(context.time_ms, *shielded, shield.address, shield.box))
        context.engine.emit(Shielded(request.source, request.position, *shielded, fee, entry))

    def _spend(self, request: ActionContext, spend: Spend) -> None:
        """Replace notes by others as a proof says, and pay what it makes public.

        From: an envelope of the relayer with scope TRANSFER; the owner of the notes is nobody here.
        Checks: those of `check`, then the proof.
        Effects: `Carried`, and `Unshielded` if there is a recipient, who gets an account if need
            be; an entry, with its nullifiers and leaves.
        Errors: those of `check`, and then nothing changed; `ProofWrong`, behind `Forfeited`.
        """
        context, relayer = self.context, request.account.address
        self.verifier.verify(request, self.check(spend, relayer, context.height))
        entry = self.log.append(spend.entry(context.time_ms, relayer))
        self.pay_fee(request, spend.token, spend.fee, entry)
        if rest := spend.out - spend.fee:
            context.money.give(context.accounts.open(spend.recipient), spend.token, rest)
            paid = spend.recipient, spend.token, rest
            context.engine.emit(Unshielded(request.source, request.position, *paid, entry))

    def pay_fee(
        self, request: ActionContext, token: int, fee: int, entry: int, surcharge: int = 0
    ) -> None:
        """Divide a fee that has left the pool between network and relayer. Effects: `Carried`.

        A `surcharge` is the network's. It counts for the daily limit, which a forger could else
        get around by raising it.
        """
        context, relayer, network_fee = self.context, request.account, self.network_fee(token)
        self._day = self._day.after(token, self._held()[token], exempt(fee, network_fee))
        context.the(Fees).collect(token, network_fee + surcharge)
        earned = fee - network_fee - surcharge
        context.money.give(relayer, token, earned)
        fields = relayer.address, token, earned, entry
        context.engine.emit(Carried(request.source, request.position, *fields))

    def note_trade(self, token: int, units: int) -> None:
        """Record that the lenders got units from accounts, or gave them if below 0."""
        self._day = self._day.traded(token, units, self._held()[token])

    # ---- checks -------------------------------------------------------------------------------

    def check(self, spend: Action, relayer: bytes, height: int) -> Case:
        """Whether a block at `height` would now take a spend, if its proof holds; changes nothing.

        Day and rate are judged by the time of the last block.
        Errors: `PoolClosed`, `UnknownToken`, `NotAScalar`, `SpendExpired`, `PoolFeeWrong`,
            `UnknownRecipient`, `NoteSpent`, `RootUnknown`, `PoolShort`, `DayLimitReached`,
            `TreeFull`, `CarrierBondMissing`, `PoolBusy`; in this order. For a spend with a loan
            operation, also those of `features.loans.rules`.
        """
        case = self.verifier.check(spend, relayer, height)
        self.publisher.check_backlog(case.spare_entries)
        return case

    def _check_spend(self, spend: Spend, relayer: bytes, height: int) -> Case:
        """All that does not depend on the relayer's means, and on the time."""
        network_fee = self.network_fee(spend.token)
        check_form(spend, height)
        if not network_fee <= spend.fee <= spend.out:
            raise PoolFeeWrong(
                f"a fee of {spend.fee} units of token {spend.token} must cover the network's "
                f"{network_fee} units of token {spend.token}, and be a part of the "
                f"{spend.out} units of token {spend.token} that become public"
            )
        self._check_recipient(spend)
        self.check_unspent(spend.root, spend.nullifiers)
        self.check_hidden(spend.token, spend.out)
        self.check_leaving(spend.token, spend.out, spend.fee)
        if spend.box != NO_NOTES:
            self.check_room(len(spend.leaves))
        return self.case_of(spend, relayer)

    def case_of(self, spend: Spend, relayer: bytes) -> Case:
        """What is left to check of a spend that has passed all else."""
        key, claim = self.open_terms().keys.transaction, spend.claim(self.context.network, relayer)
        return Case(spend.nullifiers, [Check.of(key, spend.proof, claim)], self.verifier.rate)

    def _check_recipient(self, spend: Spend) -> None:
        """Raise `UnknownRecipient` if a spend's recipient is missing, unexpected or unusable."""
        recipient = spend.recipient
        if (recipient == NO_RECIPIENT) != (spend.out == spend.fee):
            raise UnknownRecipient(
                "a private payment names a recipient exactly if more than its fee becomes public; "
                "name one, or make only the fee public"
            )
        if recipient == NO_RECIPIENT:
            return
        if recipient == self.context.vault or not self.context.accounts.can_open(recipient):
            raise UnknownRecipient(
                f"0x{recipient.hex()} can have no account; withdraw to an address that has one"
            )

    def check_unspent(self, root: bytes, nullifiers: Sequence[bytes]) -> None:
        """Raise `NoteSpent` for a used or repeated nullifier, `RootUnknown` for a wrong root."""
        used = self.log.nullifiers
        if len(set(nullifiers)) < len(nullifiers) or any(item in used for item in nullifiers):
            raise NoteSpent(f"a note or a position has already been used; {NoteSpent.advice}")
        if root not in self._roots:
            raise RootUnknown(f"the proof is for an unknown tree; {RootUnknown.advice}")

    def check_hidden(self, token: int, units: int) -> None:
        """Whether notes and positions can have lost this many units. Errors: `PoolShort`."""
        if units > self.log.hidden[token]:
            raise PoolShort(
                f"the pool holds {self.log.hidden[token]} units of token {token}, and the proof "
                f"takes out {units} units of token {token}; {PoolShort.advice}"
            )

    def check_leaving(self, token: int, units: int, fee: int) -> None:
        """Whether this many units, with this fee among them, may go to accounts today.

        Errors: `DayLimitReached`.
        """
        may_leave, leaving = self._may_leave(token), units - exempt(fee, self.network_fee(token))
        if leaving > may_leave:
            raise DayLimitReached(
                f"{may_leave} units of token {token} more may leave the pool today, and this takes "
                f"{leaving} units of token {token} beside the usual fees; {DayLimitReached.advice}"
            )

    def _may_leave(self, token: int) -> int:
        """Today, in units, beside the usual fees."""
        return self._held()[token] - self._day.staying[token]

    def _held(self) -> list[int]:
        """The daily limit counts what lenders own, too: else a forger would lend, and borrow."""
        return self.publisher.held()

    @property
    def leaves_max(self) -> int:
        """How many leaves the tree takes before only exits go on."""
        return USABLE_LEAVES_MAX

    def has_room(self, leaves: int) -> bool:
        """Whether the tree has room for this many more leaves."""
        return self.log.leaves + leaves <= self.leaves_max

    def check_room(self, leaves: int) -> None:
        """Raise `TreeFull` unless the tree has room for this many leaves."""
        if not self.has_room(leaves):
            raise TreeFull(f"the tree of notes is full; {TreeFull.advice}")

    def claims(self, transactions: Iterable[Admitted | Refused], time_ms: int) -> list[Check]:
        """See `Verifier.claims`."""
        return self.verifier.claims(transactions, time_ms)

    # ---- what must hold, and what is kept -----------------------------------------------------

    def count_held(self, held: list[int]) -> None:
        for token, units in enumerate(self.log.hidden):
            if units < 0:
                raise StateCorrupt(f"the pool holds {units} units of token {token}")
            held[token] += units - self._counted[token]
            self._counted[token] = units

    def custodied_units(self) -> Counter[int]:
        return Counter(dict(enumerate(self.log.hidden)))

    def audit(self) -> None:
        """Raise `StateCorrupt` if the pool disagrees with its log or exceeds its daily limit."""
        log = self.log
        again = Log.replayed(len(log.hidden), log.entries, self.context.new_buffer)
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
        log = self.log
        bound = len(log.entries), log.running, log.root, log.hidden, self._keys_digest
        return (PoolCounters(*bound, self.terms.fee_units),)

    def attachments(self) -> dict[str, Buffer]:
        if not self.entries:
            return {}
        buffers = self.entries.data, self.entries.ends, self._roots.words
        return dict(zip(_ATTACHMENTS, buffers, strict=True))

    def record(self) -> NotesRecord:
        return NotesRecord(
            self.terms,
            self.log.record(),
            self._day,
            self.verifier.rate.used_ms,
            self._shieldings.used_ms,
            self.verifier.wrong,
            self.publisher.published,
            self.publisher.unsettled,
            self.publisher.commitment,
        )

    def buffers(self) -> list[Buffer]:
        return [self._roots.words, self._roots.index.pages, *self.log.buffers()]

    def local_record(self) -> LocalNotesRecord:
        return LocalNotesRecord(self.record(), self.log.summary(), self._roots.index.shape)

    def restore(self, record: NotesRecord) -> None:
        attached, new_buffer = self.context.attachments, self.context.new_buffer
        data, ends, roots = (attached.pop(name, bytearray()) for name in _ATTACHMENTS)
        try:
            self.log = Log.restored(
                len(self._counted), record.log, BytesList(data, ends), new_buffer
            )
        except RemoteFault as fault:
            raise Unreadable(f"an entry of the pool is damaged: {fault.sentence}") from None
        self._roots = Roots.of(pieces(roots, SCALAR_BYTES), new_buffer)
        self._roots.add(self.log.root)  # an empty log has no attachments
        self._restore_rest(record)

    def restore_local(self, record: LocalNotesRecord, buffers: Sequence[Buffer]) -> None:
        words, pages, *others = buffers
        self.log = Log.reopened(record.notes.log, record.log, others, self.context.new_buffer)
        self._roots = Roots(words, WordIndex(pages, record.roots))
        self._restore_rest(record.notes)

    def _restore_rest(self, record: NotesRecord) -> None:
        """Restore all but the log and the roots."""
        self._adopt(record.terms)
        self._day = record.day
        self.verifier.rate, self._shieldings = Rate(record.proofs_ms), Rate(record.shieldings_ms)
        self.verifier.wrong = record.wrong_proofs
        self.publisher.restore(self.log, record.published, record.unsettled, record.annex)
        self._counted = list(self.log.hidden)


def check_form(spend: Spend, height: int) -> None:
    """What needs no state. Errors: `NotAScalar`, `SpendExpired`."""
    check_scalars(spend.root, *spend.nullifiers, *spend.leaves, spend.blank, spend.told)
    if spend.last_valid < height:
        raise SpendExpired(
            f"the proof held up to height {spend.last_valid}, and the network is at {height}; "
            f"{SpendExpired.advice}"
        )


def check_fee(fee: int, network_fee: int, token: int) -> None:
    """Check that a fee covers the network's. Errors: `PoolFeeWrong`."""
    if fee < network_fee:
        raise PoolFeeWrong(
            f"a fee of {fee} units of token {token} must cover the network's "
            f"{network_fee} units of token {token}; {PoolFeeWrong.advice}"
        )


def check_scalars(*words: bytes) -> None:
    """Raise `NotAScalar` outside the field: a used nullifier plus the order would pass as new."""
    if not all(map(is_scalar, words)):
        raise NotAScalar(f"a hash is too large for the field; {NotAScalar.advice}")
