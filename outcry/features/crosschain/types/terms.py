"""The terms on which a trader and a solver agree, and the messages that each of them signs."""

from decimal import Decimal
from typing import Annotated, Final, Literal

import msgspec

from outcry.exchange.types.actions import TokenId
from outcry.exchange.types.genesis import Token, Units
from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.crosschain.types.curves import (
    COMPRESSED_BYTES,
    SCALAR_BYTES,
    KeyCurve,
    curve_of,
)
from outcry.primitives import codec, secp256k1
from outcry.primitives.codec import Bytes20, Bytes32, Bytes64, Bytes65, Record, Unsigned
from outcry.primitives.evm.eip712 import Domain, TypedMessage
from outcry.primitives.hashing import digest

SOLVER_TURN_MS: Final = 86_400_000  # the usual one, and the longest
TRADER_TURN_FACTOR: Final = 7  # a trader's turn is so many times as long
REQUEST_MS_MAX: Final = 600_000  # terms that expire later: E032
LOCK_MICRODOLLARS_MAX: Final = 10_000 * DOLLAR  # a lock that is worth more: E033
LOCK_FEE: Final = DOLLAR // 100  # the solver pays it
ACCOUNT_FEE: Final = DOLLAR // 10  # on top, if the lock opens the trader's account

SwapDirection = Literal["deposit", "withdrawal"]
LockSide = Literal["owner", "payer"]
"""The owner's money is locked in the exchange. The payer pays on the other chain."""

ChainId = Annotated[str, msgspec.Meta(pattern=r"^[-a-z0-9]{3,8}:[-_a-zA-Z0-9]{1,32}$(?!\n)")]
"""A chain's id by CAIP-2, such as "eip155:8453"."""
ChainAddress = Annotated[str, msgspec.Meta(pattern=r"^[a-zA-Z0-9]{0,64}$(?!\n)")]
"""An address as its chain writes it, with EIP-55 on EVM chains. As an asset, "" is the coin."""
ChainUnits = Annotated[str, msgspec.Meta(pattern=r"^(0|[1-9][0-9]{0,37})$(?!\n)")]
"""Units on another chain, in decimal digits: they can have more than 64 bits."""
CurvePoint = Annotated[bytes, msgspec.Meta(min_length=SCALAR_BYTES, max_length=COMPRESSED_BYTES)]

CONSENT: Final = TypedMessage(
    "CrosschainSwap",
    (
        ("string", "direction"),
        ("string", "amount"),
        ("string", "chain"),
        ("string", "asset"),
        ("string", "assetUnits"),
        ("string", "chainAddress"),
        ("bytes32", "details"),
    ),
)


class LockTerms(Record):
    """A swap of `units` of `token` in the exchange for a `payment` of `asset` on `chain`.

    gas         units of the chain's coin that the payer adds, with which the payment is swept
    address     the trader's on that chain: a deposit comes from it, a withdrawal goes to it
    turn_ms     the length of the solver's turns
    expires_ms  the block time from which the lock cannot be opened
    salt        random, so that no two swaps have the same id or key share
    """

    direction: SwapDirection
    trader: Bytes20
    solver: Bytes20
    token: TokenId
    units: Units
    chain: ChainId
    asset: ChainAddress
    payment: ChainUnits
    gas: ChainUnits
    address: ChainAddress
    turn_ms: Annotated[int, msgspec.Meta(ge=1_000, le=SOLVER_TURN_MS)]
    expires_ms: Unsigned
    salt: Bytes32

    def lock_id(self, network: bytes) -> bytes:
        """The name of the swap and its lock."""
        return digest("outcry/crosschain/lock/1", network, codec.encode(self))

    @property
    def curve(self) -> KeyCurve:
        """That of the other chain."""
        return curve_of(self.chain)

    @property
    def owner(self) -> bytes:
        """The account whose money is locked."""
        return self.solver if self.direction == "deposit" else self.trader

    @property
    def payer(self) -> bytes:
        """The account that pays on the other chain."""
        return self.trader if self.direction == "deposit" else self.solver

    def account(self, side: LockSide) -> bytes:
        """The account on one side."""
        return self.owner if side == "owner" else self.payer

    def side(self, account: bytes) -> LockSide:
        """The side of the trader or the solver."""
        return "owner" if account == self.owner else "payer"


class ProvenShare(Record):
    """The `point` of a key share, and its scalar's signature of `possession_digest`."""

    point: CurvePoint
    proof: Bytes64

    def is_proven(self, network: bytes, terms: LockTerms, account: bytes) -> bool:
        """Whether the account has shown, for this swap, that it has the scalar."""
        signed = possession_digest(network, terms, account, self.point)
        return terms.curve.verify(self.point, signed, self.proof)


class LockRequest(Record):
    """A trader's terms and key share, with the wallet's signature of `CONSENT`."""

    terms: LockTerms
    share: ProvenShare
    consent: Bytes65

    def is_signed(self, domain: Domain, token: Token) -> bool:
        """Whether the trader has consented, and has the share; `token` is that of the terms."""
        terms = self.terms
        signer = secp256k1.recover(
            consent_digest(domain, terms, token, self.share.point), self.consent
        )
        return signer == terms.trader and self.share.is_proven(domain.network, terms, terms.trader)


def possession_digest(network: bytes, terms: LockTerms, account: bytes, point: bytes) -> bytes:
    """What a key share signs to prove that it exists."""
    return digest("outcry/crosschain/share/1", network, terms.lock_id(network), account, point)


def consent_digest(domain: Domain, terms: LockTerms, token: Token, point: bytes) -> bytes:
    """What the trader's wallet signs. The amount has all decimals, as in "100.000000 USD"."""
    amount = f"{Decimal(f'{terms.units}e-{token.decimals}'):f} {token.symbol}"
    details = possession_digest(domain.network, terms, terms.trader, point)
    elsewhere = terms.chain, terms.asset, terms.payment, terms.address
    return CONSENT.digest(domain, terms.direction, amount, *elsewhere, details)
