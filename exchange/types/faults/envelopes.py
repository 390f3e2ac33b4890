"""Why an envelope is refused as a whole.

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


class EnvelopeFault(RemoteFault):
    """The whole envelope is refused, and none of its actions is executed."""

    code = "E100"
    advice = "correct what the message names, then sign a new envelope"


class MalformedEnvelope(EnvelopeFault):
    """The envelope cannot be decoded, or holds an invalid or unknown action.

    An action is invalid if it breaks a limit, and unknown if the network's version of the protocol
    does not have it yet.
    """

    code = "E101"
    advice = "compare its fields with docs/formats.md, and the protocol version with: outcry status"


class WrongNetwork(EnvelopeFault):
    """The envelope is signed for another network."""

    code = "E102"
    advice = "use a node of that network, or sign it for this one (its id: GET /v1/status)"

    def __init__(self, found: bytes, expected: bytes) -> None:
        super().__init__(
            f"the envelope is signed for network {found.hex()[:16]}, and this is network "
            f"{expected.hex()[:16]}"
        )


class Expired(EnvelopeFault):
    """The envelope's last valid block height has passed."""

    code = "E103"
    advice = (
        "sign it again only if it was not executed: see outcry order history or GET "
        "/v1/envelopes/ID"
    )

    def __init__(self, last_valid: int, height: int) -> None:
        super().__init__(
            f"the envelope was valid up to height {last_valid}, and the network is at {height}"
        )


class NonceUsed(EnvelopeFault):
    """The trading key has used this nonce before, or it is outside the open range."""

    code = "E104"
    advice = (
        "sign it again with a new nonce only if it was not executed: see outcry order history or "
        "GET /v1/envelopes/ID"
    )

    def __init__(self, nonce: int, window: range) -> None:
        super().__init__(
            f"nonce {nonce} was used before, or is not one of {window.start}..{window.stop - 1}"
        )


class OversizedEnvelope(EnvelopeFault):
    """The envelope has more than 16,384 bytes."""

    code = "E106"
    advice = "send its actions in several envelopes"

    def __init__(self, size: int, size_max: int) -> None:
        super().__init__(f"the envelope has {size} bytes, and at most {size_max} are accepted")


class BadSignature(EnvelopeFault):
    """The signature is not that of the named key or owner."""

    code = "E107"
    advice = "sign exactly the bytes that docs/signing.md describes, with that key"


class UnknownAccount(EnvelopeFault):
    """The account has never received a deposit."""

    code = "E108"
    advice = (
        "make a deposit first: outcry wallet deposit. With an API key, name its account: --account"
    )


class KeyNotAuthorized(EnvelopeFault):
    """The trading key has no valid authorization, or the owner has 32 keys already.

    An authorization is not valid if it was revoked, has expired, or lacks the scope.
    """

    code = "E109"
    advice = (
        "have the owner run outcry wallet authorize, after outcry wallet revoke if there are 32 "
        "keys"
    )


class LifetimeTooLong(EnvelopeFault):
    """The envelope would be valid for more than 20,000 blocks."""

    code = "E110"
    advice = "choose a last valid height at most 20,000 above the present one"


class StaleAuthorization(EnvelopeFault):
    """The owner's later authorization was executed first."""

    code = "E111"
    advice = "check the keys (outcry account show), and repeat this if needed"


class SealedWrongly(EnvelopeFault):
    """The sealed envelope held no valid actions, which cost the account a bond."""

    code = "E112"
    advice = "correct the program that sealed it: each such envelope costs a bond"


class CounterTooHigh(EnvelopeFault):
    """The authorization's sequence or the withdrawal's nonce jumps too far ahead."""

    code = "E113"
    advice = "sign it again with the next sequence, or with the block time in nanoseconds as nonce"


class WithdrawalRepeated(EnvelopeFault):
    """A withdrawal with this nonce was executed before, or many with higher nonces."""

    code = "E114"
    advice = "check outcry wallet balance and outcry wallet withdrawals before you withdraw again"


class WithdrawalExpired(EnvelopeFault):
    """The time until which the withdrawal was signed has passed."""

    code = "E115"
    advice = "check your clock, and repeat the withdrawal"


class InvalidWithdrawal(EnvelopeFault):
    """The signed withdrawal names an unknown token, or an amount that the token cannot have."""

    code = "E116"
    advice = "use a symbol from GET /v1/genesis, and no more decimals than that token has"


class BadKeys(EnvelopeFault):
    """The keys do not prove this registration, or the record has more than 512 bytes."""

    code = "E221"
    advice = "repeat outcry validator join or rotate-keys with --config of that node"


class VoidBondMissing(EnvelopeFault):
    """The free balance does not cover the bond of another sealed envelope."""

    code = "E237"
    advice = "deposit more, wait for earlier envelopes, or send this one unsealed"
