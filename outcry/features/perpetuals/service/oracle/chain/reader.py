"""Reads all feeds and pools at the newest block, in a few requests. It blocks, so use a thread."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING, Any, Final, TypeVar, cast

from outcry.evm.heads import quantity
from outcry.evm.multicall import CALLS_ITEMS_MAX, batch_answers, batch_params, words_of
from outcry.features.perpetuals.service.oracle.chain.contracts import (
    NoPrice,
    Reading,
    View,
    check_sequencer,
    read_feed,
    read_pool,
)
from outcry.features.perpetuals.service.oracle.chain.conversion import Entry, Results
from outcry.features.perpetuals.service.settings import OracleSection, UniswapPool
from outcry.primitives.faults import Fault

if TYPE_CHECKING:
    from outcry.settlement.endpoints import Endpoints

BLOCK_AGE_S_MAX: Final = 90  # an older block gives no price; the failover has acted before that
CONSTANTS_AGE_S_MAX: Final = 600  # then decimals, tokens and bounds are read again
BATCHES_ITEMS_MAX: Final = 16  # if the endpoint's gas needs more for one step, nothing is read

K = TypeVar("K")


class ContractReader:
    """The connection to a chain's endpoints, which opens with the first `read`."""

    def __init__(
        self, urls: Sequence[str], chain_id: int, settings: OracleSection, now_ms: Callable[[], int]
    ) -> None:
        self._urls, self._chain_id = urls, chain_id
        self._settings, self._now_ms = settings, now_ms
        self._endpoints: Endpoints | None = None
        self._constants: dict[View, list[int]] = {}
        self._constants_s = 0

    def close(self) -> None:
        """Close the connections."""
        endpoints, self._endpoints = self._endpoints, None
        if endpoints is not None:
            endpoints.close()

    def read(self, entries: Sequence[Entry], earliest_s: int) -> tuple[int, Results]:
        """The newest block's time, and what each entry says there.

        Errors: `NoPrice` if the endpoints fail, or only have a block from before `earliest_s`.
        """
        block, time_s = self._head(earliest_s)
        if time_s - self._constants_s > CONSTANTS_AGE_S_MAX:
            self._constants, self._constants_s = {}, time_s
        readings: dict[Entry | str, Reading[Any]] = {
            one: read_pool(one, time_s) if isinstance(one, UniswapPool) else read_feed(one, time_s)
            for one in entries
        }
        if sequencer := self._settings.sequencer:
            grace_s = self._settings.sequencer_grace_s
            readings[sequencer] = check_sequencer(sequencer, grace_s, time_s)
        results = self._run(readings, block)
        return time_s, {entry: results.get(sequencer) or results[entry] for entry in entries}

    def _head(self, earliest_s: int) -> tuple[str, int]:
        block = self._ask("eth_getBlockByNumber", ["latest", False])
        if not isinstance(block, dict) or (time_s := quantity(block.get("timestamp"))) is None:
            raise NoPrice("the endpoint's newest block is malformed")
        age_s = self._now_ms() // 1_000 - time_s
        if abs(age_s) > BLOCK_AGE_S_MAX:
            where = "behind" if age_s > 0 else "ahead of"
            raise NoPrice(f"the endpoint is {abs(age_s)} s {where} this machine's clock")
        if time_s < earliest_s:
            raise NoPrice("the endpoint has gone back to an earlier block")
        return str(block.get("hash")), time_s

    def _run(self, readings: Mapping[K, Reading[Any]], block: str) -> dict[K, Any]:
        """Advance all readings in step; the result or the `NoPrice` of each."""
        wanted = {key: next(reading) for key, reading in readings.items()}
        results: dict[K, Any] = {}
        while wanted:
            answers = self._answers((view for views in wanted.values() for view in views), block)
            for key in list(wanted):
                try:
                    wanted[key] = readings[key].send([answers[view] for view in wanted.pop(key)])
                except StopIteration as end:
                    results[key] = end.value
                except NoPrice as trouble:
                    results[key] = trouble
        return results

    def _answers(self, views: Iterable[View], block: str) -> dict[View, list[int]]:
        answers = dict(self._constants)
        missing = [view for view in dict.fromkeys(views) if view not in answers]
        for _ in range(BATCHES_ITEMS_MAX):
            if missing:
                found = self._call(missing[:CALLS_ITEMS_MAX], block)
                answers.update(zip(missing, map(words_of, found), strict=False))
                del missing[: len(found)]
        if missing:
            raise NoPrice("the endpoint allows too little gas for a call")
        self._constants = {view: words for view, words in answers.items() if view.is_constant}
        return answers

    def _call(self, views: Sequence[View], block: str) -> list[bytes]:
        calls = [(view.contract, view.data) for view in views]
        result = self._ask("eth_call", batch_params(calls, {"blockHash": block}))
        with suppress(ValueError):
            if found := batch_answers(bytes.fromhex(str(result)[2:]), len(views)):
                return found
        raise NoPrice("the endpoint cannot run eth_call with state overrides")

    def _ask(self, method: str, params: list[Any]) -> object:
        """The public API shows troubles, so they name neither an endpoint nor its words."""
        from outcry.settlement.endpoints import Endpoints  # web3 is slow to import
        from outcry.settlement.faults import ChainMismatch

        endpoints = self._endpoints = self._endpoints or Endpoints(self._urls, self._chain_id)
        try:
            answer = endpoints.make_request(cast(Any, method), params)
        except ChainMismatch as fault:
            raise NoPrice(f"the endpoint serves another chain ({fault.code})") from None
        except Fault as fault:
            raise NoPrice(f"no endpoint answers ({fault.code})") from None
        if "error" in answer:
            raise NoPrice(f"the endpoint refuses {method}")
        return answer["result"]
