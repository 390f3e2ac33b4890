"""Trades a part from a Safe: writes a proposal, waits for the owners, and executes it.

The proposer approves by sending the transaction, so the file never has that signature. Enough other
owners can execute it themselves: only the Safe's nonce and the deadline decide the outcome.

A proposal is an exact allowance and the swap. If the price moves too far, the swap waits for it to
return, and keeps the signatures. If the Safe uses the nonce for something else, a new proposal
needs new signatures; that counts as a failure, as an expiry does.
"""

from contextlib import suppress
from functools import partial
from pathlib import Path

import msgspec
import trio

from outcry.client.faults import Reverted
from outcry.client.store import RecordStore
from outcry.client.wallet import parse_address
from outcry.evm.sending import RECEIPT_POLL_S_MAX
from outcry.primitives.evm.anchors import keccak
from outcry.routing import faults, safe
from outcry.routing.chain import EvmBlock, from_hex, to_hex
from outcry.routing.execution.on_chain import ChainExecutor, swap_gas_limit
from outcry.routing.execution.outbox import PATIENCE_S, Delivery, Draft
from outcry.routing.execution.place import PartContext
from outcry.routing.execution.swap import SwapFill, SwapPart
from outcry.routing.protection import LEVELS
from outcry.routing.safe import SafeContract, SafeProposal, SafeState
from outcry.routing.settings import RoutingSettings

EXECUTIONS_MAX = 3  # transactions for one proposal; then only others can execute it


class _Proposed(msgspec.Struct, frozen=True):
    """A proposal, and a confirmed block before it with the Safe's nonce there."""

    proposal: SafeProposal
    block: int
    nonce: int


def proposal_file(records: RecordStore, part: SwapPart) -> Path:
    """The file that owners sign. Copies beside it count if their names begin like its own."""
    name = part.key.rpartition("-")[0].replace("/", "-")  # the swap's id, and the attempt
    return records.path().absolute() / "proposals" / f"{name}-safe.json"


class SafeExecutor:
    """Trades the Safe's tokens. The wallet's main address pays for gas."""

    def __init__(
        self, on_chain: ChainExecutor, records: RecordStore, settings: RoutingSettings
    ) -> None:
        assert settings.safe is not None
        self._on_chain, self._chain, self._outbox = on_chain, on_chain.chain, on_chain.outbox
        self._records, self._settings = records, settings.safe
        self._poll_s = min(RECEIPT_POLL_S_MAX, settings.retry_s)

    def has_signed(self, part: SwapPart) -> bool:
        """Whether the part has a proposal."""
        return self._records.get(f"safe/{part.key}", _Proposed) is not None

    async def trade(self, context: PartContext) -> SwapFill:
        """See `PartExecutor`."""
        stored = self._records.get(f"safe/{context.part.key}", _Proposed)
        proposed = stored or await self._propose(context)
        while True:
            try:
                if fill := await self._step(context, proposed):
                    return fill
            except (faults.TradeFailed, faults.SwapEnding):
                raise
            except Reverted:
                context.notify("the approved swap would revert now; it is tried until its deadline")
            except faults.TEMPORARY as fault:
                context.notify(str(fault))
            if self._chain.now_s() > context.swap.deadline_s + PATIENCE_S:
                raise faults.TradePending("no confirmed block shows what the Safe has done")
            await trio.sleep(self._poll_s)

    async def _propose(self, context: PartContext) -> _Proposed:
        swap, part = context.swap, context.part
        context.check()
        contract = SafeContract(self._chain, parse_address(self._settings.address))
        multi_send = to_hex(parse_address(self._settings.multi_send or safe.MULTI_SEND))
        snapshot = await self._on_chain.reader.snapshot(swap.terms)
        nonce = (await contract.state(snapshot.block)).nonce
        await contract.check_multi_send(snapshot.block, multi_send)
        plan = await self._on_chain.simulate(
            snapshot, part.order, contract.address, swap.deadline_s
        )
        salt = keccak(part.key.encode())[:8]  # or two equal swaps could both count one trade
        data = to_hex(safe.batched([*plan.approvals, plan.call]) + salt)
        proposal = SafeProposal(
            safe.FORMAT, self._chain.chain_id, to_hex(contract.address), nonce, multi_send, data
        )
        before = await self._outbox.finality.confirmed(snapshot.block)
        proposed = _Proposed(proposal, before.number, (await contract.state(before)).nonce)
        self._records.put(f"safe/{part.key}", proposed)
        return proposed

    async def _step(self, context: PartContext, proposed: _Proposed) -> SwapFill | None:
        """Look at the chain and the files once, and execute the proposal if it is approved."""
        path = proposal_file(self._records, context.part)
        proposal = _with_copies(proposed.proposal, path)
        contract = SafeContract(self._chain, from_hex(proposal.safe))
        head = await self._chain.head()
        state, key = await contract.state(head), self._execution_key(context.part)
        if key and self._outbox.find(key):
            await self._execute(context, key, proposal, state)
        elif state.nonce > proposal.nonce or self._chain.now_s() >= context.swap.deadline_s:
            context.notify("waiting for a confirmed block")
            return await self._outcome(context, proposed, contract, head)
        else:
            self._check(context, proposal, state)
            if (count := len(self._signatures(proposal, state))) < state.threshold:
                context.notify(
                    f"{count} of {state.threshold} approvals; other owners run: "
                    f"outcry swap approve {path}"
                )
            elif key:
                await self._execute(context, key, proposal, state)
            else:
                context.notify(f"{EXECUTIONS_MAX} transactions failed; waiting for the deadline")
        return None

    def _check(self, context: PartContext, proposal: SafeProposal, state: SafeState) -> None:
        """After a stop, withdraw the proposal unless it can be executed without this wallet."""
        try:
            context.check()
        except faults.SwapEnding:
            others = set(state.owners) - {self._on_chain.wallets.main.address}
            if len(others | set(proposal.signed_by(state.owners))) < state.threshold:
                self._records.remove(f"safe/{context.part.key}")
                raise
            raise faults.TradePending(
                "the swap is stopped, but other owners can still execute its proposal; wait for "
                f"its deadline or use the Safe's nonce {proposal.nonce}, then repeat this"
            ) from None

    def _execution_key(self, part: SwapPart) -> str | None:
        """The key of the open transaction, or of the next one."""
        for key in (f"{part.key}/execution{number}" for number in range(EXECUTIONS_MAX)):
            if (signed := self._outbox.find(key)) is None or signed.outcome is None:
                return key
        return None

    def _signatures(self, proposal: SafeProposal, state: SafeState) -> dict[bytes, bytes]:
        own = {self._on_chain.wallets.main.address} & set(state.owners)
        return proposal.signed_by(state.owners) | {one: safe.sender_signature(one) for one in own}

    async def _execute(
        self, context: PartContext, key: str, proposal: SafeProposal, state: SafeState
    ) -> None:
        async def prepare() -> Draft:
            context.check()
            call = proposal.execution(self._signatures(proposal, state))
            return Draft(call, context.swap.deadline_s, partial(swap_gas_limit, context.part.order))

        terms = context.swap.terms
        delivery = Delivery(terms.urgency, LEVELS[terms.protection].is_private, context.notify)
        with suppress(faults.SwapEnding):  # the next step deals with it
            await self._outbox.send(key, self._on_chain.wallets.main, prepare, delivery)

    async def _outcome(
        self, context: PartContext, proposed: _Proposed, contract: SafeContract, head: EvmBlock
    ) -> SwapFill | None:
        """The proposal's fill, also if another account executed it; None until it is confirmed."""
        proposal, block = proposed.proposal, await self._outbox.finality.confirmed(head)
        nonce = (await contract.state(block)).nonce
        if nonce <= proposal.nonce:
            if block.time_s > context.swap.deadline_s:
                raise faults.TradeFailed("the proposal has expired; give its owners more time")
            return None
        self._chain.require(block.number)
        blocks = proposed.block + 1, block.number
        events = await contract.events_of(proposal.digest(), *blocks, nonce - proposed.nonce)
        if not events:
            raise faults.TradeFailed("the Safe has used the proposal's nonce; approve the next one")
        sold, bought = self._on_chain.aggregator.result(events, contract.address)
        time_s = (await self._chain.block(events[-1].block)).time_s
        return SwapFill("safe", contract.address, sold, bought, events[-1].tx, time_s)


def _with_copies(proposal: SafeProposal, path: Path) -> SafeProposal:
    """Write the file if it is missing, and take nothing but signatures from it and its copies."""
    try:
        if not path.exists():
            path.parent.mkdir(exist_ok=True)
            proposal.write(path)
    except OSError as error:
        raise faults.RecordUnusable(f"{path}: {error.strerror}") from None
    for copy in path.parent.glob(f"{path.stem}*.json"):
        with suppress(safe.InvalidProposal):
            proposal = proposal.with_signatures(*SafeProposal.read(copy).signatures)
    return proposal
