"""The trader's controls over swaps: limits, the allowlist, stop, pause and the circuit breaker.

Stop and pause are records, so they reach the swaps of other programs, and outlast a restart.
"""

from outcry.client.store import RecordStore
from outcry.client.wallet import parse_address
from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.execution.swap import Swap
from outcry.routing.faults import LimitExceeded, SwapEnding, SwapsPaused
from outcry.routing.quoting import SwapQuote
from outcry.routing.settings import SwapLimits
from outcry.routing.tokens import ChainToken, TokenList

PPM_PER_PERCENT = 10_000


class Controls:
    """Decides whether a swap may begin, and whether it may sign."""

    def __init__(self, records: RecordStore, limits: SwapLimits, tokens: TokenList) -> None:
        self._records, self._limits = records, limits
        self._tokens = {tokens.find(name) for name in limits.tokens}
        self._receivers = set(map(parse_address, limits.receivers))

    @property
    def paused(self) -> str | None:
        """The reason why swaps are paused, or None if they are not."""
        return self._records.get("pause", str)

    def pause(self, reason: str = "you have paused them") -> None:
        """Stop all swaps from signing. Trades that are already signed may still execute."""
        self._records.put("pause", reason)

    def unpause(self) -> None:
        """End a pause, and reset the circuit breaker."""
        self._records.remove("failures")
        self._records.remove("pause")

    def stop(self, swap: Swap) -> None:
        """Stop one swap from signing any further trades."""
        self._records.put(f"stops/{swap.id}", True)

    def is_stopped(self, swap: Swap) -> bool:
        """Return whether `stop` has been called for a swap."""
        return bool(self._records.get(f"stops/{swap.id}", bool))

    def count_success(self) -> None:
        """Record a successful trade, resetting the circuit breaker's failure count."""
        self._records.remove("failures")

    def count_failure(self) -> None:
        """Record a failed trade, and trip the circuit breaker if there have been too many."""
        failures = (self._records.get("failures", int) or 0) + 1
        self._records.put("failures", failures)
        if failures >= self._limits.failures_max:
            self.pause(f"the circuit breaker has seen {failures} failures in a row")

    def check_tokens(self, *tokens: ChainToken) -> None:
        """Refuse tokens that the allowlist lacks. Errors: `LimitExceeded`."""
        for token in tokens:
            if self._tokens and token not in self._tokens:
                raise LimitExceeded(f"{token.symbol} is not in limits.tokens")

    def check_receiver(self, receiver: bytes | None) -> None:
        """Refuse a receiver that the allowlist lacks. Errors: `LimitExceeded`."""
        if receiver and self._receivers and receiver not in self._receivers:
            raise LimitExceeded(f"{checksum_address(receiver)} is not in limits.receivers")

    def check_quote(self, quote: SwapQuote) -> None:
        """Refuse to begin a swap during a pause, or beyond a limit.

        Errors: `LimitExceeded`, `SwapsPaused`.
        """
        terms, limits = quote.terms, self._limits
        self.check_pause()
        self.check_tokens(terms.sell, terms.buy)
        self.check_receiver(terms.receiver)
        for name, ppm, most in (
            ("slippage", terms.slippage_ppm, limits.slippage_percent_max),
            ("impact", quote.impact_ppm, limits.impact_percent_max),
        ):
            if (percent := ppm / PPM_PER_PERCENT) > most:
                raise LimitExceeded(
                    f"the {name} is {percent:g}%, and limits.{name}_percent_max is {most:g}"
                )

    def check_pause(self) -> None:
        """Refuse to go on while swaps are paused. Errors: `SwapsPaused`."""
        if (reason := self.paused) is not None:
            raise SwapsPaused(f"swaps are paused: {reason}")

    def check_signing(self, swap: Swap, now_s: float) -> None:
        """Refuse to sign for a swap that is stopped, expired or paused.

        Errors: `SwapEnding`, `SwapsPaused`.
        """
        if self.is_stopped(swap):
            raise SwapEnding("the swap was stopped")
        if now_s >= swap.deadline_s:
            raise SwapEnding("the swap's time is over")
        self.check_pause()
