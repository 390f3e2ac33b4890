"""Asks all endpoints of a chain at once, and trusts none of them alone."""

import re
from collections.abc import Awaitable, Callable
from typing import TypeVar

import trio

from outcry.client.evm.rpc import Rpc
from outcry.client.faults import ChainUnreachable, ClientFault, Reverted, WrongChain
from outcry.features.crosschain.client.chains.base import ChainSettings
from outcry.features.crosschain.client.chains.faults import EndpointsDisagree, TooFewEndpoints
from outcry.primitives.evm.endpoints import shown

ANSWER_S_MAX = 10.0  # then an endpoint counts as away
OTHERS_S_MAX = 1.0  # likewise, after enough endpoints have answered
AGREEING_S_MAX = 15.0  # then `EndpointsDisagree`
POLL_S = 0.25

T = TypeVar("T")


class ChainEndpoints:
    """The endpoints of one chain. Errors of all coroutines: `TooFewEndpoints`."""

    def __init__(self, settings: ChainSettings, connect: Callable[[str], Rpc]) -> None:
        self._settings = settings
        self._rpcs = [connect(url) for url in dict.fromkeys(settings.endpoints)]

    async def aclose(self) -> None:
        """Close the connections."""
        for rpc in self._rpcs:
            await rpc.aclose()

    async def each(self, ask: Callable[[Rpc], Awaitable[T]]) -> list[T]:
        """The answers of two or more endpoints. Errors: `Reverted` if two say so instead."""
        answers, faults = await self._gather(ask, enough=2)
        if len(answers) >= 2:
            return answers
        reverts = [fault for fault in faults.values() if isinstance(fault, Reverted)]
        raise reverts[0] if len(reverts) >= 2 else self._too_few(faults)

    async def agreed(self, what: str, ask: Callable[[Rpc], Awaitable[T]]) -> T:
        """Ask until most endpoints give one answer. Errors: `EndpointsDisagree`."""
        deadline = trio.current_time() + AGREEING_S_MAX
        while True:
            answers = await self.each(ask)
            if 2 * answers.count(answer := max(answers, key=answers.count)) > len(answers):
                return answer
            if trio.current_time() >= deadline:
                raise EndpointsDisagree(f"the endpoints of {self._settings.name} differ on {what}")
            await trio.sleep(POLL_S)

    async def _gather(
        self, ask: Callable[[Rpc], Awaitable[T]], enough: int
    ) -> tuple[list[T], dict[Rpc, ClientFault | None]]:
        """The answers, and the other endpoints' faults: None for those that are too slow."""
        answers: list[T] = []
        faults: dict[Rpc, ClientFault | None] = dict.fromkeys(self._rpcs)

        async def hear(rpc: Rpc) -> None:
            try:
                answers.append(await ask(rpc))
            except ClientFault as fault:
                faults[rpc] = fault
                return
            del faults[rpc]
            if len(answers) == enough:
                limit.deadline = trio.current_time() + OTHERS_S_MAX

        with trio.move_on_after(ANSWER_S_MAX) as limit:
            async with trio.open_nursery() as nursery:
                for rpc in self._rpcs:
                    nursery.start_soon(hear, rpc)
        return answers, faults

    def _too_few(self, faults: dict[Rpc, ClientFault | None]) -> TooFewEndpoints:
        def reason(fault: ClientFault | None) -> str:
            if isinstance(fault, WrongChain):
                return f"it serves chain {fault.found}, not {self._settings.id.partition(':')[2]}"
            if isinstance(fault, ChainUnreachable):
                return re.sub(r"connect to \S+", "connect", fault.reason).replace(";", ",")
            return fault.told()[0].replace(";", ",") if fault else f"nothing in {ANSWER_S_MAX:g} s"

        reasons = "".join(f", {shown(rpc.urls[0])}: {reason(one)}" for rpc, one in faults.items())
        return TooFewEndpoints(f"fewer than two endpoints of {self._settings.name} answer{reasons}")
