"""What happens to a proven state on the chain, and what validators report of it."""

from collections import Counter
from collections.abc import Iterator

from msgspec.structs import replace

from outcry.exchange import EpochInput
from outcry.exchange.types.reports import ValidatorReport
from outcry.exchange.types.scopes import NOBODY
from outcry.features.proven.rules.backlog import PendingBlock
from outcry.features.proven.rules.ledger import ProvenLedger
from outcry.features.proven.types.reports import (
    REPORTED_ENTRIES_MAX,
    ProvenBlockReport,
    ProvenConditionReport,
    ProvenDivergenceReport,
    ProvenEntry,
    ProvenHeadReport,
    ProvenInboxReport,
    ProvenTurnReport,
)
from outcry.features.states.types.blocks import EXTRAS_MAX
from outcry.features.states.types.slots import Slot, Source, Target
from outcry.primitives.codec import AMOUNT_MAX
from tests.all_features.generators.proven_actions import KEYS, STATE_TOKENS, proven_ledger
from tests.all_features.scenario import OWNERS
from tests.all_features.values import Draw

LIARS = OWNERS[:2]  # they agree on their lies, unless they are a quorum
STRANGER = b"\x58" * 20  # has no account in the signed ledger
AGE_S_MAX = 3_600  # of a block at its commit


def turn_of(serial: int, call: str) -> bytes | None:
    """The address in whose turn a call is mined; None if validators cannot tell."""
    return OWNERS[serial % len(OWNERS)] if serial % (2 if call == "commit" else 3) == 0 else None


class StateChain:
    """The inbox's `entries` as words with keys, and the `senders` by a block's serial and state.

    Reverts come at any time, not only after an hour.
    """

    def __init__(self, draw: Draw) -> None:
        self._draw = draw
        self.owners = [STRANGER, *draw.scenario.traders, draw.scenario.traders[0]]
        self.senders: dict[tuple[int, str], bytes] = {}
        self.begin_state()

    def begin_state(self) -> None:
        """Turn to an empty state."""
        self.entries: list[tuple[Slot, int]] = []
        self.has_diverged = False
        self.condition = "running"
        self._deposited = Counter[int]()
        self._idle_until = 0

    def reports(
        self, places: list[int], epoch: EpochInput | None
    ) -> tuple[tuple[int, ValidatorReport], ...]:
        """Let the chain go on; what the validators at these places say of it."""
        draw, ledger = self._draw, proven_ledger(self._draw.exchange)
        if ledger is None:
            return ()
        if self.condition != "closed":
            self._write_inbox(ledger)
            self._change_condition()
        if not self.has_diverged:
            self._settle(ledger.backlog.cut)
        current = epoch or draw.exchange.inbox
        liars = [at for at, holder in enumerate(current.holders) if holder in LIARS]
        told = truth = list(self._facts(ledger))
        if 3 * sum(current.powers[at] for at in liars) > 2 * sum(current.powers):
            places = sorted({*places, *liars})  # they replace their earlier lies in time
        elif draw.chance(0.3):
            told = [self._lie(report) for report in truth]
        return tuple((at, one) for at in places for one in (told if at in liars else truth))

    def _write_inbox(self, ledger: ProvenLedger) -> None:
        draw = self._draw
        if not self.entries:
            for account in range(1, len(self.owners)):
                self._enter(Target.REKEY, account, key=draw.one(*KEYS))
                for token in range(len(STATE_TOKENS)):
                    self._deposit(account, token)
        account, token = draw.randrange(len(self.owners)), draw.randrange(len(STATE_TOKENS))
        fills = [one.slot for one in ledger.backlog.open.draft.slots if one.slot.is_order]
        if netted := [one for one in fills if ledger.sequencer.find(one.account, one.rank)]:
            account, token = netted[-1].account, netted[-1].buys  # this slot may still grow
        if draw.chance(0.2 if netted else 0.02):
            self._enter(Target.WALLET, account, draw.one(token, token, token, 255))
            self._deposit(account, token)
        elif draw.chance(0.04):
            self._deposit(account, token)
        elif draw.chance(0.03):
            for _ in range(EXTRAS_MAX + 1 if draw.chance(0.01) else 1):
                self._enter(Target.REKEY, account, key=draw.one(0, *KEYS, *KEYS))

    def _deposit(self, account: int, token: int) -> None:
        draw, room = self._draw, AMOUNT_MAX - self._deposited[token]
        units = min(draw.scenario.wealth[STATE_TOKENS[token]], room // 3)
        units = draw.one(0, 1, room) if draw.chance(draw.scenario.rates.extreme / 4) else units
        self._deposited[token] += min(units, room)
        self._enter(Target.OWN, account, token, min(units, room))

    def _enter(
        self, target: Target, account: int, token: int = 0, units: int = 0, key: int = 0
    ) -> None:
        sells, deadline_s = token if target is Target.WALLET else 0, self._draw.getrandbits(32)
        slot = Slot(Source.INBOX, target, account, sells, token, number=deadline_s, got=units)
        self.entries.append((slot, key))

    def _change_condition(self) -> None:
        draw = self._draw
        if draw.chance(0.3 if proven_ledger(draw.exchange).is_abandoned else 0.001):
            self.condition = "closed"
        elif self.has_diverged or (draw.chance(0.003)):
            self.has_diverged = True
        elif self._draw.chance(0.004 if self.condition == "running" else 0.2):
            self.condition = "foreign_block" if self.condition == "running" else "running"

    def _settle(self, blocks: list[PendingBlock]) -> None:
        """Commit blocks in order and prove them in any, unless provers are idle; or void one."""
        draw, senders, height = self._draw, self.senders, self._draw.exchange.height
        if draw.chance(0.01):
            self._idle_until = height + 20
        if height < self._idle_until or any((one.serial, "void") in senders for one in blocks):
            return
        unproved = [one for one in blocks if (one.serial, "proved") not in senders]
        for block in unproved:
            is_committed = (block.serial, "committed") in senders
            is_old = draw.exchange.time_ms // 1_000 >= block.draft.time_s + AGE_S_MAX
            is_reverted = block is unproved[0] and draw.chance(0.04)
            if is_reverted if is_committed else is_old or self.condition == "closed":
                senders[block.serial, "void"] = NOBODY
                return
            if draw.chance(0.5) and (is_committed or self.condition == "running"):
                state = "proved" if is_committed else "committed"
                senders[block.serial, state] = draw.one(*OWNERS, STRANGER)
            elif not is_committed:
                return

    def _facts(self, ledger: ProvenLedger) -> Iterator[ValidatorReport]:
        yield ProvenConditionReport(ledger.terms.location, self.condition)
        if self.has_diverged:
            yield ProvenDivergenceReport(ledger.terms.location, ledger.backlog.final)
        if fresh := self.entries[ledger.entries :][:REPORTED_ENTRIES_MAX]:
            entries = [ProvenEntry.of(slot, key, self.owners[slot.account]) for slot, key in fresh]
            yield ProvenInboxReport(ledger.terms.location, ledger.entries, entries)
        for block in ledger.backlog.cut:
            for state in "committed", "proved", "void":
                if sender := self.senders.get((block.serial, state)):
                    yield ProvenBlockReport(block.serial, state, sender)
        yield from self._at_head(ledger.backlog.cut)

    def _at_head(self, blocks: list[PendingBlock]) -> Iterator[ValidatorReport]:
        """A head that goes forward and back, and the turns of all calls."""
        serials = [0, *(block.serial for block in blocks)]
        yield ProvenHeadReport(serials[self._draw.exchange.height // 3 % len(serials)])
        for block in blocks:
            for call in "commit", "prove":
                if sender := turn_of(block.serial, call):
                    yield ProvenTurnReport(block.serial, call, sender)

    def _lie(self, report: ValidatorReport) -> ValidatorReport:
        """Something else about the same subject, or the same about one that there is not."""
        draw = self._draw
        if isinstance(report, ProvenHeadReport):
            return ProvenHeadReport(report.block + 1)
        if isinstance(report, ProvenTurnReport):
            return replace(report, block=AMOUNT_MAX)
        if isinstance(report, ProvenInboxReport):
            stretched = replace(report, entries=[draw.stretched(one) for one in report.entries])
            return draw.one(stretched, stretched, replace(report, first=AMOUNT_MAX))
        if isinstance(report, ProvenBlockReport):
            other = {"sender": LIARS[0]}, {"block": AMOUNT_MAX}
            if report.state == "proved":
                other += ({"state": "void", "sender": NOBODY},)
            return replace(report, **draw.one(*other))
        return ProvenConditionReport(draw.stretched(report.location), "closed")
