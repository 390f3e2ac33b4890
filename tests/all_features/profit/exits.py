"""The check that a free balance can leave the exchange under a pause.

On a copy of the exchange, it tries a withdrawal by an envelope and one through the vault.
"""

from dataclasses import replace

from outcry.exchange import BlockInput, BlockResult, EntryKind, EpochInput, Observation
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.outflow import OutflowLimits
from outcry.exchange.recovery import possible_pauses
from outcry.exchange.types.actions import Withdraw
from outcry.exchange.types.block import ENTRIES_PER_OBSERVATION_ITEMS_MAX
from outcry.exchange.types.events import Withdrawn
from outcry.exchange.types.pauses import Pause
from tests.all_features.blocks import Verdicts
from tests.all_features.findings import Violation
from tests.all_features.profit.owners import Owners
from tests.exchange.world import InboxChain, restored

WAIT_BLOCKS_MAX = 300  # each begins an epoch, so that it has a rollup block
ANSWER_BLOCKS = 3  # then the owner tries the other way


class ExitTrial:
    """An owner's attempt to withdraw its free balance of a token from a copy of the exchange."""

    def __init__(self, owners: Owners, owner: bytes, token: int) -> None:
        self._owners, self._owner, self._token = owners, owner, token
        self._exchange = restored(owners.exchange)
        self._account = self._exchange.accounts.known(owner)
        self._inbox = InboxChain()
        self._inbox.entries += owners.traffic.inbox.entries
        self._sources: set[bytes] = set()

    def pauses(self) -> list[Pause]:
        """All pauses that could meet the attempt, including those of this owner alone."""
        probe = InboxChain().add(self._owner, self._token, 1, EntryKind.WITHDRAW)
        seen = Observation(7, bytes(32), 1, probe.accumulator, [probe], 0, None)
        block = replace(self._by_envelope(1), observations=((0, seen),))
        return list(dict.fromkeys(possible_pauses(self._exchange, block)))

    def check(self, pause: Pause) -> None:
        """Let this pause alone be in force. Errors: `Violation` if no rollup block pays."""
        self._exchange.pauses.end_due(is_new_version=True, is_new_epoch=True)
        self._exchange.apply(replace(self._block(), pauses=(pause,)))
        asked = withdrawn = paid = 0
        for turn in range(WAIT_BLOCKS_MAX):
            free = self._account.wallets[self._token].free
            if withdrawn or turn % ANSWER_BLOCKS:
                block = self._block()
            elif not (asked := free):
                return  # its own orders or requests have taken it
            else:
                block = (self._by_envelope, self._by_vault)[turn // ANSWER_BLOCKS % 2](asked)
            result = self._exchange.apply(block)
            withdrawn += self._withdrawn(result)
            paid += self._paid(result)
            if withdrawn and paid >= withdrawn >= min(asked, free):
                return
        raise Violation(f"{asked} free units of {self._owner.hex()} stay if the {pause} is paused")

    def _withdrawn(self, result: BlockResult) -> int:
        found = (one for one in result.events if type(one) is Withdrawn)
        return sum(one.units for one in found if one.source in self._sources)

    def _paid(self, result: BlockResult) -> int:
        found, wanted = result.rollup.withdrawals, (self._owner, self._token)
        return sum(one.units for one in found if (one.account, one.token) == wanted)

    def _by_envelope(self, units: int) -> BlockInput:
        key = self._owners.traffic.main_key(self._owner, self._account.sequence + 1)
        envelope = self._owners.envelope(self._owner, Withdraw(self._token, units, self._owner))
        self._sources.add(envelope.id)
        return replace(self._block(), transactions=(key, envelope))

    def _by_vault(self, units: int) -> BlockInput:
        entry = self._inbox.add(self._owner, self._token, units, EntryKind.WITHDRAW)
        self._sources.add(entry.accumulator)
        return self._block()

    def _block(self) -> BlockInput:
        """A block in which all validators see the whole inbox.

        Time passes only while the daily limit holds a withdrawal of the owner.
        """
        exchange, inbox, entries = self._exchange, self._exchange.inbox, self._inbox.entries
        fresh = entries[inbox.next_index :][:ENTRIES_PER_OBSERVATION_ITEMS_MAX]
        chain = len(entries), entries[-1].accumulator, fresh, exchange.rollups.number
        seen = Observation(7, bytes(32), *chain, None)
        reports = tuple((place, seen) for place, power in enumerate(inbox.powers) if power)
        members = list(inbox.holders), list(inbox.powers)
        epoch = EpochInput(
            exchange.staking.epoch + 1, [], [], [], *members, bytes(32), [], [], 3_600_000
        )
        limits = exchange.context.get(OutflowLimits)
        is_held = limits is not None and limits.wait_ms(self._account, self._token, 0) > 0
        moment = exchange.height + 1, exchange.time_ms + (DAY_MS if is_held else 0)
        return BlockInput(*moment, (), reports, epoch, proofs=Verdicts())
