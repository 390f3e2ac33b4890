"""Keys, orders and signatures of proven states, for web/protocol/test/states."""

from random import Random

from outcry.exchange.types.actions import Lifetime, Side
from outcry.features.proven.types.actions import CancelProven, PayProven, PlaceProven, ProvenConsent
from outcry.features.states.holder.signing import own_key
from outcry.features.states.types.blocks import state_domain
from outcry.features.states.types.markets import StateMarket
from outcry.features.states.types.slots import HEAD, TERMS, StateOrder, Target, account_key
from outcry.primitives import codec
from outcry.primitives.bn254.babyjubjub import JubjubKey
from outcry.primitives.bn254.field import ORDER
from outcry.primitives.secp256k1 import EvmKey
from tests.primitives.bn254.signatures import invalid, unreduced, valid

WALLET, DOMAIN = EvmKey(b"\7" * 32), state_domain(1337, b"\xbb" * 20, 3)
MARKET = StateMarket("BASE-QUOTE", 2, 5, 1_000, 7, 300, 1_234, 0)
FENCE, NUMBER = 2**24 - 1, 9


def _consent(amounts, **fields):
    order = StateOrder(7, *amounts, NUMBER, 1_000, fence=FENCE, **fields)
    return ProvenConsent.sign(order, own_key(WALLET, DOMAIN, 0, 0), DOMAIN)


ACTIONS = (
    PlaceProven(_consent(MARKET.amounts(Side.BUY, 10_501, 33)), Lifetime.GTC),
    PlaceProven(_consent(MARKET.amounts(Side.SELL, 10_501, 33)), Lifetime.POST_ONLY),
    CancelProven(7, FENCE << 32 | NUMBER),
    PayProven(_consent((5, 5, 105, 100), whole=1, target=Target.WALLET)),
)


def vectors():
    chance, layout = Random(1), HEAD | TERMS
    orders = [
        {"account": 7, "sells": 0, "buys": 1, "most": 100, "least": 50, "number": 1, "until": 9},
        {name: 2**bits - 1 for name, bits in layout.items()},
        {name: chance.getrandbits(bits) for name, bits in layout.items()},
    ]
    return {
        "wires": ["0x" + codec.encode(action).hex() for action in ACTIONS],
        "later_key": str(account_key(own_key(WALLET, DOMAIN, 2, 3).public)),
        "bits": layout,
        "orders": [_order(each, chance.randbytes(32), chance.randrange(ORDER)) for each in orders],
        "valid": {name: _signed(*case) for name, case in valid().items()},
        "invalid": {name: _signed(*case) for name, case in (invalid() | unreduced()).items()},
    }


def _order(fields, seed, domain):
    order, key = StateOrder(**fields), JubjubKey(seed)
    return {
        "order": fields | {"most": str(order.most), "least": str(order.least)},
        "seed": "0x" + seed.hex(),
        "domain": str(domain),
        "packed": f"{order.head} {order.terms}",
        "keys": f"{account_key(key.public)} {account_key(key.public, may_move=False)}",
        "signed": _signed(order.hash(domain), key.sign(order.hash(domain))),
    }


def _signed(message, signature):
    return " ".join(map(str, (message, *signature.key, *signature.r, signature.s)))
