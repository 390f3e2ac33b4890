"""A wallet's keys, and the limits of what they sign for any operator. It loads no web3."""

import re
from typing import Final

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.exchange.types.genesis import PPM, Token
from outcry.features.states.holder.faults import OperatorFeeHigh
from outcry.features.states.types.markets import StateMarket
from outcry.features.states.types.slots import HEAD
from outcry.primitives.bn254.babyjubjub import JubjubKey
from outcry.primitives.bn254.field import to_word
from outcry.primitives.hashing import digest
from outcry.primitives.secp256k1 import EvmKey

RESTING_S: Final = 86_400  # until an order expires, by default
IMMEDIATE_S: Final = 60  # likewise if it never rests in the book
PAYMENT_S: Final = 600  # likewise for a payment, and an all-or-none order that goes over the chain
FEE_PPM_MAX: Final = 10_000  # of an order or payment, by default; more: E871
FENCE: Final = 1 << HEAD["number"]  # in a rank

_UNLOCK: Final = (
    "Unlock my Outcry key for proven markets, which can trade and move my money there.\nState: 0x"
)


def derived_key(wallet: EvmKey, domain: int, name: str) -> JubjubKey:
    """A key for one state. It comes from a signature, so a browser's wallet gets the same."""
    secret = wallet.sign_text(_UNLOCK + to_word(domain).hex())[:64]
    return JubjubKey(digest("outcry/states/key/1", to_word(domain), secret, name.encode()))


def own_key(wallet: EvmKey, domain: int, earlier: int, generation: int) -> JubjubKey:
    """A key of the account that the wallet has opened after so many `earlier` ones."""
    return derived_key(wallet, domain, f"{earlier}/{generation}" if earlier else str(generation))


def check_order_fee(market: StateMarket, max_fee: Amount | None) -> None:
    """Compare a market's fee with a limit in percent. Errors: `OperatorFeeHigh`."""
    fee_ppm = max(market.maker_ppm, market.taker_ppm)
    if fee_ppm > (FEE_PPM_MAX if max_fee is None else amounts.ppm_or_zero(max_fee)):
        raise OperatorFeeHigh(f"the operator asks for a fee of {100 * fee_ppm / PPM:g}%")


def payment_fee_max(token: Token, units: int, max_fee: Amount | None) -> int:
    """The units that a payment may cost, given a limit in tokens. Errors: `AmountOffGrid`."""
    if max_fee is None:
        return units * FEE_PPM_MAX // PPM
    return 0 if re.fullmatch(r"0+([.,]0*)?", str(max_fee)) else amounts.units(max_fee, token)
