"""The errors that refuse an envelope because of its owner's other work. Both pass with time."""

from typing import Final

from outcry.exchange.types.faults.envelopes import EnvelopeFault

RETRY_S_MAX: Final = 3_600  # a client is never asked to wait longer


class Overdrawn(EnvelopeFault, code="E117"):
    """The owner has used up its allowance of work, which time, deposits and fees refill."""

    advice = "wait or deposit more, and send cancellations and withdrawals unsealed"

    def __init__(self, what: str, wait_ms: int | None) -> None:
        wait_s = RETRY_S_MAX if wait_ms is None else -(-wait_ms // 1_000)
        self.retry_after_s = min(wait_s, RETRY_S_MAX)
        step = f"send this again in {wait_s} s, or deposit more for a faster refill"
        if wait_ms is None:
            step = "deposit some money, without which it does not refill"
        super().__init__(f"your accounts have {what}; {step}")


class EnvelopesWait(EnvelopeFault, code="E118"):
    """Earlier envelopes are still queued, and may use up the owner's work allowance."""

    advice = "send this again in a second"

    def __init__(self, count: int) -> None:
        super().__init__(f"earlier envelopes are waiting to be executed, {count} of them yours")
