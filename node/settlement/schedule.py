"""Tells the API when the vault pays withdrawals: at once from its allowance, or after its window.

    window = await schedule.window(token)       # before a withdrawal
    outlook = await schedule.outlook(row)       # while its rollup block is not final

Anybody can ask, so the chain's answers are shared for a while, and there is a budget of new ones.
"""

from collections.abc import Callable, Collection, Hashable
from contextlib import suppress

import trio
from web3 import Web3

from outcry.answers.settlement import VaultWindowView
from outcry.node.settlement.claims import Outlook
from outcry.node.settlement.disputes import Disputes
from outcry.node.settlement.rollups import Rollups
from outcry.primitives.codec import AMOUNT_MAX
from outcry.settlement import Chain
from outcry.settlement.faults import ChainFault
from outcry.settlement.reading import read_block, view
from outcry.storage import WithdrawalRow

FRESH_S = 10.0  # then payments, allowances and alarms are read again
FINALITY_FRESH_S = 600.0  # then the end of a window is, or sooner after an alarm
READS_MAX = 8  # about older rollup blocks in `FRESH_S`; then the newest one stands for them
READ_DEADLINE_S = 3.0  # after a slower or failed read there is none for `FRESH_S`
_TIME_MS_MAX = 2**52  # every client can add to it


class PayoutSchedule:
    """Which of this node's withdrawals the vault has paid, and when it can pay the others."""

    def __init__(self, chain: Chain, rollups: Rollups, disputes: Disputes) -> None:
        self._chain = chain
        self._vault = chain.deployment.vault
        self._rollups = rollups
        self._disputes = disputes
        self._reads = _SharedReads(chain)
        self._claimed: dict[int, int] = {}
        self._claimed_until_s = 0.0

    @property
    def committed(self) -> int:
        """The newest of this node's rollup blocks on the chain, below any that may be dropped."""
        forged, settled = self._disputes.forged, self._rollups.settled
        return min(settled, forged - 1) if forged > self.payable else settled

    @property
    def payable(self) -> int:
        """The newest rollup block of which the vault pays everything."""
        return self._disputes.payable

    async def claimed(self, numbers: Collection[int]) -> dict[int, int]:
        """A bit for each paid withdrawal, from the lowest, by the number of its rollup block.

        With a window clients poll for hours, so they share the answers.
        Errors: those of `settlement.Chain`.
        """
        if not self._disputes.window_s:
            return await self._chain.claimed_of(numbers)
        if (now_s := trio.current_time()) >= self._claimed_until_s:
            self._claimed, self._claimed_until_s = {}, now_s + FRESH_S
        known = self._claimed
        if missing := [number for number in numbers if number not in known]:
            known.update(await self._chain.claimed_of(missing))
        return {number: known[number] for number in numbers}

    async def window(self, token: int) -> VaultWindowView | None:
        """The terms for a withdrawal in the next rollup block; None if no window is known."""
        if not (window_s := self._disputes.window_s):
            return None
        instant_units = await self._instant_units(self.committed + 1, token)
        return VaultWindowView(1_000 * window_s, instant_units, await self._alarm_until_ms())

    async def outlook(self, row: WithdrawalRow) -> Outlook:
        """When an unpaid withdrawal can be paid whose rollup block is committed, and not final."""
        if not self._disputes.window_s:  # it is payable from the node's next look at the vault
            return Outlook()
        most = await self._instant_units(self.committed + 1, row.token) or 0
        if row.units <= most:  # an older rollup block may have less, and never has more
            exact = await self._instant_units(row.rollup, row.token)
            most = most if exact is None else exact
        final_ms = await self._final_ms(row.rollup) or await self._final_ms(self.committed)
        return Outlook(0 < row.units <= most, final_ms)

    async def _instant_units(self, number: int, token: int) -> int | None:
        def ask(web3: Web3) -> int:
            function = "allowance(uint256,uint256)(uint256,uint256,uint256)"
            return min(int(view(web3, self._vault, function, number, token)[2]), AMOUNT_MAX)

        if not self._rollups.has_guard:
            return 0
        key = "allowance", number, token
        return await self._reads.get(key, ask, FRESH_S, is_rationed=number <= self.committed)

    async def _alarm_until_ms(self) -> int | None:
        def ask(web3: Web3) -> int:
            until_s = view(web3, self._vault, "extended_until()(uint256)")
            return _in_ms(until_s) if until_s and until_s > read_block(web3).time_s else 0

        if not self._rollups.has_guard:
            return None
        return await self._reads.get("alarm", ask, FRESH_S, is_rationed=False) or None

    async def _final_ms(self, number: int) -> int | None:
        def ask(web3: Web3) -> int:
            return _in_ms(view(web3, self._vault, "payable_from(uint256)(uint256)", number))

        key, is_older = ("final", number, await self._alarm_until_ms()), number < self.committed
        return await self._reads.get(key, ask, FINALITY_FRESH_S, is_rationed=is_older) or None


def _in_ms(time_s: int) -> int:
    return min(1_000 * time_s, _TIME_MS_MAX)


class _SharedReads:
    """Numbers from the chain, which are read one at a time and kept until they expire."""

    def __init__(self, chain: Chain) -> None:
        self._chain = chain
        self._lock = trio.Lock()
        self._kept: dict[Hashable, tuple[float, int | None]] = {}
        self._period_end_s = self._retry_s = 0.0
        self._reads_left = 0

    async def get(
        self, key: Hashable, ask: Callable[[Web3], int], fresh_s: float, *, is_rationed: bool
    ) -> int | None:
        """None if the chain does not answer, or if this read `is_rationed` and none is left."""
        async with self._lock:
            now_s = trio.current_time()
            if now_s >= self._period_end_s:
                self._kept = {name: one for name, one in self._kept.items() if one[0] > now_s}
                self._period_end_s, self._reads_left = now_s + FRESH_S, READS_MAX
            expires_s, found = self._kept.get(key, (now_s, None))
            if now_s < expires_s:
                return found
            if now_s < self._retry_s or (is_rationed and not self._reads_left):
                return None
            self._reads_left -= is_rationed
            found = await self._read(ask)
            # A zero may come from an endpoint that lags.
            self._kept[key] = now_s + (fresh_s if found else FRESH_S), found
            return found

    async def _read(self, ask: Callable[[Web3], int]) -> int | None:
        """It is shielded, or a client that hangs up could have it repeated without end."""
        deadline = trio.current_time() + READ_DEADLINE_S
        with trio.CancelScope(deadline=deadline, shield=True), suppress(ChainFault):
            return await self._chain.inspect_for_api(ask)
        self._retry_s = trio.current_time() + FRESH_S
        return None
