"""The errors that refuse an envelope as a whole.

RemoteFault
  EnvelopeFault           E100
    MalformedEnvelope     E101
    WrongNetwork          E102
    Expired               E103
    NonceUsed             E104
    OversizedEnvelope     E106
    BadSignature          E107
    UnknownAccount        E108
    KeyNotAuthorized      E109
    LifetimeTooLong       E110
    StaleAuthorization    E111
    SealedWrongly         E112
    CounterTooHigh        E113
    WithdrawalRepeated    E114
    WithdrawalExpired     E115
    InvalidWithdrawal     E116
    BadKeys               E221
    VoidBondMissing       E237
"""

from outcry.primitives.faults import RemoteFault


class EnvelopeFault(RemoteFault, code="E100"):
    """The whole envelope is refused, and none of its actions is executed."""

    advice = "correct what the message names, then sign a new envelope"


class MalformedEnvelope(EnvelopeFault, code="E101"):
    """The envelope cannot be decoded, or holds an invalid or unknown action.

    An action is invalid if it breaks a limit, and unknown if the network's version of the protocol
    does not have it yet.
    """

    advice = (
        "compare its fields with docs/internals/formats.md, and the protocol version with: "
        "outcry status"
    )


class WrongNetwork(EnvelopeFault, code="E102"):
    """The envelope is signed for another network."""

    advice = "use a node of that network, or sign it for this one (its id: GET /v1/status)"

    def __init__(self, found: bytes, expected: bytes) -> None:
        super().__init__(
            f"the envelope is signed for network {found.hex()[:16]}, and this is network "
            f"{expected.hex()[:16]}"
        )


class Expired(EnvelopeFault, code="E103"):
    """The envelope's last valid block height has passed."""

    advice = (
        "sign it again only if it was not executed: see outcry order history or GET "
        "/v1/envelopes/ID"
    )

    def __init__(self, last_valid: int, height: int) -> None:
        super().__init__(
            f"the envelope was valid up to height {last_valid}, and the network is at {height}"
        )


class NonceUsed(EnvelopeFault, code="E104"):
    """The trading key has used this nonce before, or it is outside the open range."""

    advice = (
        "sign it again with a new nonce only if it was not executed: see outcry order history or "
        "GET /v1/envelopes/ID"
    )

    def __init__(self, nonce: int, window: range) -> None:
        super().__init__(
            f"nonce {nonce} was used before, or is not one of {window.start}..{window.stop - 1}"
        )


class OversizedEnvelope(EnvelopeFault, code="E106"):
    """The envelope has more than 16,384 bytes."""

    advice = "send its actions in several envelopes"

    def __init__(self, size: int, size_max: int) -> None:
        super().__init__(f"the envelope has {size} bytes, and at most {size_max} are accepted")


class BadSignature(EnvelopeFault, code="E107"):
    """The signature does not match the specified key or owner."""

    advice = "sign exactly the bytes that docs/programming/signing.md describes, with that key"


class UnknownAccount(EnvelopeFault, code="E108"):
    """The account has never received a deposit."""

    advice = (
        "make a deposit first: outcry wallet deposit. With an API key, name its account: --account"
    )


class KeyNotAuthorized(EnvelopeFault, code="E109"):
    """The trading key has no valid authorization, or the owner has 32 keys already.

    An authorization is not valid if it was revoked, has expired, or lacks the scope.
    """

    advice = (
        "have the owner run outcry wallet authorize, after outcry wallet revoke if there are 32 "
        "keys"
    )


class LifetimeTooLong(EnvelopeFault, code="E110"):
    """The envelope would be valid for more than 20,000 blocks."""

    advice = "choose a last valid height at most 20,000 above the present one"


class StaleAuthorization(EnvelopeFault, code="E111"):
    """The owner's later authorization was executed first."""

    advice = "check the keys (outcry account show), and repeat this if needed"


class SealedWrongly(EnvelopeFault, code="E112"):
    """The sealed envelope held no valid actions, which cost the account a bond."""

    advice = "correct the program that sealed it: each such envelope costs a bond"


class CounterTooHigh(EnvelopeFault, code="E113"):
    """The authorization's sequence or the withdrawal's nonce jumps too far ahead."""

    advice = "sign it again with the next sequence, or with the block time in nanoseconds as nonce"


class WithdrawalRepeated(EnvelopeFault, code="E114"):
    """A withdrawal with this nonce, or many with higher nonces, has already been executed."""

    advice = "check outcry wallet balance and outcry wallet withdrawals before you withdraw again"


class WithdrawalExpired(EnvelopeFault, code="E115"):
    """The signed withdrawal has expired."""

    advice = "repeat the withdrawal, and check your clock only if it expires again"


class InvalidWithdrawal(EnvelopeFault, code="E116"):
    """The signed withdrawal names an unknown token, or an amount that the token cannot have."""

    advice = "use a symbol from GET /v1/genesis, and no more decimals than that token has"


class BadKeys(EnvelopeFault, code="E221"):
    """The keys do not prove this registration, or the record has more than 512 bytes."""

    advice = "repeat outcry validator join or rotate-keys with --config of that node"


class VoidBondMissing(EnvelopeFault, code="E237"):
    """The free balance does not cover the bond of another sealed envelope."""

    advice = "deposit more, wait for earlier envelopes, or send this one unsealed"
